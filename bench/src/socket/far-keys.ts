// SPDX-License-Identifier: Apache-2.0
// Key to picture over a clean connection with a 30 ms round trip, which proxies for TCP and UDP simulate.

import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { TestNetwork } from '@nestri/cluster'
import { blockWebRtc, openUdpProxy, pathOf, replaceMediaPorts } from '@nestri/e2e'
import type { Browser, Page } from 'playwright-core'
import type { OpenRoom } from '../peers/open-room.ts'
import { openPlayer, press, type RoomTimes, SCENE } from '../peers/turns.ts'
import { inputToPhotonMs } from '../latency/samples.ts'

/** `fallback` is our page without a WebRTC path, and `websocket` a page that knows no other. */
export type Path = 'webrtc' | 'fallback' | 'websocket'

const ONE_WAY_MS = 15

/** Needs `enterOwnNetwork`. `firstFrameMs` counts from the page's navigation, in a room that is ready. */
export async function measureFarKeys(
  open: OpenRoom,
  path: Path,
  browser: Browser,
  times: RoomTimes,
): Promise<{ keysMs: number[]; firstFrameMs: number }> {
  await using stack = new AsyncDisposableStack()
  // Browsers make no WebRTC connection without a default route.
  await stack.use(new TestNetwork()).segment('192.0.2')
  execFileSync('ip', ['route', 'add', 'default', 'via', '192.0.2.1'])
  const room = stack.use(await open(SCENE))
  const port = Number(new URL(room.link).port)
  const link = room.link.replace(`:${port}`, `:${stack.use(await openTcpDelay(port)).port}`)
  const ports: [number, number][] = []
  // Our relay's two media ports follow its HTTP port.
  for (const mediaPort of path === 'webrtc' ? [port + 1, port + 2] : []) {
    const proxy = stack.use(await openUdpProxy(mediaPort))
    proxy.impair({ delayMs: ONE_WAY_MS })
    ports.push([mediaPort, proxy.port])
  }
  const prepare = async (page: Page): Promise<void> => {
    await page.addInitScript(`addEventListener('loadeddata', () => (window.firstFrameMs ??= performance.now()), true)`)
    await (path === 'fallback' ? page.addInitScript(blockWebRtc) : page.addInitScript(replaceMediaPorts, ports))
  }
  const page = stack.use(await openPlayer(browser, { ...room, link, prepare }, times))
  const { keysMs, frames } = await press(page, 'KeyW', times)
  if (path === 'webrtc' && (await pathOf(page)) !== path) throw new Error('the page does not use WebRTC')
  return { keysMs: inputToPhotonMs(keysMs, frames), firstFrameMs: await page.evaluate('firstFrameMs') }
}

async function openTcpDelay(target: number): Promise<{ port: number } & Disposable> {
  const pass = (from: Socket, to: Socket): void => {
    from.on('data', (data) => setTimeout(() => to.write(data), ONE_WAY_MS))
    from.on('close', () => setTimeout(() => to.end(), ONE_WAY_MS))
    from.on('error', () => to.destroy())
  }
  const server = createServer({ noDelay: true }, (front) => {
    const back = connect({ port: target, host: '127.0.0.1', noDelay: true })
    pass(front, back)
    pass(back, front)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { port: (server.address() as AddressInfo).port, [Symbol.dispose]: () => void server.close() }
}
