// SPDX-License-Identifier: Apache-2.0
// What the quick start's terminal says on a machine with two cards, which the test drivers play.

import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { openTestGpu } from '@nestri/gpu-drivers'
import { spawnChild, waitFor } from '@nestri/runtime'
import { ROOT } from '../support/index.ts'

const skip = process.getuid?.() !== 0 && 'test cards need root'

test('the quick start encodes on the card of GPU_VENDOR, and says why the CPU draws', { skip }, async () => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'nestri-terminal-'))
  using gpu = await openTestGpu(['intel', 'nvidia'])
  const lines: string[] = []
  const [command, ...args] = gpu.withCards
  await using stack = new AsyncDisposableStack()
  const launcher = spawnChild({
    name: 'launcher',
    command,
    args: [...args, process.execPath, '--conditions=source', `${ROOT}local/src/main.ts`, '--port', '0'],
    env: { PATH: '/usr/bin:/bin', HOME: home.path, NESTRI_WORKERS: '1', GPU_VENDOR: 'intel' },
    onStdout: (line) => lines.push(line),
    onStderr: (line) => lines.push(line),
  })
  stack.defer(async () => void (await launcher.stop({ graceMs: 40_000 })))
  const says = async (what: string): Promise<string> =>
    await waitFor(() => lines.find((line) => line.includes(what)), { what, deadlineMs: 60_000 }).catch(() =>
      assert.fail(`no "${what}" in:\n${lines.join('\n')}`),
    )

  assert.match(await says('room live'), /encoded by va\w+ \(hardware\)/)
  // Test cards draw nothing.
  await says('renderer: ')
})
