// SPDX-License-Identifier: Apache-2.0
// What the gateway refuses, how the library's rules reach an app, and what an app's stream survives.

import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import type { Socket } from 'node:dgram'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { after, before, describe, test } from 'node:test'
import { freePorts } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { LONG, MoonlightApp } from '../support/index.ts'
import { descendants } from '../support/launcher.ts'
import { sceneOf } from '../support/library/first-journeys.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { appId, pair, plays, removeApp, SMALL } from '../support/library/moonlight-journey.ts'
import { command, newFriend, until } from '../support/library/pages.ts'
import { pairInPage } from '../support/library/pairing.ts'
import { gameObject, GAMES, MARKUP, SMALL_ROOM } from '../support/library/site.ts'

const LIMITS = { sessions: 1, minutesPerSession: 0, minutesPerDay: 0, timeZone: 'UTC' }

/** Forwards TCP and UDP as a router does. `edit` may change each datagram of the app. */
async function forward(from: number, to: number, edit: (datagram: Buffer) => void) {
  const stack = new DisposableStack()
  const open = () => stack.adopt(createSocket('udp4'), (socket) => socket.close())
  const tcp = createServer((socket) => pipeline(socket, connect(to, '127.0.0.1'), socket, () => undefined))
  stack.defer(() => tcp.close())
  const front = open().bind(from, '127.0.0.1')
  const backs = new Map<number, Socket>()
  front.on('message', (datagram, { port }) => {
    const back = backs.get(port) ?? open().on('message', (reply) => front.send(reply, port, '127.0.0.1'))
    backs.set(port, back)
    edit(datagram)
    back.send(datagram, to, '127.0.0.1')
  })
  await once(tcp.listen(from, '127.0.0.1'), 'listening')
  return stack
}

const port = await freePorts(9)

describe('a library with a gateway', { skip: !LONG && 'it runs in npm run verify:long' }, () => {
  const pattern = (codec: string, name: string) =>
    gameObject(codec, codec, { room: { ...SMALL_ROOM, capture: 'test', video: { codec, encoder: { name } } } })
  const scene = sceneOf(
    async () =>
      await openMachineSite({
        games: [...GAMES, pattern('vp8', 'vp8enc'), pattern('h265', 'x265enc')],
        port: port + 3,
        args: ['--moonlight', '--moonlight-port', String(port)],
        env: { NESTRI_GATEWAY_METRICS_PORT: String(port + 1) },
      }),
  )
  const stack = new AsyncDisposableStack()
  let app: MoonlightApp
  let friend: Page
  let edit: (datagram: Buffer) => void = () => undefined
  const launch = async (title: string, more = {}) => await app.launch(await appId(app, title), { ...SMALL, ...more })
  const metric = async (name: string) => {
    const text = await (await fetch(`http://127.0.0.1:${port + 1}/metrics`)).text()
    return Number(new RegExp(`^nestri_gateway_${name} (\\d+)`, 'm').exec(text)?.[1])
  }
  before(async () => {
    stack.use(await forward(port + 2, port, (datagram) => edit(datagram)))
    app = stack.use(await MoonlightApp.start({ port: port + 2 }))
    friend = await newFriend(scene.host, 'Friend')
  })
  after(async () => await stack.disposeAsync())

  test("the pairing dialog gets this machine's address with its port", async () => {
    assert.equal((await command(friend, 'list-pairings', {})).gatewayAddress, `127.0.0.1:${port}`)
  })

  test('a wrong PIN fails on both sides, and its certificate stays unknown', async () => {
    await Promise.all([assert.rejects(app.pair('1111')), assert.rejects(pairInPage(friend, '2222'), /PIN/)])
    await assert.rejects(app.apps(), { status: 401 })
    await assert.rejects(app.get('/pair', { phrase: 'pairchallenge' }), /out of order/)
  })

  test("an app lists only its person's games, and cannot launch another", async () => {
    await pair(app, friend)
    assert.deepEqual(
      (await app.apps()).map(({ title }) => title),
      ['Doom', 'h265', `Pattern ${MARKUP}`, 'vp8'],
    )
    await command(scene.host, 'edit-person', { person: 'friend', groups: ['adults'] })
    const secret = await until('the game of the group', async () => await appId(app, 'Secret').catch(() => false))
    await command(scene.host, 'edit-person', { person: 'friend', groups: [] })
    await assert.rejects(app.launch(Number(secret)), /There is no such game in your library\./)
  })

  test('what cannot be served gets a sentence', async () => {
    await assert.rejects(app.resume(), /No game is running/)
    await assert.rejects(launch('Pattern', { channels: 8 }), /stereo or 5\.1/)
    await assert.rejects(launch('vp8'), /sent as VP8/)
    await assert.rejects(launch('h265'), /You already have a session of vp8/)
    await app.quit()
    await assert.rejects(launch('h265', { codecs: ['h264'] }), /406/)
    await assert.rejects(app.resume({ codecs: ['h264'] }), /This game is sent as H\.265/)
    await app.quit()
  })

  test("an app waits in the queue, and then gets at most the game's size", async () => {
    await command(scene.host, 'set-limits', LIMITS)
    await command(scene.host, 'play', { game: 'pattern' })
    await assert.rejects(launch('Pattern', { widthPixels: 1600, heightPixels: 1200 }), /You are next in the queue/)
    await Promise.all([app.resume(SMALL), command(scene.host, 'end', {})])
    assert.equal((await plays(app)).video.widthPixels, 320)
  })

  test('a replayed control packet is refused, and the stream goes on', async () => {
    assert.equal(await metric('refused_packets_total'), 0)
    // ENet would drop a whole repeated datagram, so an old message goes into a new one: the sign of life, of 36 bytes.
    const start = Buffer.from('002401002000', 'hex')
    let recorded: Buffer | undefined
    edit = (datagram) => {
      const at = datagram.indexOf(start)
      if (at >= 0) (recorded ??= Buffer.from(datagram.subarray(at, at + 2 + 36))).copy(datagram, at)
    }
    await until('refusals', async () => (await metric('refused_packets_total')) > 2, 10_000)
    edit = () => undefined
    await plays(app)
  })

  test('a stream survives a killed relay, and resumes after a killed media process', async () => {
    const { keyFrames } = (await app.stats()).video
    await scene.site.kill('relay')
    await app.untilStats(({ video }) => video.keyFrames > keyFrames, 60_000)
    await plays(app)
    const [pid] = descendants(scene.site.launcher().child.pid ?? 0, /^\S+node .*gateway\/src\/media\/main/)
    process.kill(pid ?? assert.fail('no media process runs'), 'SIGKILL')
    await app.ended()
    assert.deepEqual([await metric('media_exits_total'), await metric('streams')], [1, 0])
    await app.resume(SMALL)
    await plays(app)
  })

  test('a removed app can pair again, and a pairing survives a restart', async () => {
    await Promise.all([removeApp(friend), app.ended(2_000)])
    await pair(app, friend)
    await app.resume(SMALL)
    await plays(app)
    await scene.site.restart()
    assert.equal(await app.ended(), 0)
    await until('the library', async () => await app.apps().catch(() => false))
    await launch('Pattern')
    await plays(app)
  })

  test("the stream ends with the day's minutes, and the audit log has the app's actions", async () => {
    await command(scene.host, 'set-limits', { ...LIMITS, minutesPerDay: 1 })
    assert.equal(await app.ended(70_000), 0)
    await assert.rejects(launch('Pattern'), /Your minutes for today are used up\./)
    const log = readFileSync(join(scene.site.home, '.local/share/nestri/library/audit.log'), 'utf8')
    for (const action of ['finish-pairing', 'play', 'pass'])
      assert.match(log, new RegExp(`"friend","action":"${action}".*"ok"`))
  })
})
