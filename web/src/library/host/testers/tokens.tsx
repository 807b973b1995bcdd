// SPDX-License-Identifier: Apache-2.0
// Tokens with which a script or a backend runs playtests: making, listing and revoking them.

import { MAX_LINK_NAME_CHARS } from '@nestri/protocol/library'
import type { TestTokenView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { copyText } from '../../../shared/copy-text.ts'
import { counted } from '../../../shared/text.ts'
import { act } from '../../data/portal.ts'
import { notify } from '../../data/store.ts'
import { Button, Field, Form } from '../../parts/controls.tsx'
import { Confirm, Dialog } from '../../parts/dialog.tsx'
import { Row, Section } from '../../parts/page.tsx'

const RIGHTS = 'A token lets a script make, list and revoke links for testers and read their results, and nothing else.'

export function Tokens({ tokens }: { tokens: readonly TestTokenView[] }): VNode {
  const [isOpen, setOpen] = useState(false)
  return (
    <Section title="Tokens" tools={<Button onClick={() => setOpen(true)}>New token</Button>}>
      {tokens.length === 0 && <p class="panel">{RIGHTS}</p>}
      <ul class="rows">
        {tokens.map(({ id, name, createdUnixMs, links }) => (
          <Row
            key={id}
            title={name}
            text={[
              `Made on ${new Date(createdUnixMs).toLocaleDateString([], { dateStyle: 'medium' })}`,
              counted(links, 'open link'),
            ]}
          >
            <Confirm
              text="Revoke"
              label={`Revoke the token ${name}`}
              question={`Revoke the token ${name}?`}
              onConfirm={() => act('revoke-test-token', { id })}
            >
              It stops working now. The links that it has made end too, with their sessions (
              {counted(links, 'open link')}).
            </Confirm>
          </Row>
        ))}
      </ul>
      {isOpen && <NewToken onClose={() => setOpen(false)} />}
    </Section>
  )
}

function NewToken({ onClose }: { onClose: () => void }): VNode {
  const [name, setName] = useState('')
  const [token, setToken] = useState('')
  const copy = async (): Promise<void> =>
    notify((await copyText(token)) ? 'Copied.' : 'The browser refused to copy. Select the token instead.')
  if (token !== '')
    return (
      <Dialog key="made" title={`Token ${name}`} onClose={onClose}>
        <p>It is shown only now. Keep it as secret as a password.</p>
        <input
          type="text"
          readOnly
          aria-label="Token"
          value={token}
          onFocus={(event) => event.currentTarget.select()}
        />
        <div class="actions">
          <Button first kind="primary" onClick={() => void copy()}>
            Copy token
          </Button>
          <Button onClick={onClose}>Done</Button>
        </div>
      </Dialog>
    )
  return (
    <Dialog key="new" title="New token" onClose={onClose}>
      <p>{RIGHTS}</p>
      <Form onSubmit={() => act('add-test-token', { name }, (made) => setToken(made.token))}>
        <Field required label="Name" maxLength={MAX_LINK_NAME_CHARS} value={name} onChange={setName} />
        <div class="actions">
          <Button kind="primary">Create token</Button>
          <Button onClick={onClose}>Cancel</Button>
        </div>
      </Form>
    </Dialog>
  )
}
