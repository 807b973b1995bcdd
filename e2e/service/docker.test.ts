// SPDX-License-Identifier: Apache-2.0
// The commands of docs/docker.md with Debian 13's Docker. The first tests build the images that the others start.

import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, afterEach, describe, before, test } from 'node:test'
import { TestNetwork } from '@nestri/cluster'
import { withDeadline } from '@nestri/runtime'
import { type Browser, chromium, type Page } from 'playwright-core'
import { startRegistry } from '../../scripts/release/test-registries.mjs'
import { reacts, showsPicture, takeSeat } from '../support/game-picture.ts'
import {
  BROWSER_ARGS,
  CACHE,
  CHROMIUM,
  inboundStats,
  inviteClaims,
  makeKeys,
  openBrowser,
  type Program,
  ROOT,
  runnerClaims,
  SMALL_WINDOW,
} from '../support/index.ts'
import { command, drawsGame, openDevice, pressPlay, until } from '../support/library/pages.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'
import { documented, untestedCommands } from './support/docker-page.ts'
import { enterDockerHost, removeContainers, removeImages, run, start } from './support/docker.ts'
import { GAME, inviteFriend, play, SERVER } from './support/home.ts'

const folder = enterDockerHost(import.meta.url)
const { version } = JSON.parse(readFileSync(`${ROOT}package.json`, 'utf8')) as { version: string }
const BUILD_MS = 60 * 60_000
const START_MS = 120_000
const PLAY_MS = 60_000
const DEVICE = { viewport: SMALL_WINDOW, ignoreHTTPSErrors: true }
const DATA = '/home/nestri/.local/share/nestri'

before(async () => {
  // A killed run leaves them in the engine's data.
  await removeContainers()
  await removeImages()
})
after(removeImages)

async function build(script: string): Promise<string> {
  return await run(`export NESTRI_CACHE='${CACHE}'; ${script} 2>&1`, BUILD_MS)
}

describe('npm run images', () => {
  test('--base local makes the base images by debootstrap', async () => {
    await build('npm run images -- operator relay runner-base --base local')
    // They stand in for those of Docker Hub, which the commands of the page start from.
    const bases = await run(`docker images --format '{{.Tag}}' localhost/nestri/debian`)
    for (const tag of bases.split('\n')) {
      const release = tag.replace(/-\d+$/, '')
      await run(`docker tag localhost/nestri/debian:${tag} docker.io/library/debian:${release}-slim`)
      assert.match(await run(`docker run --rm debian:${release}-slim cat /etc/os-release`), new RegExp(release))
    }
  })

  test('Docker builds the default images, and their smoke tests pass', async () => {
    assert.match(await build(documented(/^npm run images$/)), /^image runner-demo: built/m)
    assert.match(await build(documented(/images -- --test$/)), /^test runner-demo: passed/m)
  })

  test('an image that Docker has lost comes back from its archive', async () => {
    await run('docker rmi --force $(docker images --quiet localhost/nestri/operator | sort -u)')
    assert.match(await build('npm run images -- operator'), /^operator .* cached$/m)
    assert.match(await run(`docker run --rm localhost/nestri/operator:${version} help`), /^Usage: operator/)
  })

  test('--push sends images that Docker can pull', async (t) => {
    const registry = await startRegistry(join(folder, 'registry'))
    t.after(registry.stop)
    writeFileSync(join(folder, 'config.json'), JSON.stringify(registry.credentials))
    await build(documented(/images -- --push/).replace('registry.example.org', registry.host))
    for (const name of ['operator', 'relay', 'runner-base', 'runner-demo']) {
      const pushed = `${registry.host}/nestri/${name}:${version}`
      await run(`docker rmi ${pushed}; docker pull ${pushed}`)
      const idOf = async (ref: string): Promise<string> => await run(`docker inspect --format '{{.Id}}' ${ref}`)
      assert.equal(await idOf(pushed), await idOf(`localhost/nestri/${name}:${version}`))
    }
  })

  test('Docker builds runner-common and nestri', async () => {
    assert.match(await build(documented(/images -- runner-common$/)), /^image runner-common: built/m)
    assert.match(await build(documented(/images -- nestri$/)), /^image nestri: built/m)
  })

  test('docker build accepts the folder of an image', async () => {
    await run(documented(/^docker build /), BUILD_MS)
    assert.match(await run('docker run --rm --entrypoint which my-runner chocolate-doom'), /chocolate-doom/)
  })

  test('the image of the relay says which worker it has', async () => {
    const about = JSON.parse(await run(documented(/mediasoup-worker.json$/))) as { sha256: string }
    const sum = `docker run --rm --entrypoint sha256sum localhost/nestri/relay:${version} /opt/nestri/bin/mediasoup-worker`
    assert.equal((await run(sum)).split(' ')[0], about.sha256)
  })
})

/** Waits for a line of a command's output, and returns the pattern's group. */
async function says(program: Program, pattern: RegExp): Promise<string> {
  const find = (): string | undefined => {
    assert.equal(program.child.status, undefined, 'the command has ended')
    const match = pattern.exec(program.lines.join('\n'))
    return match?.[1] ?? match?.[0]
  }
  return await until(String(pattern), find, START_MS).catch((cause: unknown) => {
    throw new Error(`no ${pattern} in:\n${program.lines.slice(-40).join('\n')}`, { cause })
  })
}

/** Chromium decodes Doom, whose picture stands still until the right stick turns the player. */
async function turnsInDoom(page: Page): Promise<void> {
  await until('decoded frames', async () => ((await inboundStats(page))?.framesDecoded ?? 0) > 30, START_MS)
  await showsPicture(page, START_MS)
  await takeSeat(page, START_MS)
  await reacts(page, { press: { axis: 2, to: 1 }, back: 'never', times: 1, share: 0.05 }, PLAY_MS)
}

async function playsDoom(browser: Browser, link: string): Promise<void> {
  await using page = await openDevice(browser, link, DEVICE)
  await turnsInDoom(page)
}

/** Stops the container of an image, which must end in order and not by Docker's SIGKILL. */
async function stopsInOrder(program: Program, image: string): Promise<void> {
  await run(`docker stop $(docker ps --quiet --filter ancestor=localhost/nestri/${image}:${version})`)
  const { code } = await withDeadline(program.child.exited, START_MS, 'the end of docker run')
  assert.equal(code, 0, program.lines.slice(-40).join('\n'))
}

/** By name: a command that succeeds in the library's container, and must fail in a game. */
const ATTEMPTS = {
  'read the keys': 'cat /run/user/1000/*/keys/*.json',
  'read the accounts': `grep -rqs --exclude-dir=homes '"Bo"' ${DATA}`,
  'read another home': `cat ${DATA}/homes/other/save`,
  'read the files of other games': 'cat /games/saver.json',
  'reach the relay': `bash -c ': </dev/tcp/127.0.0.1/8088'`,
  'reach the LAN': `bash -c ': </dev/tcp/${SERVER}/8088'`,
  'see the processes of the library': `grep -qas 'relay/dis[t]/' /proc/[0-9]*/cmdline`,
}

function writeProbe(games: string): void {
  const lines = Object.entries(ATTEMPTS).map(([name, attempt]) => `(${attempt}) >/dev/null 2>&1 && echo ${name}`)
  mkdirSync(join(games, 'probe'))
  writeFileSync(join(games, 'probe/run'), `${lines.join('\n')}\necho done\n`)
  const room = {
    ...SMALL_ROOM,
    sandbox: { network: 'none' },
    storage: { folders: [{ path: '/games/probe' }] },
    runner: { launchCommand: ['sh', '-c', 'sh /games/probe/run >~/reached; SDL_RENDER_DRIVER=software lbreakouthd'] },
  }
  writeFileSync(join(games, 'probe.json'), JSON.stringify(gameObject('probe', 'Probe', { room })))
}

describe('containers', () => {
  const stack = new AsyncDisposableStack()
  /** On the machine that runs Docker, and on another device of its LAN. */
  let local: Browser
  let remote: Browser

  before(async () => {
    // Nothing that a room announces or asks for may leave this network.
    // The link stays, because slirp4netns spins if its device is deleted.
    await run('ip link set uplink down; ip address flush uplink')
    const network = stack.use(new TestNetwork())
    const lan = await network.segment(SERVER.replace(/\.\d+$/, ''), false)
    await run(`ip address add ${SERVER}/24 dev ${lan.bridge}; ip route add default dev ${lan.bridge}`)
    const device = await network.host({ at: [[lan, 20]], gateway: SERVER })
    const executablePath = join(folder, 'remote-chromium')
    writeFileSync(executablePath, `#!/bin/sh\nexec ${device.command(CHROMIUM, []).flat().join(' ')} "$@"\n`, {
      mode: 0o755,
    })
    local = stack.use(await openBrowser())
    remote = stack.use(await chromium.launch({ executablePath, args: [...BROWSER_ARGS] }))
  })
  afterEach(removeContainers)
  after(async () => await stack.disposeAsync())

  test('the one image plays on the LAN with the options of podman run', async () => {
    await using room = start(documented(/^podman run /).replace('podman', 'docker'))
    await playsDoom(remote, await says(room, /Play +(\S+)/))
    await stopsInOrder(room, 'nestri')
  })

  test("a relay and a runner play on the host's network", async () => {
    await using relay = start(documented(/^docker run .*NESTRI_AUTH=open \S+relay:/))
    await using runner = start(documented(/^docker run .*RELAY_URL=ws:..127/))
    await says(runner, /"step":"game","state":"ready"/)
    await playsDoom(local, 'http://localhost:8088/?room=demo&role=player')
    await stopsInOrder(runner, 'runner-demo')
    await stopsInOrder(relay, 'relay')
  })

  test('a hardened runner with a token plays through a relay with published ports', async () => {
    mkdirSync(join(folder, 'keys'))
    const keys = await makeKeys(join(folder, 'keys'))
    writeFileSync(join(folder, 'token'), await keys.sign(runnerClaims('demo', { epoch: 0 })))
    await using relay = start(`docker run --rm -p 8088:8088 -p 8089:8089/udp -p 8089:8089 -e NESTRI_WORKERS=1 \
      -e WEBRTC_NAT_IPS=${SERVER} -v '${keys.folder}:/keys:ro' -e NESTRI_KEYS_DIR=/keys localhost/nestri/relay:${version}`)
    await says(relay, /relay is ready/)
    await using runner = start(
      `cd '${folder}'; ${documented(/^docker run .*--read-only/).replace('relay.example.org', SERVER)}`,
    )
    await says(runner, /"step":"game","state":"ready"/)
    await playsDoom(remote, `http://${SERVER}:8088/?room=demo#token=${await keys.sign(inviteClaims('demo', 'player'))}`)
    await stopsInOrder(runner, 'runner-demo')
    assert.match(await run('ls -RA $(docker volume inspect --format {{.Mountpoint}} saves)'), /default\.cfg/)
  })

  test('compose up plays a room on this machine only', async () => {
    await using compose = start(documented(/compose.yaml up$/))
    await playsDoom(local, await says(compose, /Play +(https:\S+)/))
    await assert.rejects(openDevice(remote, `https://${SERVER}:8088`, DEVICE), /ERR_CONNECTION_REFUSED/)
    await run('docker compose -f examples/compose.yaml stop')
    assert.equal(await run(`docker inspect --format '{{.State.ExitCode}}' nestri-room-1`), '0')
  })

  test('with NESTRI_ADDRESS and NESTRI_AUTH=open, another device plays that room without a link', async () => {
    await using compose = start(`NESTRI_ADDRESS=${SERVER} NESTRI_AUTH=open ${documented(/compose.yaml up$/)}`)
    await says(compose, /Play +https:/)
    await playsDoom(remote, `https://${SERVER}:8088/?room=demo&role=player`)
  })

  test("the Compose file for launchers plays, with the demo's image in place of a launcher's", async () => {
    // If the test itself runs in a container, the engine may not raise the limit of open files.
    const limit = `{services: {runner: {ulimits: {nofile: ${await run('ulimit -Hn')}}}}}`
    writeFileSync(join(folder, 'limit.yaml'), limit)
    const files = `-f examples/compose-launcher.yaml -f '${folder}/limit.yaml'`
    await using compose = start(`NESTRI_LAUNCHER=demo docker compose ${files} up`)
    await says(compose, /"step":"game","state":"ready"/)
    await playsDoom(local, 'http://localhost:8088/?room=launcher&role=player')
    assert.doesNotMatch(compose.lines.join('\n'), /EACCES/)
  })

  test('compose up serves a library whose games are confined, and which keeps accounts and saves', async () => {
    const games = join(folder, 'games')
    await run(`HOME='${folder}'; ${documented(/^cp -r examples.games/)}`)
    writeFileSync(join(games, 'saver.json'), GAME)
    writeProbe(games)
    const up = `HOME='${folder}'; ${documented(/compose-library.yaml up/)}`
    const hostLink = documented(/^docker compose .* host-link$/)
    const inLibrary = async (script: string): Promise<string> =>
      await run(hostLink.replace('nestri host-link', () => script))
    await run(up)
    await using friend = await inviteFriend(remote, await run(hostLink))
    const openLibrary = async (): Promise<void> => {
      const { origin } = new URL(friend.url())
      await friend.goto('about:blank')
      await friend.goto(origin)
    }

    await play(friend)
    await run('docker compose -f examples/compose-library.yaml down')
    await run(up)
    assert.equal(await inLibrary(`cat ${DATA}/homes/bo/log`), 'started\nsaved')

    await inLibrary(`sh -c 'mkdir ${DATA}/homes/other && echo private >${DATA}/homes/other/save'`)
    assert.deepEqual((await inLibrary('sh /games/probe/run')).split('\n'), [...Object.keys(ATTEMPTS), 'done'])
    await openLibrary()
    await pressPlay(friend, 'Probe')
    await drawsGame(friend)
    assert.equal(await inLibrary(`cat ${DATA}/homes/bo/reached`), 'done')

    await command(friend, 'end', {})
    await openLibrary()
    await pressPlay(friend, 'Freedoom')
    await drawsGame(friend)
    await turnsInDoom(friend)

    assert.match(await inLibrary('nestri status'), /Freedoom/)
    assert.match(await inLibrary('nestri backup --allow-in-use - | tar -tz'), /^homes\/bo\/.*log$/m)
  })
})

test('every command of the page has run', () => {
  assert.deepEqual(untestedCommands(), [])
})
