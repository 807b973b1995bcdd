// SPDX-License-Identifier: Apache-2.0
// The dialog in which a host chooses a download to install, as a new game, as a patch, or in the place of a game.

import { MAX_GAME_NAME_CHARS } from '@nestri/protocol/library'
import type { FoundView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { act, send } from '../data/portal.ts'
import { Button, Field, Form, Switch } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { useAnswer } from '../parts/hooks.ts'
import { LanguagePicker } from '../parts/language-picker.tsx'
import { PathField } from '../parts/path-field.tsx'
import { Picker } from '../parts/picker.tsx'
import { titleOfDownload } from './download-title.ts'

interface InstallDialogProps {
  /** What the field for the file has at first. */
  path: string
  known: FoundView[]
  onClose: () => void
}

export function InstallDialog({ path: first, known, onClose }: InstallDialogProps): VNode {
  const found = useAnswer(async () => await send('list-installers', {}), 0)
  const [path, setPath] = useState(first)
  const [game, setGame] = useState('')
  const [ownTitle, setTitle] = useState<string>()
  const [replaces, setReplaces] = useState(false)
  const [language, setLanguage] = useState('')
  const [prefersStream, setPrefersStream] = useState(false)
  const [hasInternet, setHasInternet] = useState(false)
  const title = ownTitle ?? (path.includes('/') ? titleOfDownload(path) : '')
  const patchable = known.filter(({ id }) => found.value?.games.includes(id))
  const games = [{ value: '', title: 'A new game' }, ...patchable.map(({ id, title }) => ({ value: id, title }))]
  const request = {
    path,
    ...(game === '' ? { title } : { game, replaces }),
    ...(language !== '' && { language }),
    prefersStream,
    hasInternet,
  }
  return (
    <Dialog title="Install a game or a patch" onClose={onClose}>
      <p>
        Choose an installer, an archive, an ISO or a game that is one program. It must be in Downloads, or in a folder
        of games.
      </p>
      <Form onSubmit={() => act('install', request, onClose)}>
        <PathField label="File" thing="download" found={found} value={path} onChange={setPath} />
        {games.length > 1 && <Picker label="For" options={games} value={game} onChange={setGame} />}
        {game === '' ? (
          <Field required label="Title" maxLength={MAX_GAME_NAME_CHARS} value={title} onChange={setTitle} />
        ) : (
          <Switch label="Install it again, in the place of its present files" value={replaces} onChange={setReplaces} />
        )}
        <LanguagePicker value={language} onChange={setLanguage} />
        {/\.(exe|msi|iso|zip|7z|rar)$/i.test(path) && (
          <>
            <Switch label="Click through the installer myself" value={prefersStream} onChange={setPrefersStream} />
            <Switch label="Let the installer reach the internet" value={hasInternet} onChange={setHasInternet} />
          </>
        )}
        <div class="actions">
          <Button kind="primary">Install</Button>
          <Button onClick={onClose}>Cancel</Button>
        </div>
      </Form>
    </Dialog>
  )
}
