// SPDX-License-Identifier: Apache-2.0
// Types into any text field of the library with a remote or a gamepad.

import type { VNode } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { update } from '../data/store.ts'
import { Button, Form } from './controls.tsx'
import { Dialog } from './dialog.tsx'

const LETTERS = 'abcdefghijklmnopqrstuvwxyz1234567890'
/** As many as letters, so that the focus stays in its place. */
const SYMBOLS = `.,-_/:;@'"!?&+=#%*()[]{}<>~$^|\\\`äöüé`

function close(): void {
  update({ typedField: undefined })
}

/** Each key changes `field` at once, as typing would. */
export function ScreenKeyboard({ field }: { field: HTMLInputElement | HTMLTextAreaElement }): VNode {
  const [text, setText] = useState(field.value)
  const [keys, setKeys] = useState(LETTERS)
  useLayoutEffect(() => {
    if (!field.isConnected) close()
  })
  useLayoutEffect(() => {
    // The results are below the field.
    if (field.type === 'search' && field.getBoundingClientRect().top > innerHeight / 2) field.scrollIntoView()
  }, [field])
  const write = (next: string): void => {
    if (field.maxLength >= 0 && next.length > field.maxLength) return
    setText(next)
    field.value = next
    field.dispatchEvent(new Event('input', { bubbles: true }))
  }
  const title = field.getAttribute('aria-label') ?? field.labels?.[0]?.textContent ?? 'Text'
  const switchTo = (other: string): void => setKeys(keys === other ? LETTERS : other)
  return (
    <Dialog look="aside" title={title} onClose={close}>
      <Form onSubmit={close}>
        {/* The TV's own keyboard still works here, for other scripts. */}
        <input
          data-has-keys
          type="text"
          aria-label="Text"
          autocomplete="off"
          value={text}
          onInput={(event) => write(event.currentTarget.value)}
        />
        <div class="keys">
          {[...keys].map((key, at) => (
            <Button key={at} first={at === 0} onClick={() => write(text + key)}>
              {key}
            </Button>
          ))}
          <Button onClick={() => switchTo(LETTERS.toUpperCase())}>Capitals</Button>
          <Button onClick={() => write(`${text} `)}>Space</Button>
          <Button onClick={() => write([...text].slice(0, -1).join(''))}>Delete</Button>
          <Button onClick={() => switchTo(SYMBOLS)}>Symbols</Button>
          <Button kind="primary">Done</Button>
        </div>
      </Form>
    </Dialog>
  )
}
