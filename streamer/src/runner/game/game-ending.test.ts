// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { endGame } from './game-ending.ts'

/** Above the kernel's highest pid, so /proc has none of these processes. */
const FIRST_PID = 5_000_000

/** Ends a game whose scans find these programs, one list after the other. Returns the signals and the reports. */
async function end(t: TestContext, scan: (count: number) => readonly string[], graceMs = 30_000) {
  const programs: string[] = []
  const events: string[] = []
  t.mock.method(process, 'kill', (pid: number, signal: string) => {
    events.push(`${signal} ${programs[pid - FIRST_PID]}`)
    return true
  })
  let count = 0
  const list = () =>
    scan(count++)
      .filter((program) => !events.includes(`SIGKILL ${program}`))
      .map((program) => {
        if (!programs.includes(program)) programs.push(program)
        return { pid: FIRST_PID + programs.indexOf(program), parent: 1, startTime: '1', program }
      })
  await endGame({
    tree: { list },
    openWindows: () => Promise.resolve({ list: () => Promise.resolve([]), [Symbol.dispose]: () => undefined }),
    hadWindow: true,
    graceMs,
    kill: new AbortController().signal,
    onStopping: () => undefined,
    onKilled: (names) => events.push(`reported ${names.join()}`),
  })
  return events
}

test('a game that has quit is not reported as killed, whenever its helper runs another program', async (t) => {
  for (let when = 2; when < 10; when++) {
    const events = await end(t, (count) => {
      if (count < 2) return ['retroarch', 'xdg-screensaver']
      if (count === when) return ['xdg-screensaver', 'mv']
      return count < when ? ['xdg-screensaver'] : []
    })
    assert.deepEqual(
      events.filter((event) => !event.startsWith('SIGTERM')),
      [],
      `mv in scan ${when}`,
    )
  }
})

test('a program that takes over from the game gets no signal if one scan misses both', async (t) => {
  for (const missed of [0, 1, 2]) {
    const events = await end(t, (count) => {
      if (count < missed) return ['game']
      return count === missed || count > missed + 3 ? [] : ['saver']
    })
    assert.deepEqual(events, [], `scan ${missed} is empty`)
  }
})

test('a game that outlasts its grace period is killed and reported', async (t) => {
  assert.deepEqual(await end(t, () => ['game'], 200), ['SIGTERM game', 'SIGKILL game', 'reported game'])
})
