// SPDX-License-Identifier: Apache-2.0
// Copies text to the user's clipboard, with a fallback for pages without HTTPS.

import { el } from './dom.ts'

/** False where the browser refuses: mostly because too much time has passed since a click or key. */
export async function copyText(text: string): Promise<boolean> {
  if ('clipboard' in navigator) {
    try {
      await navigator.clipboard.writeText(text)
      return true
    } catch {
      // The old way may still be open.
    }
  }
  return copyBySelection(text)
}

/** Copies as people do, from a field that is there for a moment. */
function copyBySelection(text: string): boolean {
  const before = document.activeElement
  const field = el('textarea', { class: 'unseen', attributes: { readonly: '', 'aria-hidden': 'true' } })
  field.value = text
  // Nothing outside a modal dialog can be selected.
  const parent = before?.closest('dialog') ?? document.body
  parent.append(field)
  field.select()
  try {
    // oxlint-disable-next-line typescript/no-deprecated -- the only way on pages without HTTPS
    return document.execCommand('copy')
  } catch {
    return false
  } finally {
    field.remove()
    if (before instanceof HTMLElement) before.focus({ preventScroll: true })
  }
}
