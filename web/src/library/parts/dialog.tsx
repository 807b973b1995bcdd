// SPDX-License-Identifier: Apache-2.0
// Modal dialogs. The browser keeps the focus inside, and gives it back when one closes.

import type { VNode } from 'preact'
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { copyText } from '../../shared/copy-text.ts'
import { isLoopback } from '../data/link-base.ts'
import { notify, pageHistory, store } from '../data/store.ts'
import { topDialog } from '../input/back.ts'
import { Icon, QrCode } from './art.tsx'
import { Button, Form, type Parent } from './controls.tsx'

interface DialogProps extends Parent {
  title: string
  /** `aside` leaves most of the screen in sight. `rail` and `pane` are the two levels of the game's menu. */
  look?: 'wide' | 'aside' | 'rail' | 'pane'
  onClose: () => void
  /** For a pane: closes the whole menu. */
  onResume?: () => void
}

/** In a pane, the browser would choose Back. */
const FIRST_CONTROLS = ['[data-first]', '.pane-head ~ button, .pane-head ~ * button']

function firstControl(dialog: HTMLDialogElement): HTMLElement | undefined {
  return FIRST_CONTROLS.flatMap((selector) => dialog.querySelector<HTMLElement>(selector) ?? [])[0]
}

/** Returns the function that closes it. */
function open(dialog: HTMLDialogElement, startsAtTop: boolean): () => void {
  pageHistory.catchBack()
  dialog.showModal()
  firstControl(dialog)?.focus()
  if (startsAtTop) dialog.scrollTop = 0
  // An update may remove the control that has the focus, and a remote would then have nowhere to start.
  const observer = new MutationObserver(() => {
    if (topDialog() === dialog && document.activeElement === document.body)
      (firstControl(dialog) ?? dialog.querySelector('button'))?.focus({ preventScroll: true })
  })
  observer.observe(dialog, { childList: true, subtree: true })
  return () => {
    observer.disconnect()
    dialog.close()
  }
}

export function Dialog({ title, look, onClose, onResume = onClose, children }: DialogProps): VNode {
  const ref = useRef<HTMLDialogElement>(null)
  const noticeRef = useRef<HTMLParagraphElement>(null)
  const id = useId()
  const [earlierNotice] = useState(store.notice)
  // A pane is a list of controls. Other dialogs begin with a text that has to be read first.
  useLayoutEffect(() => (ref.current === null ? undefined : open(ref.current, look !== 'pane')), [])
  const notice = store.notice === earlierNotice ? '' : store.notice
  // A dialog that fills a small screen would hide it below its edge.
  useLayoutEffect(() => {
    if (notice !== '') noticeRef.current?.scrollIntoView({ block: 'nearest' })
  }, [notice])
  return (
    <dialog
      ref={ref}
      class={`panel ${look ?? ''}`}
      aria-labelledby={id}
      onClose={(event) => event.currentTarget.isConnected && onClose()}
      onClick={({ target, currentTarget, clientX }) => {
        // A tap on the game beside the menu.
        const isBeside = target === currentTarget && clientX > currentTarget.getBoundingClientRect().right
        if (isBeside && (look === 'rail' || look === 'pane')) onResume()
      }}
    >
      <div class="stack">
        {look === 'pane' ? (
          <div class="heading pane-head">
            <Button label="Back" onClick={onClose}>
              <Icon name="back" />
            </Button>
            <h2 id={id}>{title}</h2>
            <Button label="Back to the game" onClick={onResume}>
              <Icon name="close" />
            </Button>
          </div>
        ) : (
          <h2 id={id}>{title}</h2>
        )}
        {children}
        <p ref={noticeRef} class="callout" role="status">
          {notice || null}
        </p>
      </div>
    </dialog>
  )
}

interface ConfirmProps extends Parent {
  /** On the button, and on the one that confirms. */
  text: string
  question: string
  label?: string
  kind?: 'primary large' | 'large'
  first?: boolean
  onConfirm: () => void
}

/** A button that asks first. */
export function Confirm({ text, question, onConfirm, children, ...button }: ConfirmProps): VNode {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <Button {...button} onClick={() => setOpen(true)}>
        {text}
      </Button>
      {isOpen && (
        <ConfirmDialog text={text} question={question} onConfirm={onConfirm} onClose={() => setOpen(false)}>
          {children}
        </ConfirmDialog>
      )}
    </>
  )
}

type ConfirmDialogProps = Pick<ConfirmProps, 'text' | 'question' | 'onConfirm' | 'children'> & { onClose: () => void }

/** Either answer calls `onClose`. */
export function ConfirmDialog({ text, question, onConfirm, onClose, children }: ConfirmDialogProps): VNode {
  const confirm = (): void => {
    onClose()
    onConfirm()
  }
  return (
    <Dialog title={question} onClose={onClose}>
      <p>{children}</p>
      <div class="actions">
        <Button first onClick={onClose}>
          Cancel
        </Button>
        <Button kind="danger" onClick={confirm}>
          {text}
        </Button>
      </div>
    </Dialog>
  )
}

interface CarefulFormProps extends Parent {
  question: string
  /** What a submit would take from people, as sentences. */
  consequences: readonly string[]
  onSubmit: () => void
}

/** A form that asks first if it has consequences. */
export function CarefulForm({ question, consequences, onSubmit, children }: CarefulFormProps): VNode {
  const [asked, setAsked] = useState('')
  return (
    <>
      <Form onSubmit={() => (consequences.length > 0 ? setAsked(consequences.join(' ')) : onSubmit())}>{children}</Form>
      {asked !== '' && (
        <ConfirmDialog text="Save anyway" question={question} onConfirm={onSubmit} onClose={() => setAsked('')}>
          {asked}
        </ConfirmDialog>
      )}
    </>
  )
}

export function LinkDialog({
  link,
  actions,
  children,
  ...dialog
}: DialogProps & { link: string; actions?: VNode }): VNode {
  const copy = async (): Promise<void> =>
    notify((await copyText(link)) ? 'Copied.' : 'The browser refused to copy. Select the link instead.')
  return (
    <Dialog {...dialog} look="wide">
      <div class="phones">
        <div class="stack">
          <p>{children}</p>
          <input
            type="text"
            readOnly
            aria-label="Link"
            value={link}
            onFocus={(event) => event.currentTarget.select()}
          />
          {isLoopback(link) && (
            <p class="callout">
              This address works only on this machine. For others, start Nestri with --lan or --internet.
            </p>
          )}
          <div class="actions">
            <Button first kind="primary" onClick={() => void copy()}>
              Copy link
            </Button>
            <Button onClick={dialog.onClose}>Done</Button>
            {actions}
          </div>
        </div>
        <QrCode link={link} />
      </div>
    </Dialog>
  )
}
