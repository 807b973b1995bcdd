// SPDX-License-Identifier: Apache-2.0
// The dialog in which a host adds a downloaded game.

import type { FoundView, Program } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { act } from '../data/portal.ts'
import { Button, Form } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { ProgramFields } from '../parts/program-fields.tsx'
import { Share } from './share-dialog.tsx'

/** Offers to share the new game as soon as it is among the `known` ones. */
export function AddGameButton({ known, onInstall }: { known: FoundView[]; onInstall: (path: string) => void }): VNode {
  const [addedId, setAddedId] = useState('')
  const added = known.find(({ id }) => id === addedId)
  const [program, setProgram] = useState<Program | undefined>(undefined)
  const close = (): void => setProgram(undefined)
  const onStored = ({ game }: { game: string }): void => {
    close()
    setAddedId(game)
  }
  const install = (path: string): void => {
    close()
    onInstall(path)
  }
  return (
    <>
      <Button onClick={() => setProgram({ path: '', arguments: '', folder: '' })}>Add a game</Button>
      {program && (
        <Dialog title="Add a downloaded game" onClose={close}>
          <p>
            Unpack it into its own folder, inside the library's folder or one under <b>Folders</b>. Then choose its
            Linux program, AppImage or .exe. It always runs in the sandbox.
          </p>
          <Form onSubmit={() => act('set-program', program, onStored)}>
            <ProgramFields isAdded value={program} onChange={setProgram} onInstall={install} />
            <div class="actions">
              <Button kind="primary">Add</Button>
              <Button onClick={close}>Cancel</Button>
            </div>
          </Form>
        </Dialog>
      )}
      {added && <Share games={[added]} onClose={() => setAddedId('')} />}
    </>
  )
}
