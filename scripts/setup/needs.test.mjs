// SPDX-License-Identifier: Apache-2.0
// @ts-check
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { gpuAdvice, gpuNeeds } from './needs.mjs'
import { thisSystem } from './system.mjs'

test('Fedora and Arch are told the packages for their Radeon, and none without a GPU', (t) => {
  const drm = mkdtempSync(join(tmpdir(), 'nestri-drm-'))
  t.after(() => rmSync(drm, { recursive: true }))
  assert.equal(gpuAdvice(gpuNeeds(drm)), '')
  mkdirSync(join(drm, 'renderD128/device'), { recursive: true })
  writeFileSync(join(drm, 'renderD128/device/vendor'), '0x1002\n')
  assert.match(
    gpuAdvice(gpuNeeds(drm), { ...thisSystem(), manager: 'dnf' }),
    /RPM Fusion.*dnf install labwc xorg-x11-server-Xwayland gstreamer1-plugins-bad-free mesa-va-drivers-freeworld'?\n/s,
  )
  assert.match(
    gpuAdvice(gpuNeeds(drm), { ...thisSystem(), manager: 'pacman' }),
    /--needed labwc xorg-xwayland gst-plugin-va mesa'?\n/,
  )
})
