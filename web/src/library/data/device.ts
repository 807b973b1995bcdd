// SPDX-License-Identifier: Apache-2.0
// What this browser tells the portal about itself: the codecs that it decodes, and its keyboard's layout.

import { VIDEO_CODECS } from '@nestri/protocol'
import { KEYBOARD_LAYOUTS } from '@nestri/protocol/library'
import type { KeyboardLayout } from '@nestri/protocol/library'
import { remember, remembered } from '../../shared/storage.ts'
import { guessLayout, TELLING_KEYS } from './layout-guess.ts'
import { update } from './store.ts'

const LAYOUT_KEY = 'nestri:keyboard-layout'

/** Only Chromium has it, and only over HTTPS. */
interface WithLayoutMap {
  keyboard?: { getLayoutMap?: () => Promise<ReadonlyMap<string, string>> } | null
}

/** Undefined if the browser does not say. */
export function decodableCodecs(): string[] | undefined {
  const offered = (globalThis.RTCRtpReceiver as Partial<typeof RTCRtpReceiver> | undefined)?.getCapabilities?.('video')
  if (!offered) return undefined
  const types = offered.codecs.map(({ mimeType }) => mimeType.toLowerCase())
  return Object.entries(VIDEO_CODECS).flatMap(([name, { mimeType }]) =>
    types.includes(mimeType.toLowerCase()) ? name : [],
  )
}

/** Undefined = automatic. */
export function chosenLayout(): KeyboardLayout | undefined {
  return (Object.keys(KEYBOARD_LAYOUTS) as KeyboardLayout[]).find((layout) => layout === remembered(LAYOUT_KEY))
}

/** Stores the choice for every person of this device. Anything but a layout's name means automatic. */
export function chooseLayout(layout: string): void {
  remember(LAYOUT_KEY, layout)
  update()
}

/** Never rejects. */
export async function guessedLayout(): Promise<KeyboardLayout> {
  const keys = await (navigator as WithLayoutMap).keyboard?.getLayoutMap?.().catch(() => undefined)
  return guessLayout(keys && TELLING_KEYS.map((code) => keys.get(code) ?? ' ').join(''), navigator.language)
}

/** For `play` and for passes. Never rejects. */
export async function deviceTraits(): Promise<{ codecs?: string[]; keyboardLayout: KeyboardLayout }> {
  const codecs = decodableCodecs()
  return { ...(codecs && { codecs }), keyboardLayout: chosenLayout() ?? (await guessedLayout()) }
}
