// SPDX-License-Identifier: Apache-2.0
// Holds the built pages, with their libraries, against the supported browsers.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { build } from 'vite'
import config from '../vite.config.ts'
import { BROWSERS } from './browsers.ts'
import { unsupportedInScripts, unsupportedInStyles } from './unsupported.ts'

/** A feature may be used if it is listed under the reason why the page works without it. */
const SCRIPTS = {
  polyfilled: '.findLast .throwIfAborted .toSorted AbortSignal.timeout URL.canParse',
  'checked before use': `.getCoalescedEvents .firesTouchEvents .sourceCapabilities .isActive .moveBefore .vibrationActuator
    navigator.userActivation navigator.vibrate navigator.wakeLock navigator.keyboard .lock .unlock .getLayoutMap`,
  'the microphone, which says what it needs': 'AudioData AudioEncoder .configure .copyTo',
  'media on the WebSocket, which says what it needs': `.decodeQueueSize AudioDecoder EncodedAudioChunk EncodedVideoChunk
    MediaStreamTrackGenerator VideoDecoder VideoDecoder.isConfigSupported`,
  'dropping late sound, which is skipped': 'RTCRtpScriptTransform .getMetadata',
  'full screen and the captured mouse, which iPhones lack': `.requestFullscreen .requestPointerLock .movementX .movementY
    document.exitFullscreen document.exitPointerLock document.fullscreenElement document.fullscreenEnabled
    document.pointerLockElement`,
  'hints that others ignore': `.disablePictureInPicture .imageSmoothingQuality .jitterBufferTarget .playsInline
    document.pictureInPictureElement`,
  'our own names': '.fallback',
}
/** These only improve the look. A browser drops the whole rule of a selector that it does not know. */
const STYLES = [
  '-webkit-mask-composite',
  '-webkit-tap-highlight-color',
  'container-type',
  'forced-color-adjust',
  'text-wrap',
  '#app:has(dialog:is(.rail,.pane)) .room :is(.top,.bar,.notes)',
  '#app:has(dialog[open]) .notice',
  '.heading:has(>input)>:first-child',
  '.library .heading>input:has(+.unfold)',
  '.library:has(.gate,.hero:only-child) .backdrop .cover',
  '.tile:has(.chip) .cover',
  'html:has(.ended)',
]

const built = await build({
  ...config,
  configFile: false,
  logLevel: 'silent',
  build: { ...config.build, write: false },
})
const files = (extension: string) =>
  ('output' in built ? built.output : [])
    .filter(({ fileName }) => fileName.endsWith(extension))
    .map((file) => (file.type === 'chunk' ? file.code : Buffer.from(file.source).toString()))

test('the scripts use only what every supported browser has, except the listed features', () => {
  const allowed = Object.values(SCRIPTS).join(' ').split(/\s+/)
  const found = unsupportedInScripts(files('.js'))
  assert.ok(found.length > 0)
  assert.deepEqual(
    found.filter((name) => !allowed.includes(name)),
    [],
  )
})

test('the styles use only what every supported browser has, except the listed features', () => {
  const found = unsupportedInStyles(files('.css').join(''))
  assert.ok(found.length > 0)
  assert.deepEqual(
    found.filter((name) => !STYLES.includes(name) && !name.startsWith('cursor:')),
    [],
  )
})

test('the check finds what has broken TVs and iPhones, and accepts fallbacks', () => {
  const script = 'AbortSignal.timeout(1); a.toSorted().at(0); document.exitFullscreen(); structuredClone(a)'
  assert.deepEqual(unsupportedInScripts([script]), [
    '.toSorted',
    'AbortSignal.timeout',
    'document.exitFullscreen',
    'structuredClone',
  ])
  const css = '@media print{a:has(b){top:1dvh;height:1vh;height:1dvh;scale:2;color:color-mix(in srgb,red,blue)}}'
  assert.deepEqual(unsupportedInStyles(css), ['a:has(b)', 'color:color-mix(', 'scale', 'top:dvh'])
})

test('the manual and the page name the same browsers', () => {
  for (const file of ['../../docs/playing.md', '../index.html']) {
    const text = readFileSync(new URL(file, import.meta.url), 'utf8')
    for (const { name, version } of BROWSERS)
      assert.ok(text.includes(`${name} ${version}`), `${file}: ${name} ${version}`)
  }
})
