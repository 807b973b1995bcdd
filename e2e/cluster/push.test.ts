// SPDX-License-Identifier: Apache-2.0
// From a build folder to testers, with the commands of docs/builds.md, a real registry, and restricted pods.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after } from 'node:test'
import type { Page } from 'playwright-core'
import { blocksOf } from '../chart/document.ts'
import { ends, NESTRI, startCommand } from '../support/cluster/command.ts'
import { openRegistry } from '../support/cluster/registry.ts'
import { withImages } from '../support/cluster/retroarch.ts'
import { inRunner } from '../support/cluster/rooms.ts'
import { openSuite, step } from '../support/cluster/suite.ts'
import { LIBRARY_NAMESPACE, openClusterSite } from '../support/library/cluster.ts'
import {
  click,
  drawsGame,
  inspect,
  newFriend,
  openDevice,
  sees,
  signIn,
  until,
  urlOf,
} from '../support/library/pages.ts'
import { buildProbe, putGame } from '../support/pc/games.ts'
import { end, start } from '../support/pc/journeys.ts'
import { holdUntilShown, probeShows } from '../support/pc/screen.ts'
import { provideDebianPackage } from '../support/foreign/debian-package.ts'

const HERE = ['-n', LIBRARY_NAMESPACE]
/** The usual requests and frames of two games exceed a node with two cores. */
const SMALL = {
  resources: { requests: { cpu: '100m', memory: '256Mi' } },
  display: { widthPixels: 640, heightPixels: 480, framerate: 15 },
}

const suite = await openSuite()
const { kubectl } = suite
const cluster = await withImages(suite, ['runner-common', 'runner-windows'])
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const HOME = stack.use(fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-builds-'))).path
fs.symlinkSync(suite.programs.kubectl, join(HOME, 'kubectl'))
fs.writeFileSync(join(HOME, 'nestri'), `#!/bin/sh\nexec ${NESTRI.join(' ')} "$@"\n`, { mode: 0o755 })
const registry = stack.use(await openRegistry(cluster))
const site = stack.use(await openClusterSite(suite, [], ['networkPolicy.acceptUnenforced=true']))
const host = await signIn(site.browser, site.hostLink)

/** Runs lines of the manual on this registry and namespace, and returns their output. */
async function shell(lines: string, status = 0): Promise<string> {
  const script = lines
    .replaceAll('registry.example.org', registry.host)
    .replaceAll(/(-n|--namespace) nestri/g, `$1 ${LIBRARY_NAMESPACE}`)
  const env = { ...registry.env, HOME, KUBECONFIG: suite.kubeconfig, PATH: `${HOME}:/usr/bin:/bin` }
  return await ends(startCommand(['bash', '-eo', 'pipefail', '-c', script], env), status)
}

async function pushProbe(tag: string): Promise<void> {
  await shell(
    `nestri push ./probe registry.example.org/studio/probe:${tag} --title Probe | kubectl apply -n nestri -f -`,
  )
  await shrink('probe')
}

async function shrink(game: string): Promise<void> {
  const patch = JSON.stringify({ spec: { home: { size: '1Gi' }, room: SMALL } })
  await kubectl.run(['patch', 'ng', game, ...HERE, '--type=merge', '-p', patch])
}

function linkIn(output: string): string {
  return /^http\S+#\S+$/m.exec(output)?.[0] ?? assert.fail(output)
}

async function visit(link: string): Promise<Page> {
  const page = await openDevice(site.browser, link)
  await click(page, 'Play')
  return page
}

async function revoke(link: string, pages: readonly Page[]): Promise<void> {
  await shell(`nestri invite --revoke '${link}' -n nestri`)
  for (const page of pages) await sees(page, 'This link no longer works')
  for (const page of pages) await page.close()
  await end(site)
}

step("the README's two commands take a Linux game to two visitors, who play at once", async () => {
  // Chocolate Doom with the data of Freedoom, laid out as a studio's build is.
  const doom = await provideDebianPackage('chocolate-doom', console.log)
  fs.mkdirSync(join(HOME, 'build/lib'), { recursive: true })
  fs.copyFileSync(join(doom, 'usr/games/chocolate-doom'), join(HOME, 'build/doom'))
  await shell(`LD_LIBRARY_PATH=${doom}/usr/lib/$(uname -m)-linux-gnu ldd build/doom | awk '$3 ~ /^\\// {print $3}' |
    xargs cp -L -t build/lib`)
  // The build's libraries only fill in for those that the runner's image lacks.
  const script = '#!/bin/sh\nLD_LIBRARY_PATH=/usr/lib/$(uname -m)-linux-gnu:lib exec ./doom "$@"\n'
  fs.writeFileSync(join(HOME, 'build/start.sh'), script, { mode: 0o755 })
  fs.copyFileSync(
    join(await provideDebianPackage('freedoom', console.log), 'usr/share/games/doom/freedoom1.wad'),
    join(HOME, 'build/game.wad'),
  )
  const game = { title: 'Racer', arguments: ['-iwad', 'game.wad', '-warp', '1', '1', '-nomonsters'] }
  fs.writeFileSync(join(HOME, 'build/nestri-game.json'), JSON.stringify(game))
  const { text } = (await blocksOf('README.md')).find((block) => block.text.startsWith('nestri push')) ?? assert.fail()
  const link = linkIn(await shell(text))
  await shrink('racer')
  const pages = [await visit(link), await visit(link)]
  for (const page of pages) await drawsGame(page)
  const path = '{range .items[*]}{.spec.sandbox.network} {.status.gameImage.digest} {.spec.storage.home}{"\\n"}{end}'
  assert.match(await kubectl.run(['get', 'nr', ...HERE, '-o', `jsonpath=${path}`]), /^(none sha256:\w{64}\s*){2}$/)
  assert.deepEqual(await kubectl.list(LIBRARY_NAMESPACE, ['pvc']), [])
  await host.goto(urlOf(host, '?host=testers'))
  await sees(host, /^42 sha256:\w{12}$/)
  await inspect(host, 'host-testers-cluster')
  await revoke(link, pages)
})

step('two visitors play a Windows game at once, and neither sees the saves of the other', async () => {
  putGame(join(HOME, 'probe'), ['probe.exe', await buildProbe()])
  await pushProbe('1')
  const link = linkIn(await shell('nestri invite --game probe --namespace nestri'))
  const pages = [await visit(link), await visit(link)] as const
  for (const page of pages) await probeShows(page, { saves: [0, 0, 0, 0] }, 180_000)
  await holdUntilShown(pages[0], 'b', { saves: [1, 1, 1, 1] })
  await holdUntilShown(pages[1], 'a', { background: 'green', saves: [0, 0, 0, 0] })
  await revoke(link, pages)
})

step("a member's saves survive the next build, also the one beside the program", async () => {
  await using ada = await newFriend(host, 'Ada')
  await start(ada, 'Probe')
  await probeShows(ada, { saves: [0, 0, 0, 0] }, 120_000)
  await holdUntilShown(ada, 'b', { saves: [1, 1, 1, 1] })
  await end(site, ada)
  fs.renameSync(join(HOME, 'probe/probe.exe'), join(HOME, 'probe/probe-2.exe'))
  fs.writeFileSync(join(HOME, 'probe/version'), '2')
  await pushProbe('2')
  await start(ada, 'Probe')
  await probeShows(ada, { saves: [1, 1, 1, 1] }, 120_000)
  assert.equal(await site.inHome('ada', 'cat /games/version'), '2')
  const report = await shell('nestri report - -n nestri')
  assert.match(report, /nestri-portal-\S+\/portal: /)
  assert.doesNotMatch(report, /\bada\b|eyJ|#(invite|test)=\w/i)
  await end(site, ada)
})

step('a room plays an image FROM scratch with a settings file, follows its tag at a restart, and expires', async () => {
  const build = async (version: string): Promise<void> => {
    fs.writeFileSync(join(HOME, 'build/version'), version)
    fs.writeFileSync(join(HOME, 'Dockerfile'), 'FROM scratch\nCOPY build /\n')
    const buildah = `buildah --root ${HOME}/images --runroot ${HOME}/run --storage-driver vfs`
    await shell(`${buildah} build --isolation chroot --format docker -t registry.example.org/studio/plain:main .
      ${buildah} push --digestfile digest registry.example.org/studio/plain:main`)
  }
  await build('first')
  const storage = {
    library: { image: `${registry.host}/studio/plain:main` },
    files: [{ name: 'game.ini', configMapKeyRef: { name: 'settings', key: 'ini' } }],
  }
  const runner = { launchCommand: ['./start.sh', '-iwad', 'game.wad', '-warp', '1', '1'], workingDirectory: '/games' }
  const spec = { ...SMALL, flavor: 'custom', gpu: { mode: 'none' }, runner, storage, ttlSecondsAfterSuspended: 60 }
  const room = { apiVersion: 'nestri.io/v1alpha1', kind: 'NestriRoom', metadata: { name: 'plain' }, spec }
  await shell('kubectl create configmap settings -n nestri --from-literal=ini=easy')
  await kubectl.applyObjects(LIBRARY_NAMESPACE, room)
  const plays = async (link: string): Promise<void> => {
    await using page = await openDevice(site.browser, link)
    await until('what the game draws', async () => (await colourCount(page)) > 100)
  }
  const link = linkIn(await shell('nestri link --room plain -n nestri'))
  await plays(link)
  const files = 'cat /games/version /etc/game/game.ini; touch /etc/game/game.ini 2>/dev/null || echo " read-only"'
  await build('second')
  assert.match(await inRunner(suite, LIBRARY_NAMESPACE, 'plain', files), /^firsteasy read-only/)
  // A change to a pod makes its kubelet sync it, at which an image volume's policy applies again.
  const pulls = ['get', 'events', ...HERE, '--field-selector=involvedObject.name=plain-runner,reason=Pulling']
  const pullCounts = async (): Promise<string> => await kubectl.run([...pulls, '-o', 'jsonpath={.items[*].count}'])
  const before = await pullCounts()
  await shell('for n in 1 2 3; do kubectl annotate pod plain-runner -n nestri --overwrite sync=$n; sleep 1; done')
  assert.equal(await pullCounts(), before, 'a running game has asked the registry')
  await shell('nestri restart --room plain -n nestri')
  await plays(link)
  assert.match(await inRunner(suite, LIBRARY_NAMESPACE, 'plain', files), /^secondeasy/)
  const reported = await kubectl.run(['get', 'nr', 'plain', ...HERE, '-o', 'jsonpath={.status.gameImage.digest}'])
  assert.equal(reported.trim(), fs.readFileSync(join(HOME, 'digest'), 'utf8').trim())

  await shell(`kubectl patch nr plain -n nestri --type=merge -p '{"spec":{"suspend":true}}'
    kubectl wait nr/plain -n nestri --for=delete --timeout=120s
    kubectl get pvc plain-saves -n nestri`)
  await kubectl.applyObjects(LIBRARY_NAMESPACE, room)
  await plays(linkIn(await shell('nestri link --room plain -n nestri')))
  await sees(await openDevice(site.browser, link), 'You need a new link')
})

async function colourCount(page: Page): Promise<number> {
  return await page.evaluate(() => {
    const [video, canvas] = [document.querySelector('video'), new OffscreenCanvas(64, 64).getContext('2d')]
    if (video !== null && video.videoWidth > 0) canvas?.drawImage(video, 0, 0, 64, 64)
    return new Set(canvas?.getImageData(0, 0, 64, 64).data).size
  })
}
