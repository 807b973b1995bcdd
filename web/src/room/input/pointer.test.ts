// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { canFillScreen, enterFullscreen } from './pointer.ts'

test('in full screen Esc goes to the game in Firefox and Safari too, which are asked in words of their own', async () => {
  const asked: unknown[] = []
  const element = { requestFullscreen: async (options: unknown) => void asked.push(options) } as unknown as Element
  assert.equal(await enterFullscreen(element), true)
  assert.deepEqual(asked, [{ navigationUI: 'hide', keyboardLock: 'browser' }])
})

test('an iPhone, which gives no page the screen, fills it with the picture', (t) => {
  const withDocument = (fullscreenEnabled: boolean): void =>
    void Object.defineProperty(globalThis, 'document', { value: { fullscreenEnabled }, configurable: true })
  t.after(() => void Reflect.deleteProperty(globalThis, 'document'))
  const [ofIphone, ofOthers] = [{ webkitEnterFullscreen: () => undefined }, {}]
  withDocument(false)
  assert.deepEqual([canFillScreen(ofIphone), canFillScreen(ofOthers), canFillScreen(undefined)], [true, false, false])
  withDocument(true)
  assert.equal(canFillScreen(ofIphone), false, 'an iPad fills it with the page, gamepad and all')
})
