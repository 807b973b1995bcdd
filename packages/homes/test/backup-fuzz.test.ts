// SPDX-License-Identifier: Apache-2.0
// Fuzzes the reader of backups with mutated archives. It must refuse an archive with a reason, or find the members that
// GNU tar finds. It runs ten minutes in verify:long; FUZZ_SECONDS=N sets another time, and SEED=N other mutations.

import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import {
  clusterHeader,
  countHeader,
  END_OF_ARCHIVE,
  fileMember,
  globalHeader,
  inspectBackup,
} from '../src/backup/index.ts'

const SECONDS = Number(process.env['FUZZ_SECONDS'] ?? (process.env['NESTRI_TEST_LONG'] ? 600 : 0))
const SEED = Number(process.env['SEED'] ?? 1)
const RUNS_PER_ROUND = 150
const BLOCK = 512
const REASONS =
  /^(it is damaged or incomplete|it is not a \.tar\.gz|nestri backup has not|a newer release|its .*(leads out|is damaged))/s
const WORDS = [
  '0',
  '1',
  '5',
  '7',
  '9',
  '/',
  '..',
  '\0',
  '\n',
  ' ',
  '=',
  '-1',
  'x',
  'g',
  'L',
  'S',
  'V',
  '\x80',
  '\xff',
  '77777777777',
  '00000001000',
  '13 size=1024\n',
  '12 path=a/b\n',
  '8 path=\n',
  '22 GNU.sparse.name=ab\n',
]
/** Name, byte 100, size, type, link, magic and prefix. */
const FIELD_STARTS = [0, 99, 124, 131, 134, 156, 157, 257, 345]
const HOME = String.raw`mkdir -p homes/ada; cd homes/ada; long=$(printf %087d 0); mkdir $long
  head -c 1500 /dev/zero >$long/zeros; echo 1 >save; ln $long/zeros hard; ln -s $long/$long soft; mkfifo pipe
  truncate -s 1M $long/sparse; echo 2 >>$long/sparse; echo 3 >"$(printf 'a\n\351')"; tar -cb1 -f inner.tar --mtime=@1 save
  cd ../..; tar -cb1 -f - --format=posix --sparse --sort=name --mtime=@1 --pax-option=delete=atime,delete=ctime "$@" homes/ada/.`

const mutation = fc.record({
  kind: fc.constantFrom('word', 'word', 'word', 'flip', 'zero', 'drop', 'copy', 'truncate'),
  block: fc.noBias(fc.nat(999)),
  offset: fc.oneof(fc.constantFrom(...FIELD_STARTS), fc.nat(120), fc.nat(BLOCK - 1)),
  word: fc.constantFrom(...WORDS),
  choice: fc.noBias(fc.nat(999)),
})
type Mutation = typeof mutation extends fc.Arbitrary<infer T> ? T : never

/** A machine's backup without counts, and a cluster's with and without them. */
function corpus(): Buffer[] {
  const pack = (...options: string[]) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-fuzz-'))
    return execFileSync('sh', ['-ec', HOME, 'sh', ...options], { cwd: folder.path })
  }
  const cluster = (...headers: Buffer[]) =>
    Buffer.concat([
      ...headers,
      pack().subarray(0, -END_OF_ARCHIVE.length),
      fileMember('backup.json', '{"unread":[]}'),
      END_OF_ARCHIVE,
    ])
  return [
    pack('--label=nestri backup format 1'),
    cluster(
      clusterHeader(),
      countHeader('homes/ada', { members: 10, bytes: BigInt(1_500 + 2 + (1024 ** 2 + 2) + 2 + 4 * BLOCK) }),
    ),
    cluster(globalHeader({ 'GNU.volume.label': 'nestri cluster backup format 1' })),
  ]
}

function mutate(tar: Buffer, { kind, block, offset, word, choice }: Mutation): Buffer {
  const startOf = (number: number) => (number % Math.max(1, Math.floor(tar.length / BLOCK))) * BLOCK
  const start = startOf(block)
  const [before, after] = [tar.subarray(0, start), tar.subarray(start + BLOCK)]
  if (kind === 'truncate') return tar.subarray(0, start + offset)
  if (kind === 'drop') return Buffer.concat([before, after])
  if (kind === 'copy')
    return Buffer.concat([
      before,
      tar.subarray(startOf(choice)).subarray(0, (1 + (choice % 3)) * BLOCK),
      tar.subarray(start),
    ])
  const changed = Buffer.alloc(BLOCK)
  if (kind !== 'zero') tar.copy(changed, 0, start)
  const isHeader = changed.includes('ustar')
  if (kind === 'word') changed.write(word, offset, 'latin1')
  if (kind === 'flip') changed[offset] = changed.readUInt8(offset) ^ (1 << (choice % 8))
  // Otherwise nearly every mutation would end at the header's checksum.
  if (isHeader && choice % 10 > 0) {
    const sum = changed.fill(' ', 148, 156).reduce((total, byte) => total + byte, 0)
    changed.write(`${sum.toString(8).padStart(6, '0')}\0`, 148)
  }
  return Buffer.concat([before, changed, after])
}

/** The members' paths, or undefined for a refusal. */
async function ourPaths(tar: Buffer, chunkBytes: number): Promise<string[] | undefined> {
  const through = async function* (chunks: AsyncIterable<Buffer>) {
    for await (const chunk of chunks)
      for (let at = 0; at < chunk.length; at += chunkBytes) yield chunk.subarray(at, at + chunkBytes)
  }
  const paths: string[] = []
  try {
    const input = Readable.from([gzipSync(tar, { level: 0 })])
    const { cut } = await inspectBackup(input, { through, visit: ({ path }) => void paths.push(path) })
    // GNU tar does not know where 0.2.0 has cut a volume short.
    return cut.size > 0 ? undefined : paths
  } catch (error) {
    assert.match((error as Error).message, REASONS)
    return undefined
  }
}

/** Undefined if GNU tar reports an error, which fails a restore too. */
function gnuPaths(tar: Buffer): string[] | undefined {
  // tar would list a pax label like a member.
  const input = Buffer.from(tar.toString('latin1').replaceAll('GNU.volume.label=', 'comment=no label '), 'latin1')
  const args = ['--list', '--file=-', '--ignore-zeros', '--absolute-names']
  const { status, stdout } = spawnSync('tar', args, { input, env: { PATH: '/usr/bin:/bin', LC_ALL: 'C' } })
  if (status !== 0) return undefined
  const unescape = (_: string, code: string) =>
    code.length > 1
      ? String.fromCodePoint(Number.parseInt(code, 8))
      : ('\x07\b\f\n\r\t\v'['abfnrtv'.indexOf(code)] ?? code)
  return stdout
    .toString('latin1')
    .split('\n')
    .slice(0, -1)
    .map((line) => line.replaceAll(/\\([0-7]{3}|.)/g, unescape).replaceAll(/\/\.?(?=\/|$)/g, ''))
}

test('the reader refuses a mutated archive with a reason, or finds the same members as GNU tar', async (t) => {
  const archives = corpus()
  for (const archive of archives) assert.equal((await ourPaths(archive, BLOCK))?.[0], 'homes/ada')
  const outcomes = { refused: 0, compared: 0 }
  const mutations = fc.array(mutation, { minLength: 1, maxLength: 4 })
  const property = fc.property(
    fc.nat(archives.length - 1),
    mutations,
    fc.integer({ min: 50, max: 5_000 }),
    async (number, changes, chunkBytes) => {
      const tar = changes.reduce(mutate, archives[number] ?? Buffer.alloc(0))
      const ours = await ourPaths(tar, chunkBytes)
      const theirs = ours && gnuPaths(tar)
      outcomes[theirs === undefined ? 'refused' : 'compared']++
      if (theirs !== undefined) assert.deepEqual(ours, theirs)
    },
  )
  const endMs = performance.now() + SECONDS * 1_000
  for (let round = 0; round === 0 || performance.now() < endMs; round++)
    await fc.assert(property, { seed: SEED * 1_000_000 + round, numRuns: RUNS_PER_ROUND })
  t.diagnostic(JSON.stringify(outcomes))
  assert.ok(outcomes.refused > 10 && outcomes.compared > 10)
})
