// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { createNvidiaDevices } from './nvidia-devices.ts'

test("creates CUDA's device once, and warns if nvidia-modprobe is missing", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-nvidia-'))
  const root = folder.path
  assert.deepEqual(await createNvidiaDevices(root), [])
  for (const path of ['sys/module/nvidia', 'usr/bin', 'dev/nvidiactl', 'dev/nvidia0', 'dev/nvidia-modeset'])
    mkdirSync(join(root, path), { recursive: true })
  assert.match((await createNvidiaDevices(root)).join(), /without \/dev\/nvidia-uvm; install nvidia-modprobe/)
  const device = join(root, 'dev/nvidia-uvm')
  writeFileSync(join(root, 'usr/bin/nvidia-modprobe'), `#!/bin/sh\necho "$@" >>'${device}'`, { mode: 0o755 })
  assert.deepEqual([await createNvidiaDevices(root), await createNvidiaDevices(root)], [[], []])
  assert.equal(readFileSync(device, 'utf8'), '-u -c 0\n')
})
