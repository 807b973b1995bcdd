// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempDisposable, readFile, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { editLinks, newLink } from './link-file.ts'
import { formatLine, readLine, saveLine } from './relay-line.ts'

test('links that are added at the same time are all kept, privately, and a damaged file is never reset', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/nestri-links-`)
  const add = async (name: string) =>
    await editLinks(folder.path, 'kart', (room) => ({ ...room, links: [...room.links, newLink(name, 'player')] }))
  await Promise.all(['ada', 'bob'].map(add))
  const { links } = await editLinks(folder.path, 'kart')
  assert.deepEqual(links.map(({ name }) => name).sort(), ['ada', 'bob', 'host', 'play', 'watch'])
  const file = `${folder.path}/links/kart.json`
  assert.equal((await stat(file)).mode & 0o777, 0o600)
  await writeFile(file, '{')
  await assert.rejects(add('eve'), { code: 'ERR_LINK_FILE' })
  assert.equal(await readFile(file, 'utf8'), '{')
})

test("a relay's line is read as people paste it, and kept", async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/nestri-line-`)
  const line = { origin: 'https://relay.example.org:8443', home: 'ada', key: 'k'.repeat(43) }
  assert.deepEqual(await readLine(` nestri start --relay '${formatLine(line)}'\r\n`, folder.path), line)
  await assert.rejects(
    readLine('https://relay.example.org/#home=ada', folder.path),
    /not complete. Put all of it in quotes/,
  )
  await assert.rejects(readLine('', folder.path), /needs the relay key/)
  await saveLine(line, folder.path)
  assert.deepEqual(await readLine('', folder.path), line)
})
