// SPDX-License-Identifier: Apache-2.0
// `nestri check` on pushed builds, with a real registry and kubelet, and only the rights that docs/check.md lists.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { blocksOf } from '../chart/document.ts'
import { ends, NESTRI, startCommand } from '../support/cluster/command.ts'
import { openRegistry } from '../support/cluster/registry.ts'
import { withImages } from '../support/cluster/retroarch.ts'
import { openSuite, step } from '../support/cluster/suite.ts'
import { ROOT } from '../support/config.ts'
import { provideDebianPackage } from '../support/foreign/debian-package.ts'
import { LIBRARY_NAMESPACE, openClusterSite } from '../support/library/cluster.ts'

const HERE = ['-n', LIBRARY_NAMESPACE]
/** Small enough for several at once. With these limits, the game of an ordinary room would stop without a viewer. */
const SMALL = {
  resources: { requests: { cpu: '100m', memory: '256Mi' } },
  display: { widthPixels: 640, heightPixels: 480, framerate: 15 },
  session: { pauseWithoutPlayers: true, idleTimeoutSeconds: 10 },
}
/** The build's libraries only fill in for those that the runner's image lacks. */
const DOOM = 'LD_LIBRARY_PATH=/usr/lib/$(uname -m)-linux-gnu:lib exec ./doom -iwad game.wad -warp 1 1 -nomonsters'
const FATAL = 'FATAL: assertion level->id != 0 failed at world.cpp:412'
const BLACK_WINDOW = `#include <X11/Xlib.h>
#include <unistd.h>
int main(void) {
  Display* display = XOpenDisplay(0);
  XMapWindow(display, XCreateSimpleWindow(display, DefaultRootWindow(display), 0, 0, 640, 480, 0, 0, 0));
  XFlush(display);
  pause();
}`

const suite = await openSuite()
const { kubectl } = suite
const cluster = await withImages(suite, ['runner-common'])
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const HOME = stack.use(fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-check-'))).path
const BUILD = join(HOME, 'build')
const registry = stack.use(await openRegistry(cluster))
const site = stack.use(await openClusterSite(suite, [], ['networkPolicy.acceptUnenforced=true']))
const KUBECONFIG = await pipelineKubeconfig()
await makeBuild()

async function pipelineKubeconfig(): Promise<string> {
  const role = (await blocksOf('docs/check.md')).find(({ text }) => text.includes('kind: Role')) ?? assert.fail()
  await kubectl.run(['apply', ...HERE, '-f', '-'], { input: role.text })
  await kubectl.run(['create', 'serviceaccount', 'ci', ...HERE])
  const binding = ['--role=nestri-check', `--serviceaccount=${LIBRARY_NAMESPACE}:ci`]
  await kubectl.run(['create', 'rolebinding', 'ci', ...HERE, ...binding])
  const token = (await kubectl.run(['create', 'token', 'ci', ...HERE])).trim()
  const admin = await kubectl.run(['config', 'view', '--minify', '--flatten', '-o', 'json'])
  const { users, ...config } = JSON.parse(admin) as { users: { name: string }[] }
  const file = join(HOME, 'kubeconfig')
  fs.writeFileSync(file, JSON.stringify({ ...config, users: users.map(({ name }) => ({ name, user: { token } })) }))
  return file
}

/** Chocolate Doom with the data of Freedoom, laid out as a studio's build is. */
async function makeBuild(): Promise<void> {
  const doom = await provideDebianPackage('chocolate-doom', console.log)
  const data = await provideDebianPackage('freedoom', console.log)
  fs.mkdirSync(join(BUILD, 'lib'), { recursive: true })
  fs.copyFileSync(join(doom, 'usr/games/chocolate-doom'), join(BUILD, 'doom'))
  fs.copyFileSync(join(data, 'usr/share/games/doom/freedoom1.wad'), join(BUILD, 'game.wad'))
  const libraries = `LD_LIBRARY_PATH=${doom}/usr/lib/$(uname -m)-linux-gnu ldd doom | awk '$3 ~ /^\\// {print $3}'`
  execFileSync('sh', ['-ec', `${libraries} | xargs cp -L -t lib`], { cwd: BUILD })
  execFileSync('cc', ['-x', 'c', '-', '-o', 'black', '-lX11'], { cwd: BUILD, input: BLACK_WINDOW })
}

/** Pushes the build with this start script, and applies its game. */
async function push(game: string, script: string): Promise<void> {
  fs.writeFileSync(join(BUILD, 'start.sh'), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  const words = ['push', 'build', `${registry.host}/studio/game:1`, '--name', game, '--program', 'start.sh']
  const line = `"$@" | ${suite.programs.kubectl} apply ${HERE.join(' ')} -f -`
  const env = { HOME, KUBECONFIG: suite.kubeconfig }
  await ends(startCommand(['bash', '-o', 'pipefail', '-c', line, '-', ...NESTRI, ...words], env), 0)
  await change(game, SMALL)
}

async function change(game: string, room: object): Promise<void> {
  await kubectl.run(['patch', 'ng', game, ...HERE, '--type=merge', '-p', JSON.stringify({ spec: { room } })])
}

function check(game: string, ...options: string[]): ReturnType<typeof startCommand> {
  const command = startCommand([...NESTRI, 'check', '--game', game, ...HERE, ...options], { HOME, KUBECONFIG })
  void command.then(({ output }) => console.log(output))
  return command
}

/** The names of all that the checks of a game have made. */
async function leftOf(game: string): Promise<string[]> {
  const objects = await kubectl.list(LIBRARY_NAMESPACE, ['nr,pods,secrets,networkpolicies,pvc,configmaps'])
  return objects.map(({ metadata }) => metadata.name).filter((name) => name.startsWith(`check-${game}`))
}

async function untilPod(game: string): Promise<void> {
  const hasPod = async (): Promise<boolean> => (await leftOf(game)).some((name) => name.endsWith('-runner'))
  await waitFor(hasPod, { what: `the runner of ${game}`, deadlineMs: 60_000, everyMs: 500 })
}

/** A browser's reading of a PNG: its width, its height and its number of colours. */
async function inspect(file: string): Promise<number[]> {
  await using page = await site.browser.newPage()
  return await page.evaluate(
    async (base64) => {
      const image = await createImageBitmap(await (await fetch(`data:image/png;base64,${base64}`)).blob())
      const canvas = new OffscreenCanvas(image.width, image.height).getContext('2d')
      canvas?.drawImage(image, 0, 0)
      const pixels = new Uint32Array(canvas?.getImageData(0, 0, image.width, image.height).data.buffer ?? [])
      return [image.width, image.height, new Set(pixels).size]
    },
    fs.readFileSync(file, 'base64'),
  )
}

// It comes first, so that its room's two minutes pass during the other steps.
step('a check is killed while its game runs', async () => {
  await push('killed', 'exec ./black')
  const command = check('killed', '--for', '1h')
  await untilPod('killed')
  command.child.kill('SIGKILL')
})

step('a good build passes two checks at once, and the screenshot shows the game', async () => {
  await push('racer', DOOM)
  const screenshot = `${ROOT}build/check-racer.png`
  fs.rmSync(screenshot, { force: true })
  const checks = [check('racer', '--for', '20s', '--screenshot', screenshot), check('racer', '--for', '2s')]
  for (const command of checks) await ends(command, 0, /^Game racer has passed/)
  const [widthPx, heightPx, colours = 0] = await inspect(screenshot)
  assert.deepEqual([widthPx, heightPx, colours > 1_000], [640, 480, true])
  assert.deepEqual(await leftOf('racer'), [])
})

step('the next build of that game lacks a library, and fails with its name', async () => {
  await push('racer', DOOM.replace(':lib ', ' '))
  const output = await ends(check('racer'), 1, /failed the check: .*needs the shared library lib\S+, which is missing/)
  assert.match(output, /^game> .*error while loading shared libraries/m)
  assert.deepEqual(await leftOf('racer'), [])
})

step(
  'a crash after 30 s, a black window, a game that quits and a missing image each fail with their cause',
  async () => {
    await push('crash', `(sleep 30; printf '\\033[31m%s\\n' '${FATAL}' >&2; kill -ABRT $$) &\n${DOOM}`)
    await push('black', 'echo no shaders; exec ./black')
    await push('quits', 'echo no level; timeout 4 ./black; exit 0')
    await push('absent', DOOM)
    await change('absent', { storage: { library: { image: `${registry.host}/studio/absent:1` } } })
    const crash = check('crash', '--for', '1h')
    const [black, quits, absent] = [check('black', '--for', '5s'), check('quits'), check('absent')]
    await ends(quits, 1, /it quit before it showed a picture[^]*^game> no level$/m)
    await ends(absent, 1, /failed the check: image \S+absent:1 cannot be pulled/)
    await ends(black, 1, /no picture for 30 s: its window is black[^]*^game> no shaders$/m)
    const output = await ends(crash, 1, /it stopped \d+ s after its first picture: ended by SIGABRT/)
    assert.ok(output.includes(`\ngame> ${FATAL}\n`), output)
    for (const game of ['crash', 'black', 'quits', 'absent']) assert.deepEqual(await leftOf(game), [])
  },
)

step('a game that testers cannot play fails with that reason', async () => {
  await change('crash', { runner: { env: [{ name: 'KEY', valueFrom: { secretKeyRef: { name: 'shop', key: 'a' } } }] } })
  await ends(check('crash'), 1, /testers cannot play it: it gets the Secret shop/)
})

step('nothing is left after Ctrl-C, SIGTERM and SIGKILL', async () => {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    const command = check('black')
    await untilPod('black')
    command.child.kill(signal)
    await ends(command, 1)
    const isGone = async (): Promise<boolean> => (await leftOf('black')).length === 0
    await waitFor(isGone, { what: `the room's end after ${signal}`, deadlineMs: 15_000, everyMs: 500 })
  }
  const isEmpty = async (): Promise<boolean> => (await leftOf('')).length === 0
  await waitFor(isEmpty, { what: "the end of the killed check's room", deadlineMs: 130_000, everyMs: 1_000 })
})
