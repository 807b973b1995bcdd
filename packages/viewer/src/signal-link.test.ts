// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { QUIET_MOVE_MS, type RelayToViewer, SIGNALING_VERSION } from '@nestri/protocol'
import { SignalLink } from './signal-link.ts'
import type { SignalSocket } from './signal-socket.ts'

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

function joinedAt(url: string) {
  const sockets: SignalSocket[] = []
  const dialled: string[] = []
  const hellos: { originOnly?: boolean }[] = []
  const nothing = (): void => undefined
  const send = (text: string): number => hellos.push(JSON.parse(text) as object)
  const link = new SignalLink(
    { room: 'doom', token: undefined, role: undefined },
    {
      person: () => ({ name: undefined, takesSeat: true, quality: 'automatic' }),
      onMessage: nothing,
      onConnection: nothing,
      onNotice: nothing,
    },
    {
      relay: url,
      open: (address) => {
        const host = /\/\/(\w+)/.exec(address)?.[1] ?? ''
        dialled.push(host)
        const readyState = host === 'silent' ? 0 : 1
        sockets.push({ readyState, onopen: null, onmessage: null, onclose: null, send, close: nothing })
        return sockets.at(-1) as SignalSocket
      },
      whyClosed: async () => undefined,
    },
  )
  const hear = (message: RelayToViewer): void => sockets.at(-1)?.onmessage?.({ data: JSON.stringify(message) })
  link.start()
  hear(WELCOME)
  return { link, sockets, dialled, hellos, hear }
}

const SHARED = 'http://play.example'

test('dials a shared address a limited number of times to find the origin, and stays joined', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  const { link, sockets, hellos, hear } = joinedAt(SHARED)
  hear({ type: 'migrate', url: SHARED, originOnly: true })
  for (let count = 0; count < 100; count++) {
    sockets.at(-1)?.onopen?.()
    hear({ type: 'error', code: 'ERR_ROOM_MOVED', message: '', hint: '', final: true })
  }
  assert.deepEqual(
    hellos.map(({ originOnly }) => originOnly),
    Array<boolean>(16).fill(true),
  )
  assert.equal(link.connection.kind, 'joined')
})

test('follows every drain behind a shared address, but not in a loop', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  let nowMs = 0
  t.mock.method(performance, 'now', () => nowMs)
  const { sockets, hear } = joinedAt(SHARED)
  const socketsAfterMigrate = (atMs: number): number => {
    nowMs = atMs
    hear({ type: 'migrate', url: SHARED })
    hear(WELCOME)
    return sockets.length
  }
  assert.deepEqual([0, 250, 60_000].map(socketsAfterMigrate), [2, 2, 3])
})

test('a page that came by HTTPS follows a drain to its own address under its http name, and to no other', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  const { dialled, hear } = joinedAt('https://play.example/')
  hear({ type: 'migrate', url: 'http://other.example' })
  hear({ type: 'migrate', url: SHARED })
  assert.deepEqual(dialled, ['play', 'play'])
})

const SUPERSEDED = { type: 'error', code: 'ERR_SUPERSEDED', message: '', hint: '', final: true } as const

for (const [when, afterMs, expected] of [
  ['while its hello to another relay is unanswered', 3_000, 'dialing'],
  ['after that hello has timed out', 12_000, 'dialing'],
  ['a minute after that hello', 60_000, 'refused'],
] as const) {
  test(`a viewer that is superseded ${when} is ${expected}`, (t) => {
    t.mock.timers.enable({ apis: ['setTimeout', 'Date'] })
    t.mock.method(performance, 'now', () => Date.now())
    const { link, sockets, hear } = joinedAt(SHARED)
    t.after(() => link.leave())
    hear({ type: 'migrate', url: 'http://slow.example' })
    sockets[1]?.onopen?.()
    t.mock.timers.tick(afterMs)
    sockets[0]?.onmessage?.({ data: JSON.stringify(SUPERSEDED) })
    assert.equal(link.connection.kind, expected)

    sockets.at(-1)?.onopen?.()
    hear(WELCOME)
    hear(SUPERSEDED)
    assert.equal(link.connection.kind, 'refused', 'two tabs must not take turns')
  })
}

test('a viewer that has moved gives way to another tab at once', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  const { link, sockets, hear } = joinedAt(SHARED)
  hear({ type: 'migrate', url: 'http://second.example' })
  sockets[1]?.onopen?.()
  hear(WELCOME)
  hear(SUPERSEDED)
  assert.equal(link.connection.kind, 'refused')
})

test('dials the next relay after two seconds if the lost one drops packets, and waits longer in the second round', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  let nowMs = 0
  t.mock.method(performance, 'now', () => nowMs)
  const { link, sockets, dialled, hear } = joinedAt('http://first.example')
  hear({ type: 'relays', urls: ['http://second.example'] })
  nowMs = 60_000
  sockets[0]?.onclose?.()
  t.mock.timers.tick(1_999)
  assert.deepEqual(dialled, ['first', 'first'])
  t.mock.timers.tick(1)
  assert.deepEqual(dialled, ['first', 'first', 'second'])

  t.mock.timers.tick(2_000)
  link.retryNow()
  t.mock.timers.tick(7_999)
  assert.deepEqual([dialled.slice(3), link.connection.kind], [['first'], 'dialing'])
})

test('waits eight seconds for the welcome of a relay that has accepted the socket, and for the only relay', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  let nowMs = 0
  t.mock.method(performance, 'now', () => nowMs)
  const [several, single] = [joinedAt('http://first.example'), joinedAt('http://first.example')]
  several.hear({ type: 'relays', urls: ['http://second.example'] })
  nowMs = 60_000
  for (const { sockets } of [several, single]) sockets[0]?.onclose?.()
  several.sockets[1]?.onopen?.()
  t.mock.timers.tick(7_999)
  for (const { link, dialled } of [several, single])
    assert.deepEqual([dialled, link.connection.kind], [['first', 'first'], 'dialing'])
  t.mock.timers.tick(1)
  assert.deepEqual([several.dialled.at(-1), single.link.connection.kind], ['second', 'waiting'])
})

test('follows a second `migrate` if the socket for the first one never opened', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  const { dialled, sockets } = joinedAt('http://first.example')
  for (const host of ['silent', 'second', 'third'])
    sockets[0]?.onmessage?.({ data: JSON.stringify({ type: 'migrate', url: `http://${host}.example` }) })
  assert.deepEqual(dialled, ['first', 'silent', 'second'])
})
