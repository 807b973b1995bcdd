// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type RelayToViewer, SIGNALING_VERSION } from '../messages/signaling.ts'
import { QUIET_MOVE_MS } from './quiet-move.ts'
import { SignalLink, type SignalSocket } from './signal-link.ts'

const WELCOME = {
  type: 'welcome',
  version: SIGNALING_VERSION,
  room: 'doom',
  viewer: 'one',
  role: 'player',
  resume: 'a.b.c',
  stunServers: [],
  iceServers: [],
} satisfies RelayToViewer

test('who comes to another relay before the room does is told to wait only if that lasts', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  t.mock.method(performance, 'now', () => 0)
  const sockets: SignalSocket[] = []
  const told: string[] = []
  const nothing = (): void => undefined
  const link = new SignalLink(
    { room: 'doom', token: undefined, role: undefined },
    {
      person: () => ({ name: undefined, takesSeat: true, quality: 'automatic' }),
      onMessage: (message) => message.type === 'room-state' && told.push(message.state),
      onConnection: nothing,
      onNotice: nothing,
    },
    {
      relay: 'http://first.example',
      open: () => {
        const socket = { readyState: 1, onopen: null, onmessage: null, onclose: null, send: nothing, close: nothing }
        sockets.push(socket)
        return socket
      },
      whyClosed: async () => undefined,
    },
  )
  const hear = (message: RelayToViewer): void => sockets.at(-1)?.onmessage?.({ data: JSON.stringify(message) })
  const states = (...said: ('waiting' | 'live')[]): string[][] => {
    for (const state of said) hear({ type: 'room-state', state, reason: '' })
    const atOnce = told.splice(0)
    t.mock.timers.tick(QUIET_MOVE_MS)
    return [atOnce, told.splice(0)]
  }
  const moveTo = (url: string): void => {
    hear({ type: 'migrate', url })
    hear(WELCOME)
  }
  link.start()
  hear(WELCOME)
  assert.deepEqual(states('waiting', 'live'), [['waiting', 'live'], []])
  moveTo('http://second.example')
  assert.deepEqual(states('waiting', 'live'), [['live'], []])
  moveTo('http://third.example')
  assert.deepEqual(states('waiting', 'waiting'), [[], ['waiting']])
})
