// SPDX-License-Identifier: Apache-2.0
// What a push leaves out, and what it says about that.

import assert from 'node:assert/strict'
import { generateKeyPairSync } from 'node:crypto'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { writeFiles } from '@nestri/collections/pc-files'
import { assertUnchanged, listBuild } from './build-folder.ts'
import { describeLeftOut, type Patterns } from './left-out.ts'

const { signal } = new AbortController()
const KEY = String(generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }))
const CERTIFICATE = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n'
const SOURCES = 'Game_BackUpThisFolder_ButDontShipItWithYourGame'
const NEEDED = {
  '.itch.toml': '',
  'Game_Data/Game.sym': '',
  'cacert.pem': CERTIFICATE,
  'chitin.key': 'KEY V1',
  'docs/.hidden/notes.txt': '',
  'docs/manual.txt': '',
  'fire.pfx': '[HEADER]',
  'main.js': `const isKey = (text) => text.startsWith('${KEY.split('\n')[0]}')`,
}
const UNWANTED = {
  '.env': '',
  '.svn/entries': '',
  'Game_BurstDebugInformation_DoNotShip/a.txt': '',
  [`${SOURCES}/il2cppOutput/Assembly-CSharp.cpp`]: '',
  [`${SOURCES}/GameAssembly.pdb`]: '',
  'Game_Data/Game.pdb': '',
  'Game_Data/Game.debug': '',
  'Game_Data/.env.production': '',
  'Game_Data/deploy': KEY,
  'Game_Data/notes.txt': `\uFEFF${KEY}`,
  'Game_Data/server.crt': `subject=server\n${CERTIFICATE}${KEY}`,
  'Game_Data/server.pem': `subject=server\n${CERTIFICATE}${KEY}`,
  'Game_Data/account.json': JSON.stringify({ type: 'service_account', private_key: KEY }, undefined, 2),
  'Game_Data/sign.pfx': Buffer.from([0x30, 0x82, 1, 0]),
}

const folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-push-'))
after(() => folder.remove())
writeFiles(folder.path, { ...NEEDED, ...UNWANTED })

/** The paths that the patterns add to the usual ones, and with a minus those that they remove. */
async function effectOf(patterns: Patterns): Promise<string[]> {
  const paths = (await listBuild(folder.path, signal, patterns)).entries.map(({ path }) => path)
  const removed = Object.keys(NEEDED).filter((path) => !paths.includes(path))
  return [...paths.filter((path) => !(path in NEEDED)), ...removed.map((path) => `-${path}`)]
}

test('debug files, version control and secrets are left out and named, and files that only look so stay', async () => {
  assert.deepEqual(await effectOf({}), [])
  const lines = describeLeftOut((await listBuild(folder.path, signal)).leftOut).join('\n')
  for (const path of Object.keys(UNWANTED))
    assert.ok(lines.includes(path.startsWith('Game_Data') ? path : path.replace(/\/.*/, '')), path)
  assert.match(lines, /add --include/)
})

test('--include brings files back, and --exclude wins over it', async () => {
  const cases: [Patterns, string[]][] = [
    [{ include: ['*.pdb', 'deploy'] }, ['Game_Data/Game.pdb', 'Game_Data/deploy']],
    [{ include: ['.env*'], exclude: ['*.production'] }, ['.env']],
    [{ include: ['./.env'] }, ['.env']],
    [{ include: [`${SOURCES}/*.pdb`] }, [`${SOURCES}/GameAssembly.pdb`]],
    [{ include: ['*_BackUp*/'], exclude: ['il2cppOutput'] }, [`${SOURCES}/GameAssembly.pdb`]],
    [{ exclude: ['docs'], include: ['docs/manual.txt'] }, ['-docs/.hidden/notes.txt', '-docs/manual.txt']],
    [
      { exclude: ['**/notes.txt', '*.{toml,js}'] },
      ['docs/.hidden', '-.itch.toml', '-docs/.hidden/notes.txt', '-main.js'],
    ],
  ]
  for (const [patterns, effect] of cases) assert.deepEqual(await effectOf(patterns), effect, JSON.stringify(patterns))
  const { unmatched } = await listBuild(folder.path, signal, { exclude: ['*.js', 'dcos'] })
  assert.deepEqual(unmatched, ['--exclude dcos matches nothing.'])
})

test('a change to what is left out does not stop a push', async () => {
  const listing = await listBuild(folder.path, signal, { exclude: ['*.log'] })
  writeFiles(folder.path, { '.svn/lock': '', 'push.log': '' })
  await assertUnchanged(listing, signal)
  fs.rmSync(join(folder.path, 'push.log'))
})

test('thousands of files take one line, which hides no other kind', () => {
  const symbols = Array.from({ length: 5_000 }, (_, at) => `${at}.pdb`).concat('z.dbg')
  const leftOut = [...symbols.map((path) => ({ path, reason: 'debug symbols' })), { path: '.env', reason: 'secret' }]
  assert.deepEqual(describeLeftOut(leftOut).slice(0, -1), [
    'Left out as debug symbols: 0.pdb, z.dbg, 1.pdb, 2.pdb, 3.pdb and 4996 more',
    'Left out as secret: .env',
  ])
})
