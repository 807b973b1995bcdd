// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { wantsKernelGamepads } from './gamepads.ts'

test('pads are devices of the machine where its owner has said so, by a word or by giving a pod the device', () => {
  const pod = { KUBERNETES_SERVICE_HOST: '10.0.0.1' }
  const cases: [uinput: 'auto' | 'allow' | 'deny', env: Record<string, string>, hasDevice: boolean, wanted: boolean][] =
    [
      ['auto', {}, true, false],
      ['auto', pod, true, true],
      ['auto', pod, false, false],
      ['allow', {}, false, true],
      ['deny', pod, true, false],
    ]
  for (const [uinput, env, hasDevice, wanted] of cases) {
    assert.equal(
      wantsKernelGamepads({ uinput }, env, () => hasDevice),
      wanted,
      `${uinput} ${JSON.stringify(env)}`,
    )
  }
})
