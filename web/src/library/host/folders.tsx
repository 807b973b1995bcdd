// SPDX-License-Identifier: Apache-2.0
// The folders with collections that the host adds to the usual ones.

import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { act } from '../data/portal.ts'
import { notify } from '../data/store.ts'
import { Button, Field, Form } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { Row } from '../parts/page.tsx'

/** Opens the list. Each change is stored at once. */
export function FoldersButton({ folders }: { folders: readonly string[] }): VNode {
  const [isOpen, setOpen] = useState(false)
  const [path, setPath] = useState('')
  const remove = (folder: string): void => act('set-folders', { folders: folders.filter((one) => one !== folder) })
  const onAdded = (): void => {
    setPath('')
    notify('The folder is added. Its games appear in a moment.')
  }
  return (
    <>
      <Button onClick={() => setOpen(true)}>Folders</Button>
      {isOpen && (
        <Dialog title="Folders with games" onClose={() => setOpen(false)}>
          <p>
            The usual places of EmuDeck, ES-DE, RetroPie and RetroArch are always searched. Add a folder of the
            library's machine that has a subfolder for each system's ROMs, PC games in <code>pc</code>, or downloaded
            games for <b>Add a game</b>.
          </p>
          <ul class="rows">
            {folders.map((folder) => (
              <Row key={folder} title={folder} text={[]}>
                <Button label={`Remove ${folder}`} onClick={() => remove(folder)}>
                  Remove
                </Button>
              </Row>
            ))}
          </ul>
          <Form onSubmit={() => act('set-folders', { folders: [...folders, path] }, onAdded)}>
            <Field required label="Path" placeholder="/mnt/games/roms" value={path} onChange={setPath} />
            <div class="actions">
              <Button kind="primary">Add</Button>
              <Button onClick={() => setOpen(false)}>Done</Button>
            </div>
          </Form>
        </Dialog>
      )}
    </>
  )
}
