// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { test } from 'node:test'
import { crc32, deflateSync } from 'node:zlib'
import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { plainPng, startThumbnailServer } from '../../test/thumbnail-server.ts'
import type { ThumbnailAnswer } from '../../test/thumbnail-server.ts'
import { findRoms } from '../roms/find-roms.ts'
import { scanVolume } from '../volume/scan-volume.ts'
import { fetchCovers } from './fetch-covers.ts'
import { readCollection } from './places.ts'
import { pngProblem } from './png.ts'
import type { Pace } from './server.ts'

const GB = 'Nintendo - Game Boy'
const BOXES = `${GB}/Named_Boxarts/`
const CAVE = 'Moon Cave (USA)'
const [RED, GREEN, BLUE] = [plainPng([255, 0, 0]), plainPng([0, 255, 0]), plainPng([0, 0, 255])]

async function openScene(roms: readonly string[], files: Record<string, ThumbnailAnswer>) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-covers-'))
  const root = folder.path
  const put = (path: string, content: string | Buffer = path): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), content)
    return join(root, path)
  }
  for (const rom of roms) put(`roms/${rom}`)
  const server = await startThumbnailServer(files)
  /** The outcome for each ROM, and then the error that ended the run. */
  const run = async ({ below = '', signal = new AbortController().signal, ...pace }: RunOptions = {}) => {
    const { roms: all, thumbnails } = await readCollection(join(root, below))
    const bare = all.filter(({ cover }) => cover === undefined)
    const options = { server: server.url, folder: thumbnails, signal }
    const outcomes: string[] = []
    try {
      const results = fetchCovers(bare, { ...options, pace: { intervalMs: 0, timeoutMs: 20_000, retryMs: 1, ...pace } })
      for await (const { isFetched, problem } of results)
        outcomes.push(problem ?? (isFetched ? 'fetched' : 'not found'))
    } catch (error) {
      outcomes.push(`ended: ${(error as Error).message.replace(server.url, 'SERVER')}`)
    }
    return outcomes
  }
  const written = (): string[] =>
    readdirSync(root, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => relative(root, join(parentPath, name)))
      .filter((path) => !roms.some((rom) => path === `roms/${rom}`))
      .sort()
  /** By ROM, as a cluster's scanner finds them. */
  const covers = async (): Promise<Record<string, Buffer>> => {
    const scan = await scanVolume(root, { path: '', coresPath: '', overrides: [] })
    return Object.fromEntries([...scan.covers].map(([rom, file]) => [rom.replace('roms/', ''), readFileSync(file)]))
  }
  const close = async (): Promise<void> => {
    await server[Symbol.asyncDispose]()
    folder.remove()
  }
  return { root, server, put, run, written, covers, [Symbol.asyncDispose]: close }
}

type RunOptions = Partial<Pace> & { below?: string; signal?: AbortSignal }

test('fetches a box, or else a title screen, and the next run asks only for what is missing', async () => {
  const roms = [
    'gb/Moon Cave (Europe) (Rev 1).gb',
    'gb/Salt & Pepper #1 (USA).gb',
    'gb/Unknown (USA).gb',
    `nes/${CAVE}.nes`,
  ]
  await using scene = await openScene(roms, {
    [`${BOXES}${CAVE}.png`]: RED,
    [`${GB}/Named_Titles/Moon Cave (Europe) (Rev 1).png`]: BLUE,
    [`${GB}/Named_Titles/Salt _ Pepper #1 (USA).png`]: GREEN,
    [`Nintendo - Nintendo Entertainment System/Named_Snaps/${CAVE}.png`]: BLUE,
  })
  assert.deepEqual(await scene.run(), ['fetched', 'fetched', 'not found', 'fetched'])
  assert.deepEqual(await scene.covers(), { [`${roms[0]}`]: RED, [`${roms[1]}`]: GREEN, [`${roms[3]}`]: BLUE })
  scene.server.requests.length = 0
  assert.deepEqual(await scene.run(), ['not found'])
  assert.deepEqual(scene.server.requests, [BOXES, `${GB}/Named_Titles/`, `${GB}/Named_Snaps/`])
})

test('a cluster and one machine find the covers, whichever folder above the ROMs was named', async () => {
  for (const below of ['', 'roms', 'roms/gb']) {
    await using scene = await openScene([`gb/A-M/${CAVE}.gb`], { [`${BOXES}${CAVE}.png`]: RED })
    assert.deepEqual(await scene.run({ below }), ['fetched'])
    assert.deepEqual(await scene.covers(), { [`gb/A-M/${CAVE}.gb`]: RED })
    const { roms, problems } = await findRoms({ home: scene.root, library: '/nonexistent', env: {}, path: '' })
    assert.deepEqual(readFileSync(roms[0]?.cover ?? ''), RED)
    assert.doesNotMatch(problems.join(), /thumbnails/)
  }
})

test('no existing cover is replaced or hidden, also one that appears during the download', async () => {
  const roms = [`gb/${CAVE}.gb`, 'gb/Star Mine (USA).gb', 'gb/Tower (USA).gb']
  await using scene = await openScene(roms, { [`${BOXES}${CAVE}.png`]: RED, [`${BOXES}Star Mine (USA).png`]: RED })
  scene.put(`roms/gb/images/${CAVE}.png`, GREEN)
  scene.put(`thumbnails/${BOXES.toLowerCase()}Star Mine (USA).png`, GREEN)
  scene.server.files.set(`${BOXES}Tower (USA).png`, (response) => {
    scene.put(`thumbnails/${BOXES.toLowerCase()}Tower (USA).png`, GREEN)
    response.end(RED)
  })
  await scene.run()
  assert.deepEqual(await scene.covers(), Object.fromEntries(roms.map((rom) => [rom, GREEN])))
  assert.equal(scene.written().length, 3)
})

test("a hack gets no cover from its list's title or from its original, but a short name does from its title", async () => {
  await using scene = await openScene(['gb/Moon Cave (Hack).gb', 'gb/Moon Cave.gb', 'gb/stm.gb'], {
    [`${BOXES}${CAVE}.png`]: RED,
    [`${BOXES}Star Mine (USA).png`]: GREEN,
  })
  const game = (path: string, name: string): string => `<game><path>./${path}</path><name>${name}</name></game>`
  const games = game('Moon Cave (Hack).gb', 'Moon Cave') + game('stm.gb', 'Star Mine')
  scene.put('roms/gb/gamelist.xml', `<gameList>${games}</gameList>`)
  await scene.run()
  assert.deepEqual(await scene.covers(), { 'gb/Moon Cave.gb': RED, 'gb/stm.gb': GREEN })
})

test('ROMs with one file name and different titles do not share a cover', async () => {
  const titles = ['Moon Cave', 'Star Mine', 'Unknown']
  await using scene = await openScene(
    titles.map((_, at) => `gb/${at}/game.gb`),
    { [`${BOXES}${CAVE}.png`]: RED, [`${BOXES}Star Mine (USA).png`]: GREEN },
  )
  const games = titles.map((title, at) => `<game><path>./${at}/game.gb</path><name>${title}</name></game>`)
  scene.put('roms/gb/gamelist.xml', `<gameList>${games.join('')}</gameList>`)
  assert.deepEqual(await scene.run(), ['fetched', 'fetched', 'not found'])
  assert.deepEqual(await scene.covers(), { 'gb/0/game.gb': RED, 'gb/1/game.gb': GREEN })
})

const redirect =
  (location: string): ThumbnailAnswer =>
  (response) =>
    response.writeHead(302, { location }).end()
const status =
  (code: number, headers = {}): ThumbnailAnswer =>
  (response) =>
    response.writeHead(code, headers).end(RED)

test('a bad answer leaves no file and names its cause, and the next run gets the cover', async () => {
  await using other = await startThumbnailServer({ 'a.png': RED })
  const half = RED.subarray(0, RED.length / 2)
  const answers: [ThumbnailAnswer, RegExp, RunOptions?][] = [
    [() => undefined, /did not answer within 0.3 s/, { timeoutMs: 300 }],
    [(response) => response.write(half), /did not answer within/, { timeoutMs: 300 }],
    [(response) => response.write(half, () => response.destroy()), /gave no complete answer/],
    [half, /sent a damaged or incomplete image/],
    [plainPng([1, 2, 3], { rows: 32 }), /sent a damaged or incomplete image/],
    [plainPng([1, 2, 3], { height: 50_000, rows: 1 }), /more than 4096 pixels/],
    [Buffer.from('<html>Please sign in</html>'), /sent no PNG image/],
    [Buffer.of(), /sent no PNG image/],
    [(response) => response.setHeader('content-encoding', 'gzip').end(gzipSync(Buffer.alloc(5e6))), /more than 4 MiB/],
    [status(403), /refused \(HTTP 403\)/],
    [status(500), /refused \(HTTP 500\)/],
    [status(206), /refused \(HTTP 206\)/],
    [redirect(`${other.url}/a.png`), /redirected to another server/],
    [redirect('file:///nonexistent.png'), /redirected to another server/],
    [redirect(`${CAVE}.png`), /redirected too often/],
  ]
  await using scene = await openScene([`gb/${CAVE}.gb`], { 'moved.png': RED })
  for (const [answer, cause, options] of answers) {
    scene.server.files.set(`${BOXES}${CAVE}.png`, answer)
    assert.match((await scene.run(options)).join(), cause)
    assert.deepEqual(scene.written(), [], String(cause))
  }
  assert.deepEqual(other.requests, [])
  scene.server.files.set(`${BOXES}${CAVE}.png`, redirect('/moved.png'))
  assert.deepEqual(await scene.run(), ['fetched'])
})

test('a PNG that is cut anywhere, or has any byte changed, is refused', async () => {
  assert.equal(await pngProblem(RED), undefined)
  for (let at = 0; at < RED.length; at++) {
    assert.notEqual(await pngProblem(RED.subarray(0, at)), undefined)
    const changed = Buffer.from(RED)
    changed.writeUInt8(RED.readUInt8(at) ^ 1, at)
    assert.notEqual(await pngProblem(changed), undefined)
  }
})

test('a PNG with an invented bit depth is refused before it is inflated', async () => {
  const chunk = (type: string, data: Buffer) => {
    const [frame, body] = [Buffer.alloc(8), Buffer.concat([Buffer.from(type), data])]
    frame.writeUInt32BE(data.length)
    frame.writeUInt32BE(crc32(body), 4)
    return Buffer.concat([frame.subarray(0, 4), body, frame.subarray(4)])
  }
  const onePixel = (depth: number) =>
    Buffer.concat([
      RED.subarray(0, 8),
      chunk('IHDR', Buffer.from([0, 0, 0, 1, 0, 0, 0, 1, depth, 0, 0, 0, 0])),
      chunk('IDAT', deflateSync(Buffer.alloc(1 + depth / 8))),
      chunk('IEND', Buffer.alloc(0)),
    ])
  assert.equal(await pngProblem(onePixel(16)), undefined)
  assert.match((await pngProblem(onePixel(248))) ?? '', /damaged/)
})

test('another edition replaces a bad image, but nothing replaces a box that may come later', async () => {
  await using scene = await openScene([`gb/${CAVE}.gb`, 'gb/Tower (USA).gb'], {
    [`${BOXES}${CAVE}.png`]: Buffer.from('Moon Cave (Europe).png'),
    [`${BOXES}Moon Cave (Europe).png`]: RED,
    [`${BOXES}Tower (USA).png`]: status(500),
    [`${GB}/Named_Snaps/Tower (USA).png`]: BLUE,
  })
  assert.deepEqual(await scene.run(), ['fetched', 'the server refused (HTTP 500)'])
})

test('it leaves a server alone that keeps failing or is busy, but goes on past bad images', async () => {
  const names = Array.from({ length: 12 }, (_, at) => `Tower ${at + 10} (USA)`)
  await using scene = await openScene(
    names.map((name) => `gb/${name}.gb`),
    {},
  )
  const runWith = async (answer: ThumbnailAnswer): Promise<[number, string | undefined]> => {
    for (const name of names) scene.server.files.set(`${BOXES}${name}.png`, answer)
    scene.server.requests.length = 0
    const last = (await scene.run()).at(-1)
    return [scene.server.requests.filter((path) => path.endsWith('.png')).length, last]
  }
  assert.deepEqual(await runWith(status(500)), [10, 'ended: SERVER refused (HTTP 500)'])
  assert.deepEqual(await runWith(status(429)), [3, 'ended: SERVER is busy (HTTP 429)'])
  assert.deepEqual(await runWith(status(503, { 'retry-after': 3600 })), [1, 'ended: SERVER is busy (HTTP 503)'])
  assert.deepEqual(await runWith(Buffer.from('text')), [12, 'the server sent no PNG image'])
  scene.server.files.set(BOXES, status(500))
  assert.deepEqual(await runWith(RED), [0, 'ended: SERVER refused (HTTP 500)'])
})

test('a mirror without listings serves exact names, at the given rate', async () => {
  await using scene = await openScene([`gb/${CAVE}.gb`, 'gb/Moon Cave (Japan).gb'], {
    [BOXES]: status(403),
    [`${BOXES}${CAVE}.png`]: RED,
  })
  const startMs = performance.now()
  assert.deepEqual(await scene.run({ intervalMs: 50 }), ['not found', 'fetched'])
  assert.ok(performance.now() - startMs >= (scene.server.requests.length - 1) * 48)
})

test('stopping ends a download at once, and a later run removes what a killed one has left', async () => {
  const aborter = new AbortController()
  await using scene = await openScene([`gb/${CAVE}.gb`], {
    [`${BOXES}${CAVE}.png`]: (response) => response.write(RED.subarray(0, 40), () => aborter.abort(new Error('stop'))),
  })
  assert.deepEqual([await scene.run({ signal: aborter.signal }), scene.written()], [['ended: stop'], []])
  utimesSync(scene.put(`thumbnails/${BOXES}.nestri-0123.part`), 0, 0)
  scene.server.files.set(`${BOXES}${CAVE}.png`, RED)
  await scene.run()
  assert.deepEqual(scene.written(), [`thumbnails/${BOXES}${CAVE}.png`])
})

test('no link in a listing leads a request out of its folder, or names a file', async () => {
  const part = fc.constantFrom('../', '..%2F', '%2e%2e/', '/', '\\', '%5C', '%00', '%', '&amp;', '?', '#', ' [b]', CAVE)
  const link = fc.tuple(fc.array(part, { maxLength: 3 }), fc.array(part, { maxLength: 2 }))
  await fc.assert(
    fc.property(fc.array(link, { maxLength: 6 }), async (links) => {
      const html = links.map(([before, after]) => `<a href="${before.join('')}${CAVE}${after.join('')}.png">`).join('')
      await using scene = await openScene([`gb/${CAVE}.gb`], {
        [BOXES]: Buffer.from(html),
        [`${BOXES}${CAVE}.png`]: RED,
      })
      assert.match((await scene.run()).join(), /^(fetched|not found)$/)
      for (const path of scene.server.requests) assert.match(path, /^Nintendo - Game Boy\/Named_\w+\/[^/\\]*$/)
      for (const path of scene.written()) assert.equal(path, `thumbnails/${BOXES}${CAVE}.png`)
    }),
    { seed: 5, numRuns: 15 },
  )
})

test('a system that a playlist names cannot lead out of the folder', async () => {
  await using scene = await openScene([`gb/${CAVE}.gb`], {})
  const { roms, thumbnails } = await readCollection(scene.root)
  for (const database of ['..', '../x', 'a/../..', '']) {
    for (const rom of roms) rom.emulator = { ...rom.emulator, system: { ...rom.emulator.system, database } }
    const options = { server: scene.server.url, folder: thumbnails, signal: new AbortController().signal }
    for await (const { isFetched } of fetchCovers(roms, options)) assert.equal(isFetched, false)
  }
  assert.deepEqual(scene.server.requests, [])
})
