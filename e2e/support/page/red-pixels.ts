// SPDX-License-Identifier: Apache-2.0
/// <reference lib="es2026" />
// Finds what is pure red on a screen, in a page or in its video. Tests give the room's pointer that colour.

import type { Page } from 'playwright-core'

/** `right` and `bottom` lie just outside. */
export interface Box {
  left: number
  top: number
  right: number
  bottom: number
}

/** The box around all red pixels; undefined if there are none. */
export function findRed(pixels: ArrayLike<number>, width: number, order: 'rgba' | 'bgrx'): Box | undefined {
  const [red, blue] = order === 'rgba' ? [0, 2] : [2, 0]
  const box = { left: Infinity, top: Infinity, right: 0, bottom: 0 }
  for (let i = 0; i < pixels.length; i += 4) {
    if ((pixels[i + red] ?? 0) < 140 || (pixels[i + 1] ?? 0) > 70 || (pixels[i + blue] ?? 0) > 80) continue
    const [x, y] = [(i / 4) % width, Math.floor(i / 4 / width)]
    box.left = Math.min(box.left, x)
    box.top = Math.min(box.top, y)
    box.right = Math.max(box.right, x + 1)
    box.bottom = Math.max(box.bottom, y + 1)
  }
  return box.right > 0 ? box : undefined
}

/** In the decoded frame, in its pixels. */
export async function redInVideo(page: Page): Promise<Box | undefined> {
  return await redIn(page, undefined)
}

/** In all that the page draws. A screenshot has no cursor. */
export async function redInScreenshot(page: Page): Promise<Box | undefined> {
  return await redIn(page, (await page.screenshot()).toString('base64'))
}

async function redIn(page: Page, png: string | undefined): Promise<Box | undefined> {
  const [width, base64] = await page.evaluate(async (encoded) => {
    const video = document.querySelector('video') as HTMLVideoElement
    const image = await createImageBitmap(encoded === undefined ? video : new Blob([Uint8Array.fromBase64(encoded)]))
    const context = new OffscreenCanvas(image.width, image.height).getContext('2d') as OffscreenCanvasRenderingContext2D
    context.drawImage(image, 0, 0)
    const { buffer } = context.getImageData(0, 0, image.width, image.height).data
    return [image.width, new Uint8Array(buffer).toBase64()] as const
  }, png)
  return findRed(Buffer.from(base64, 'base64'), width, 'rgba')
}
