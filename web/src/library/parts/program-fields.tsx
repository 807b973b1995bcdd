// SPDX-License-Identifier: Apache-2.0
// Chooses the program and the arguments of a downloaded game.

import type { Program, ProgramList } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { send } from '../data/portal.ts'
import { Field } from './controls.tsx'
import { useAnswer } from './hooks.ts'

const MAX_SUGGESTIONS = 6

/** The field for the path also searches the programs that the library has found. */
export function ProgramFields({ value, onChange }: { value: Program; onChange: (value: Program) => void }): VNode {
  const { value: list, problem } = useAnswer(async () => await send('list-programs', {}), 0)
  const setPath = (path: string): void => onChange({ ...value, path })
  return (
    <>
      <Field
        required
        isLiteral
        label="Program"
        placeholder="Search, or type its path"
        value={value.path}
        onChange={setPath}
      />
      {list === undefined ? (
        <p role="status">{problem ?? 'Searching…'}</p>
      ) : (
        <Suggestions list={list} text={value.path} onChoose={setPath} />
      )}
      <Field
        isLiteral
        label="Arguments"
        placeholder="None"
        value={value.arguments}
        onChange={(text) => onChange({ ...value, arguments: text })}
      />
    </>
  )
}

function Suggestions({
  list,
  text,
  onChoose,
}: {
  list: ProgramList
  text: string
  onChoose: (path: string) => void
}): VNode | null {
  const matches = list.paths.filter((path) => path.toLowerCase().includes(text.trim().toLowerCase()))
  if (matches.length === 0)
    return text.includes('/') ? null : (
      <p role="status">
        No {text && 'such '}program was found in {list.folders.join(', ')}.
      </p>
    )
  return (
    <>
      <div class="options programs" role="group" aria-label="Found programs">
        {matches.slice(0, MAX_SUGGESTIONS).map((path) => (
          <button key={path} type="button" class="tab" aria-pressed={path === text} onClick={() => onChoose(path)}>
            <bdi>{path.slice(path.lastIndexOf('/') + 1)}</bdi>
            <small>{path.slice(0, path.lastIndexOf('/'))}</small>
          </button>
        ))}
      </div>
      {(matches.length > MAX_SUGGESTIONS || !list.isComplete) && (
        <p>There may be more. Type a name, or the whole path.</p>
      )}
    </>
  )
}
