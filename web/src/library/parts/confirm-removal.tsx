// SPDX-License-Identifier: Apache-2.0
// A button that removes a person or a device, after listing what goes with them.

import type { Removal } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { counted } from '../../shared/text.ts'
import { explain } from '../data/portal.ts'
import { notify, store } from '../data/store.ts'
import { Button, type Parent } from './controls.tsx'
import { Dialog } from './dialog.tsx'

interface RemovalProps extends Parent {
  /** On the button, and on the one that confirms. */
  text: string
  /** Of the person or device. */
  name: string
  label?: string
  read: () => Promise<Removal>
  onConfirm: () => void
}

/** The dialog opens only once the list is known, so nobody confirms without it. */
export function ConfirmRemoval({ text, name, read, onConfirm, children, ...button }: RemovalProps): VNode {
  const [removal, setRemoval] = useState<Removal | undefined>(undefined)
  const close = (): void => setRemoval(undefined)
  const confirm = (): void => {
    close()
    onConfirm()
  }
  return (
    <>
      <Button {...button} onClick={() => void read().then(setRemoval, (error: unknown) => notify(explain(error)))}>
        {text}
      </Button>
      {removal && (
        <Dialog title={`Remove ${name}?`} onClose={close}>
          <p>{children}</p>
          <Revoked {...removal} />
          <div class="actions">
            <Button first onClick={close}>
              Cancel
            </Button>
            <Button kind="danger" onClick={confirm}>
              {text}
            </Button>
          </div>
        </Dialog>
      )}
    </>
  )
}

function Revoked({ devices, invites, guestLinks, testLinks = 0, testTokens = 0 }: Removal): VNode | null {
  if (devices.length + invites.length + guestLinks + testLinks + testTokens === 0) return null
  return (
    <div class="callout revoked">
      <strong>These stop working too:</strong>
      <ul>
        {devices.map(({ id, name, owner }) => (
          <li key={id}>
            <bdi>{name}</bdi>, signed in as <bdi>{owner}</bdi>
            {id === store.state?.me.device && <strong> (the device that you are using)</strong>}
          </li>
        ))}
        {invites.map((name, i) => (
          <li key={i}>
            The unused invite for <bdi>{name}</bdi>
          </li>
        ))}
        {guestLinks > 0 && <li>{counted(guestLinks, 'guest link')}</li>}
        {testLinks > 0 && <li>{counted(testLinks, 'link')} for testers</li>}
        {testTokens > 0 && <li>{counted(testTokens, 'token')} for playtests</li>}
      </ul>
    </div>
  )
}
