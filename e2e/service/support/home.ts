// SPDX-License-Identifier: Apache-2.0
// A home network with one server and a browser, and what the journeys do there.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { enterOwnNetwork, type TestHost, TestNetwork } from '@nestri/cluster'
import { MOONLIGHT_PORT } from '@nestri/protocol'
import type { Browser, Page } from 'playwright-core'
import { ensureImages } from '../../../scripts/images/ensure.mjs'
import { ensureSystem, type SystemKind } from '../../../scripts/images/system.mjs'
import { openBrowser } from '../../support/browser.ts'
import { ROOT } from '../../support/config.ts'
import { pair, plays, SMALL } from '../../support/library/moonlight-journey.ts'
import { command, drawsGame, newFriend, pressPlay, signIn } from '../../support/library/pages.ts'
import { gameObject, SMALL_ROOM } from '../../support/library/site.ts'
import { MoonlightApp } from '../../support/moonlight/app.ts'
import { prepareMoonlight } from '../../support/moonlight/driver.ts'
import { System, type SystemOptions } from './system.ts'

export const SERVER = '192.168.77.10'
export const PACKAGE_DATA = '/var/lib/nestri/.local/share/nestri'
/** Passes the package or image on to the file's second process, which cannot build. */
const BUILT = 'NESTRI_TEST_BUILT'
const DEVICE = { ignoreHTTPSErrors: true, viewport: { width: 480, height: 360 }, reducedMotion: 'reduce' } as const
/** LBreakoutHD writes its settings only if it quits in order. The pause stands for a large save. */
const SAVER = `cd; env >env; echo started >>log; mkdir -p .lbreakouthd; echo mode=1 >.lbreakouthd/lbreakouthd.conf
  SDL_RENDER_DRIVER=software lbreakouthd
  grep -qv mode= .lbreakouthd/lbreakouthd.conf && sleep 2 && echo saved >>log`
export const GAME: string = JSON.stringify(
  gameObject('saver', 'Saver', {
    room: {
      ...SMALL_ROOM,
      session: { terminationGracePeriodSeconds: 30 },
      resources: { limits: { memory: '2Gi' } },
      runner: { launchCommand: ['sh', '-c', SAVER] },
    },
  }),
)

/** Builds what a test file needs, and then runs that file in a network without a way out. Returns the package or image. */
export async function prepare(url: string, kind: SystemKind, release: string): Promise<string> {
  const built = (process.env[BUILT] ??= await build(kind, release))
  assert.equal(enterOwnNetwork(url), false)
  return built
}

async function build(kind: SystemKind, release: string): Promise<string> {
  await ensureSystem(kind, release)
  await prepareMoonlight()
  if (kind === 'podman') return (await ensureImages(['nestri'], { engine: 'buildah' }))[0]?.archive ?? ''
  const args = [`${ROOT}scripts/deb.mjs`, release, '--engine', 'buildah']
  return execFileSync(process.execPath, args, { encoding: 'utf8' }).trim()
}

export async function openHome(stack: AsyncDisposableStack): Promise<{ host: TestHost; browser: Browser }> {
  const network = stack.use(new TestNetwork())
  const host = await network.host({ at: [[await network.segment('192.168.77'), 10]], gateway: '192.168.77.250' })
  return { host, browser: stack.use(await openBrowser()) }
}

/** Boots a fresh system, and installs the package, which it sees as /mnt/nestri.deb. */
export async function installPackage(deb: string, given: Omit<SystemOptions, 'kind'>): Promise<System> {
  await using stack = new AsyncDisposableStack()
  const options = [`--bind-ro=${deb}:/mnt/nestri.deb`, ...(given.options ?? [])]
  const system = stack.use(await System.open({ ...given, kind: 'package', options }))
  await system.run('apt-get install -y --no-remove --no-install-recommends /mnt/nestri.deb')
  stack.move()
  return system
}

/** Signs the host in, who invites Bo. Returns Bo's page. */
export async function inviteFriend(browser: Browser, hostLink: string): Promise<Page> {
  // This network has no resolver for names.
  await using host = await signIn(browser, Object.assign(new URL(hostLink), { hostname: SERVER }).href, DEVICE)
  return await newFriend(host, 'Bo', DEVICE)
}

/** A Moonlight app of the page's person. The stack ends it. */
export async function pairedApp(stack: AsyncDisposableStack, page: Page): Promise<MoonlightApp> {
  const app = stack.use(await MoonlightApp.start({ address: SERVER, port: MOONLIGHT_PORT }))
  await pair(app, page)
  return app
}

/** Moves the running game into the app. */
export async function playInApp(app: MoonlightApp): Promise<void> {
  await app.resume(SMALL)
  await plays(app)
}

/** Opens the library anew, which needs a valid sign-in, and presses Play. Returns when the game is on the page. */
export async function play(page: Page): Promise<void> {
  const { origin } = new URL(page.url())
  await page.goto('about:blank')
  await page.goto(origin)
  assert.equal((await command(page, 'dismiss', {})).code, undefined)
  await pressPlay(page, 'Saver')
  await drawsGame(page)
}

/** Asserts that Bo's game has run this often, and has saved each time. */
export async function assertSaved(system: System, dataFolder: string, times: number): Promise<void> {
  const log = await system.run(`xargs <'${dataFolder}/homes/bo/log'`)
  assert.equal(log, 'started saved '.repeat(times).trim(), `${log}\n${await system.run('journalctl -n 60 -o cat')}`)
}
