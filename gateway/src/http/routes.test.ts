// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { after, test } from 'node:test'
import { connect as connectTls } from 'node:tls'
import { createLogger, freePorts } from '@nestri/runtime'
import { newIdentity } from '../../test/identities.ts'
import { MAX_PER_ADDRESS, openPorts } from '../ports.ts'
import { unpaired } from '../refusal.ts'
import { serveRequest } from './routes.ts'

const [identity, app, port] = [await newIdentity(), await newIdentity(), await freePorts(1)]
const view = { apps: [{ id: 'doom', title: '<b>"R&D"\u0000 ゲーム', appId: 7 }], state: { session: { game: 'doom' } } }
const find = async (token: string) => {
  if (token !== identity.tokenOf(app.certificate)) throw unpaired()
  return { view: async () => view }
}
const services = { settings: { name: 'Attic', port }, identity, devices: { find }, log: createLogger('test', 'silent') }
const listen = async () =>
  await openPorts({
    address: '127.0.0.1',
    ports: [port],
    tls: identity.tls,
    onRequest: (request, response) => void serveRequest(services as never, request, response),
    onRtsp: (socket) => socket.end('RTSP'),
  })
const ports = await listen()
after(() => ports[Symbol.dispose]())

async function get(path: string, tls?: object, host = 'games.test:30001') {
  const to = { port, host: '127.0.0.1' }
  const socket = tls ? connectTls({ ...to, ...tls, ca: identity.tls.cert, servername: 'test' }) : connect(to)
  socket.write(`GET ${path} HTTP/1.1\r\nHost: ${host}\r\n\r\n`)
  return await text(socket)
}

test('one port serves HTTP, TLS and RTSP, and only a paired app sees its game', async () => {
  assert.match(await get('/serverinfo'), /<PairStatus>0<\/PairStatus><currentgame>0</)
  assert.match(await get('/serverinfo', app.tls), /<PairStatus>1<\/PairStatus><currentgame>7<.*_SERVER_BUSY/)
  assert.equal(await text(connect(port, '127.0.0.1').end(Buffer.of(0x80))), 'RTSP')
})

test('the announced port is the one that the app has dialled', async () => {
  assert.match(await get('/serverinfo'), /<HttpsPort>30001<\/HttpsPort><ExternalPort>30001</)
  assert.match(await get('/serverinfo', undefined, '<x>:1'), new RegExp(`<HttpsPort>${port}<`))
})

test('each route of the library needs the paired certificate', async () => {
  for (const path of ['/applist', '/appasset', '/launch', '/resume', '/cancel'])
    for (const tls of [undefined, {}, identity.tls])
      assert.match(await get(`${path}?appid=7`, tls), /status_code="401"/)
  assert.match(await get('/serverinfo', identity.tls), /^HTTP\/1.1 200.*status_code="401"/s)
})

test('a title stays text, and a missing cover or route is an HTTP error', async () => {
  assert.match(await get('/applist', app.tls), /<AppTitle>&lt;b&gt;&quot;R&amp;D&quot; {2}ゲーム<\/AppTitle><ID>7</)
  for (const path of ['/appasset?appid=7', '/constructor', '//'])
    assert.match(await get(path, app.tls), /^HTTP\/1.1 404/)
})

test('an address with too many connections does not lock others out', async () => {
  const from = { port, host: '127.0.0.1', localAddress: '127.0.0.2' }
  const sockets = Array.from({ length: MAX_PER_ADDRESS + 1 }, () => connect(from).resume())
  await Promise.any(sockets.map(async (socket) => void (await once(socket, 'close'))))
  assert.match(await get('/serverinfo'), /Attic/)
  assert.equal(sockets.filter(({ destroyed }) => !destroyed).length, MAX_PER_ADDRESS)
})

test('a taken port is named', async () => {
  await assert.rejects(listen(), new RegExp(`cannot open TCP port ${port}: .*EADDRINUSE`))
})
