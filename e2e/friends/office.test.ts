// SPDX-License-Identifier: Apache-2.0
// Chromium and Firefox in an office whose firewall lets them reach one port: that of nginx, or of an HTTP proxy. The
// office is the test's own network namespace, because Firefox is driven over loopback.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { enterOwnNetwork } from '@nestri/cluster'
import { type Browser, chromium, type Page } from 'playwright-core'
import {
  baseEnv,
  BROWSER_ARGS,
  CHROMIUM,
  evtestCommand,
  frameAgeMs,
  keyReachesGame,
  openBrowser,
  openFirefox,
  openRelay,
  openSpeakers,
  playsOver,
  roomIsLive,
  runnerEnv,
  SMALL_WINDOW,
  startOurs,
  X11_CLOCK,
} from '../support/index.ts'
import { writeGames } from '../support/library/machine.ts'
import { click, command, openDevice, signIn, until } from '../support/library/pages.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'
import type { Speakers } from '../support/speakers.ts'
import { ANY_CERTIFICATE, PUBLIC, publish } from './proxy.support.ts'
import { Lab } from './support/lab.ts'
import { OwnEtc, WITHOUT_ROOT } from './support/own-etc.ts'
import { documented, SITE, startNginx } from './support/proxies.ts'

const skip = WITHOUT_ROOT || enterOwnNetwork(import.meta.url)
const NGINX = { address: '11.0.0.2', port: 443 }
const PROXY = { address: '11.0.0.30', port: 3128 }

/** Plays `left` and `right`, which are tones of speakers.ts in Hz, or 0. */
function tone(left: number, right: number): string {
  const samples = `perl -e 'print pack "s*", map 8000 * sin(6.283185307 * $_ * $i / 8000), ${left}, ${right} while ++$i'`
  return `${samples} | pacat --latency-msec=100 --raw --format=s16le --rate=8000 --channels=2`
}

/** The clock, with a tone on the left. Another one begins on the right once the gamepad's first button is pressed. */
const GAME = `${tone(400, 0)} &
  { (${evtestCommand(0)}) | grep -q 'BTN_SOUTH), value 1'; ${tone(0, 600)}; } &
  exec ${X11_CLOCK} --fps 20`
const LEFT = { 'front-left': ['front-left'] }
const BOTH = { ...LEFT, 'front-right': ['front-right'] }

const BROWSERS: Readonly<Record<string, (speakers: Speakers, hasProxy: boolean) => Promise<Browser>>> = {
  Chromium: async ({ env }, hasProxy) =>
    await chromium.launch({
      executablePath: CHROMIUM,
      // Sound needs a click, as it does for users.
      args: [
        ...BROWSER_ARGS.filter((arg) => !arg.startsWith('--autoplay')),
        ...(hasProxy ? [`--proxy-server=${PROXY.address}:${PROXY.port}`] : []),
      ],
      ignoreDefaultArgs: ['--mute-audio'],
      env: { ...baseEnv(), ...env },
    }),
  Firefox: async ({ env }, hasProxy) => {
    const proxy = { 'network.proxy.type': 1, 'network.proxy.ssl': PROXY.address, 'network.proxy.ssl_port': PROXY.port }
    return await openFirefox(hasProxy ? proxy : {}, env)
  },
}

/** Lets the office reach only this TCP port, or everything. */
function allowOnly(only?: typeof NGINX): void {
  const rules = `type filter hook output priority filter; policy drop; oifname lo accept; ip daddr ${only?.address} tcp dport ${only?.port} accept`
  execFileSync('nft', [`flush ruleset; ${only === undefined ? '' : `table inet office { chain out { ${rules}; }; }`}`])
}

async function openOffice(): Promise<{ lab: Lab; etc: OwnEtc; speakers: Speakers } & AsyncDisposable> {
  await using stack = new AsyncDisposableStack()
  const etc = stack.use(new OwnEtc())
  const lab = stack.use(await Lab.open())
  const speakers = stack.use(await openSpeakers('stereo'))
  publish(lab, etc)
  // Browsers offer WebRTC only the address of their default route.
  execFileSync('ip', ['route', 'add', 'default', 'via', lab.server.address])
  stack.defer(() => allowOnly())
  const opened = stack.move()
  return { lab, etc, speakers, [Symbol.asyncDispose]: async () => await opened.disposeAsync() }
}

/** Apache as a company's proxy, which passes nothing but CONNECT to port 443. */
async function startHttpProxy(lab: Lab): Promise<void> {
  const modules = ['mpm_event', 'authz_core', 'proxy', 'proxy_connect'].map(
    (name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`,
  )
  const own =
    'ServerName proxy\nUser nobody\nGroup nogroup\nPidFile apache.pid\nErrorLog "|/bin/cat"\nDefaultRuntimeDir .'
  const file = join(lab.folder, 'apache.conf')
  writeFileSync(file, `${modules.join('\n')}\n${own}\nListen ${PROXY.port}\nProxyRequests On\nAllowCONNECT 443\n`)
  await lab.run(lab.friend, 'apache2', ['-DFOREGROUND', '-d', lab.folder, '-f', file]).says(/resuming normal/)
}

async function playsWithEverything(page: Page, speakers: Speakers): Promise<void> {
  await playsOver(page, 'websocket')
  await keyReachesGame(page)
  await speakers.play(LEFT)
  await page.evaluate('window.tapping = setInterval(() => played.press(0, (window.isDown = !window.isDown)), 200)')
  await speakers.play(BOTH)
  await page.evaluate('clearInterval(tapping)')
}

test("a tester's link plays through nginx and through an HTTP proxy", { skip }, async (t) => {
  await using office = await openOffice()
  const { lab, etc, speakers } = office
  const display = { widthPixels: 800, heightPixels: 240, framerate: 20 }
  const room = { ...SMALL_ROOM, display, runner: { launchCommand: ['sh', '-c', GAME] } }
  await writeGames(join(lab.folder, 'games'), [gameObject('clock', 'Clock', { room })])
  const library = lab.nestri(lab.home, ['start', join(lab.folder, 'games'), ...PUBLIC])
  await Promise.all([startNginx(lab, etc), startHttpProxy(lab)])
  await using hostsBrowser = await openBrowser()
  const host = await signIn(hostsBrowser, await library.says(/^ +Host +(\S+)$/), ANY_CERTIFICATE)
  await command(host, 'set-limits', { sessions: 4, minutesPerSession: 0, minutesPerDay: 0, timeZone: 'UTC' })
  const { secret } = await command(host, 'add-test-link', {
    game: 'clock',
    visitors: 4,
    minutes: 30,
    sessions: 4,
    validMinutes: 60,
  })
  await host.close()

  for (const [name, open] of Object.entries(BROWSERS)) {
    for (const only of [NGINX, PROXY]) {
      await t.test(`${name}, which reaches only ${only === PROXY ? 'the proxy' : 'nginx'}`, async () => {
        allowOnly(only)
        await using browser = await open(speakers, only === PROXY)
        const page = await openDevice(browser, `https://${SITE}/#test=${secret}`, ANY_CERTIFICATE)
        await click(page, 'Play')
        await playsWithEverything(page, speakers)
        if (only === NGINX) {
          allowOnly()
          await playsOver(page, 'webrtc')
          await keyReachesGame(page, 'KeyE')
          await speakers.play(BOTH)
          allowOnly(only)
          await playsOver(page, 'websocket')
          await keyReachesGame(page)
          await speakers.play(BOTH)
        }
        await page.evaluate('history.back()')
        await click(page, 'Quit', 'End the game')
        await speakers.play({})
      })
    }
  }
})

test('a room plays through a second relay, and stays fresh at 1.5 Mbit/s', { skip }, async (t) => {
  await using office = await openOffice()
  const { lab, etc, speakers } = office
  const mesh = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false', NESTRI_WORKERS: '1' }
  await using origin = await openRelay(mesh, undefined, lab.server)
  const peers = { NESTRI_MESH_PEERS: `${lab.server.address}:${origin.port}`, NESTRI_TRUSTED_PROXIES: NGINX.address }
  await using edge = await openRelay({ ...mesh, ...peers }, origin.keys, lab.friend)
  await startNginx(lab, etc, documented('nginx').replace('http://127.0.0.1:8088', edge.url))
  const script = join(lab.folder, 'game.sh')
  writeFileSync(script, GAME)
  const link = /switch\d+/.exec(execFileSync(...lab.home.command('ip', ['link']), { encoding: 'utf8' }))?.[0] ?? ''
  // A large segment would be dropped as a whole.
  execFileSync(...lab.home.command('ip', ['link', 'set', link, 'gso_max_segs', '1']))
  const tbf = `qdisc replace dev ${link} root tbf burst 4kb latency 200ms rate`.split(' ')
  const shape = (rate: string): unknown => execFileSync(...lab.home.command('tc', [...tbf, rate]))

  for (const [name, open] of Object.entries(BROWSERS)) {
    await t.test(name, async (t) => {
      allowOnly()
      shape('100mbit')
      const video = { RESOLUTION: '800x450', VIDEO_CODEC: 'h264', VIDEO_BITRATE: '4000', VIDEO_BITRATE_MAX: '4000' }
      const game = { NESTRI_CAPTURE: 'x11', NESTRI_LAUNCH_CMD: `sh ${script}`, AUDIO_CAPTURE_METHOD: 'pulseaudio' }
      // The clock cannot be read in a smaller video.
      const size = { NESTRI_ADAPTIVE_RESOLUTION: 'false' }
      const env = await runnerEnv(origin, { room: name, env: { ...video, ...game, ...size } })
      await using runner = startOurs('streamer/src/runner/main.ts', env, [], lab.server.command('env', []).flat())
      await roomIsLive(origin, name, runner)
      allowOnly(NGINX)
      await using browser = await open(speakers, false)
      const address = (await edge.link(name, 'player')).replace(edge.url, `https://${SITE}`)
      const page = await openDevice(browser, address, { ...ANY_CERTIFICATE, viewport: SMALL_WINDOW })
      await playsWithEverything(page, speakers)

      const kbps = async (): Promise<number> => await page.evaluate('nestri.stats().bitrateKbps')
      await until('a bitrate that the slow connection cannot carry', async () => (await kbps()) > 2_500)
      shape('1500kbit')
      const fellMs = performance.now()
      let lateMs = fellMs
      await until('five seconds of video that is less than 300 ms old', async () => {
        if (((await frameAgeMs(page)) ?? Infinity) >= 300) lateMs = performance.now()
        return performance.now() - lateMs > 5_000
      })
      t.diagnostic(`fresh from ${Math.round(lateMs - fellMs)} ms after the fall, at ${Math.round(await kbps())} kbit/s`)
      assert.equal(await page.evaluate('nestri.path'), 'websocket')
    })
  }
})
