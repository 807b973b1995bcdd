// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { decodeSocketMessage, encodeSocketMessage, type RelayToViewer, type SocketMessage } from '@nestri/protocol'
import { DecoderReport } from '@nestri/viewer'
import { SocketFallback } from './socket-fallback.ts'

const ON = { type: 'socket-media', on: true } as const
const OFF = { type: 'socket-media', on: false } as const
const KEY_FRAME = { type: 'key-frame' } as const

class FakeDecoder {
  static all: FakeDecoder[] = []
  readonly init: VideoDecoderInit
  state = 'configured'
  codec = ''
  decodeQueueSize = 0
  ondequeue = (): void => undefined

  constructor(init: VideoDecoderInit) {
    this.init = init
    FakeDecoder.all.push(this)
  }

  static isConfigSupported = async ({ codec }: VideoDecoderConfig) => ({ supported: /^(vp8|avc1.42)/.test(codec) })
  configure = ({ codec }: VideoDecoderConfig): void => void (this.codec = codec)
  decode = (): void => void (this.decodeQueueSize += 1)
  close = (): void => void (this.state = 'closed')
}

function open(t: TestContext, { lacks = '', isInputOnly = false, canSocketMedia = true } = {}) {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  t.mock.method(console, 'warn', () => undefined)
  const page = { hidden: false }
  const globals = {
    isSecureContext: true,
    document: page,
    VideoDecoder: FakeDecoder,
    AudioDecoder: Object,
    EncodedVideoChunk: Object,
    MediaStreamTrackGenerator: class {
      writable = new WritableStream()
    },
  }
  Object.assign(globalThis, globals, lacks === 'HTTPS' && { isSecureContext: false })
  Reflect.deleteProperty(globalThis, lacks)
  FakeDecoder.all = []
  const sent: unknown[] = []
  const notes: string[] = []
  const nothing = (): void => undefined
  const decoders = new DecoderReport(() => true)
  const link = {
    send: (message: unknown) => sent.push(message) > 0,
    sendBinary: (bytes: Uint8Array) => sent.push(decodeSocketMessage(bytes)) > 0,
    backlogBytes: 0,
    rttMs: undefined,
  }
  const handlers = { onEcho: nothing, onRumble: nothing, onCopied: nothing, onOpen: nothing, volumeOf: () => 0 }
  const fallback = new SocketFallback({ ...handlers, link, decoders, isInputOnly, onNote: (text) => notes.push(text) })
  const welcome = (): void => fallback.onMessage({ type: 'welcome', canSocketMedia } as RelayToViewer)
  const receive = (message: SocketMessage): void => fallback.media?.onBinary(encodeSocketMessage(message))
  const frame = (isKey: boolean, decoder: 'h264' | 'vp8' = 'h264'): void =>
    receive({ type: 'video', isKey, decoder, rtpTimestamp: 0, capturedAtMs: 0, data: Uint8Array.of(1) })
  const fail = (): void => FakeDecoder.all.at(-1)?.init.error(new DOMException('broken'))
  welcome()
  fallback.start()
  return { fallback, link, page, notes, decoders, welcome, receive, frame, fail, sent: () => sent.splice(0) }
}

for (const [options, reason] of [
  [{ canSocketMedia: false }, /needs a newer server/],
  [{ lacks: 'HTTPS' }, /needs HTTPS/],
  [{ lacks: 'VideoDecoder' }, /with WebCodecs/],
] as const) {
  test(`asks for nothing and says why: ${reason.source}`, (t) => {
    const { fallback, sent } = open(t, options)
    assert.deepEqual(sent(), [])
    assert.match(fallback.problem ?? '', reason)
  })
}

test('a browser that decodes no sound gets video, and says so', (t) => {
  const { sent, notes } = open(t, { lacks: 'AudioDecoder' })
  assert.deepEqual(sent(), [ON])
  assert.match(notes.join(), /sound/)
})

test('a gamepad needs no HTTPS, and sends input only while the relay has agreed and the socket is not full', (t) => {
  const { fallback, link, sent, welcome } = open(t, { lacks: 'HTTPS', isInputOnly: true })
  const send = (channel: 'input' | 'motion') => fallback.media?.send(channel, Uint8Array.of(7))
  assert.equal(send('input'), false)
  fallback.onMessage(ON)
  link.backlogBytes = 2_000
  assert.deepEqual([send('input'), send('motion')], [true, false])
  welcome()
  assert.equal(send('input'), false)
  assert.deepEqual(sent(), [ON, { type: 'input', data: Uint8Array.of(7) }, ON])
})

test("shows the relay's limit, and asks again until it is stopped", (t) => {
  const { fallback, sent } = open(t)
  const refuse = () => fallback.media?.onRefused({ code: 'ERR_SOCKET_VIEWERS', message: 'it is full', hint: '' })
  refuse()
  assert.match(fallback.problem ?? '', /^It is full\./)
  t.mock.timers.tick(4_000)
  refuse()
  fallback.stop()
  t.mock.timers.tick(60_000)
  assert.deepEqual(sent(), [ON, ON, OFF])
})

test('holds marks back while the decoder is behind, except in a hidden tab', (t) => {
  const { page, receive, frame, sent } = open(t)
  const mark = (sentAtMs: number) => ({ type: 'mark', sentAtMs }) as const
  receive(mark(1))
  for (const isKey of [true, false, false]) frame(isKey)
  receive(mark(2))
  receive(mark(3))
  assert.deepEqual(sent(), [ON, mark(1)])
  const [decoder = assert.fail()] = FakeDecoder.all
  decoder.decodeQueueSize = 2
  decoder.ondequeue()
  assert.deepEqual(sent(), [mark(2), mark(3)])
  frame(false)
  page.hidden = true
  receive(mark(4))
  assert.deepEqual(sent(), [mark(4)])
})

test('opens a decoder only at a key frame, and another one for another format', (t) => {
  const { frame } = open(t)
  for (const isKey of [false, true, true]) frame(isKey)
  frame(true, 'vp8')
  assert.deepEqual(
    FakeDecoder.all.map(({ codec, state, decodeQueueSize }) => [codec, state, decodeQueueSize]),
    [
      ['avc1.42e033', 'closed', 2],
      ['vp8', 'configured', 1],
    ],
  )
})

test('reports a format after three failures, and starts again when the room has another', async (t) => {
  const { fallback, decoders, frame, fail, sent } = open(t)
  await new Promise(setImmediate)
  assert.deepEqual(decoders.forHello()?.formats, ['h264', 'vp8'])
  for (let i = 0; i < 2; i++) {
    frame(true)
    fail()
  }
  // This decoder reports no error, and makes no frames either.
  for (let i = 0; i <= 60; i++) frame(i === 0)
  fallback.start()
  assert.deepEqual(sent(), [ON, KEY_FRAME, KEY_FRAME, OFF])
  assert.match(fallback.problem ?? '', /decoder for H\.264/)
  assert.deepEqual(decoders.forHello()?.formats, ['vp8'])
  fallback.onMessage({ type: 'room-state', state: 'live', reason: '', format: 'vp8' })
  assert.deepEqual(sent(), [ON])
})
