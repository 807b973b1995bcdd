// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { duplexPair } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { announce } from '../../test/announce.ts'
import { describe, readAnnouncement } from './description.ts'
import type { Announcement } from './description.ts'
import { RtspDialog } from './dialog.ts'
import { seal, unseal } from './envelope.ts'
import { serveRtsp } from './serve.ts'

const source = { codec: 'H264', isSurround: false, channels: 2 } as const

function launch(videoPing = 'v') {
  const key = randomBytes(16)
  const announced: Announcement[] = []
  const dialog = new RtspDialog({
    keys: { key: key.toString('hex'), keyId: 1, videoPing, audioPing: 'a', connectData: 7 },
    source,
    port: 30_001,
    onAnnounce: async (announcement) => void announced.push(announcement),
    onFailure: assert.ifError,
  })
  let counter = 0
  const sealed = (text: string) => seal(key, 'CR', ++counter, text)
  const read = (answer: Buffer = Buffer.alloc(0)) => unseal(key, 'HR', answer)?.text ?? 'no answer'
  return { dialog, announced, sealed, read, ask: async (text: string) => read(await dialog.take(sealed(text))) }
}

test('a request in pieces reaches the launch whose key fits', async () => {
  const [first, second] = [launch('first'), launch('second')]
  const [client, server] = duplexPair()
  serveRtsp(server, () => [first.dialog, second.dialog])
  for (const byte of second.sealed('SETUP streamid=video/0/0 RTSP/1.0\r\nCSeq: 4\r\n\r\n'))
    client.write(Buffer.of(byte))
  client.end()
  assert.equal(
    second.read(await buffer(client)),
    'RTSP/1.0 200 OK\r\nCSeq: 4\r\nSession: 00000001\r\nTransport: server_port=30001\r\nX-SS-Ping-Payload: second\r\n\r\n',
  )
})

test('a request with an unknown key or a huge length closes its connection', async () => {
  for (const request of [launch().sealed('OPTIONS *'), Buffer.alloc(24, 0x80)]) {
    const [client, server] = duplexPair()
    serveRtsp(server, () => [launch().dialog])
    client.write(request)
    await setImmediate()
    assert.ok(server.destroyed)
  }
})

test('replayed, reflected and changed requests get no answer', async () => {
  const { dialog, sealed } = launch()
  const request = sealed('OPTIONS *')
  for (let at = 4; at < request.length; at++)
    assert.equal(dialog.take(Buffer.from(request.with(at, request.readUInt8(at) ^ 1))), undefined)
  const answer = await dialog.take(request)
  assert.ok(answer)
  assert.deepEqual([dialog.take(request), dialog.take(answer)], [undefined, undefined])
})

test('a stream is announced once, and its dialog ends with PLAY', async () => {
  const { ask, announced } = launch()
  assert.match(await ask('PLAY /'), /^RTSP\/1.0 455/)
  assert.match(await ask(announce()), /^RTSP\/1.0 200/)
  assert.match(await ask(announce()), /^RTSP\/1.0 455/)
  assert.match(await ask('PLAY /'), /^RTSP\/1.0 200/)
  assert.equal(await ask('OPTIONS *'), 'no answer')
  assert.deepEqual(announced, [
    {
      codec: 'H264',
      audioPacketMs: 5,
      packetBytes: 1360,
      widthPixels: 1280,
      heightPixels: 720,
      framerate: 60,
      bitrateKbps: 10_000,
    },
  ])
})

test('an announcement that cannot be served is refused with its cause', () => {
  for (const [changes, message] of [
    [{ 'x-ss-general.encryptionEnabled': 5 }, /does not encrypt/],
    [{ 'x-nv-vqos[0].bitStreamFormat': 1 }, /sent as H\.264/],
    [{ 'x-nv-audio.surround.numChannels': 6 }, /channels/],
    [{ 'x-nv-aqos.packetDuration': 20 }, /5 or 10 ms/],
    [{ 'x-nv-video[0].packetSize': 16 }, /packetSize must be from 256/],
    [{ 'x-nv-video[0].maxFPS': 'many' }, /maxFPS/],
  ] as const)
    assert.throws(() => readAnnouncement(announce(changes), source), message)
})

test('an app with 5.1 gets a silent stream only beside stereo', () => {
  const layoutOf = (isSurround: boolean) => {
    const room = { ...source, isSurround, channels: 6 }
    const { addsSilentStream } = readAnnouncement(announce({ 'x-nv-audio.surround.numChannels': 6 }), room)
    return [/surround-params=(\d+)/.exec(describe(room))?.[1], addsSilentStream]
  }
  assert.deepEqual(layoutOf(true), ['642014235', undefined])
  assert.deepEqual(layoutOf(false), ['622230000', true])
})
