// SPDX-License-Identifier: Apache-2.0
// The probe's real script on loopback. A real network plugin takes part in e2e/cluster/network.test.ts.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { spawnChild, waitFor } from '@nestri/runtime'
import { PolicyProbe } from './policy-probe.ts'

const ANY_PORTS = { open: 0, closed: 0 }

function startGame([command = '', ...args]: string[]): AsyncDisposable {
  const child = spawnChild({ name: 'game', command, args, env: { PATH: '/usr/bin:/bin' } })
  return { [Symbol.asyncDispose]: async () => void (await child.stop()) }
}

test('a policy holds only when the game reaches the open port and no longer the closed one', async () => {
  await using probe = await PolicyProbe.listen('127.0.0.1', ANY_PORTS)
  assert.match(probe.problem ?? '', /nothing is proven/)
  {
    await using _game = startGame(probe.command)
    await waitFor(() => /enforces no policies/.test(probe.problem ?? ''), { what: 'the leak', deadlineMs: 20_000 })
  }
  // Connections to the closed port end up elsewhere, as if a policy dropped them.
  await using elsewhere = await PolicyProbe.listen('127.0.0.1', ANY_PORTS)
  await using _game = startGame(probe.command.with(-2, elsewhere.command.at(-2) ?? ''))
  await waitFor(() => probe.problem === undefined, { what: 'the verdict', deadlineMs: 20_000 })
})
