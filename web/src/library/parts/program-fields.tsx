// SPDX-License-Identifier: Apache-2.0
// Chooses the program of a downloaded game, and how it is started.

import type { Program, ProgramFacts } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { send } from '../data/portal.ts'
import { Button, Field, Switch } from './controls.tsx'
import { useAnswer } from './hooks.ts'
import { LanguagePicker } from './language-picker.tsx'
import { PathField } from './path-field.tsx'

type TextField = 'arguments' | 'folder' | 'startFolder' | 'variables' | 'wine'

interface ProgramFieldsProps {
  /** Missing for a new game. */
  game?: string
  /** False for a PC game, whose folder is fixed. */
  isAdded: boolean
  value: Program
  onChange: (value: Program) => void
  /** Takes over a path that turns out to be an installer. */
  onInstall?: (path: string) => void
}

export function ProgramFields({ game, isAdded, value, onChange, onInstall }: ProgramFieldsProps): VNode {
  const { path, folder = '', startFolder, variables, wine, pauses = false } = value
  const ofGame = game === undefined ? {} : { game }
  const found = useAnswer(async () => await send('list-programs', ofGame), game)
  const examine = async (): Promise<ProgramFacts | undefined> =>
    isAdded && /^["']?[/~]/.test(path) ? await send('read-program', { ...ofGame, path }) : undefined
  const { value: facts } = useAnswer(examine, path)
  const [showsAll, setShowsAll] = useState(Boolean(startFolder || variables || wine))
  const setPath = (next: string): void =>
    onChange({ ...value, path: next, ...(isAdded && !next.startsWith(`${folder}/`) && { folder: '' }) })
  const field = (name: TextField, label: string, placeholder: string): VNode => (
    <Field
      isLiteral
      label={label}
      placeholder={placeholder}
      value={value[name] ?? ''}
      onChange={(text) => onChange({ ...value, [name]: text })}
    />
  )
  return (
    <>
      <PathField label="Program" thing="program" found={found} keepsOthers={!isAdded} value={path} onChange={setPath} />
      {facts?.isInstaller && (
        <div class="callout heading">
          <span>This is an archive or an installer, and not yet a game.</span>
          {onInstall && <Button onClick={() => onInstall(path)}>Install it</Button>}
        </div>
      )}
      {field('arguments', 'Arguments', 'None')}
      {isAdded && facts?.folder && field('folder', 'Folder that the game sees', facts.folder)}
      <LanguagePicker value={value.language ?? ''} onChange={(language) => onChange({ ...value, language })} />
      {showsAll ? (
        <>
          {field('startFolder', 'Start folder', "The program's folder")}
          {field('variables', 'Variables', 'NAME=VALUE OTHER="a b"')}
          {/\.(exe|bat|cmd)["']?$/i.test(path.trim()) &&
            field('wine', 'Folder of your own Wine or Proton', "The system's Wine")}
          <Switch label="Pause without players" value={pauses} onChange={(on) => onChange({ ...value, pauses: on })} />
        </>
      ) : (
        <Button onClick={() => setShowsAll(true)}>More settings</Button>
      )}
    </>
  )
}
