// SPDX-License-Identifier: Apache-2.0
// Pushes a build that the registry already has, in turns with release 0.4.0.

import { copyFileSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { putFile, ROOT, setUpRelease, startRegistry } from '@nestri/e2e'
import type { BenchOptions } from '../options.ts'
import { type Row, valueRow } from '../report.ts'
import { progress } from '../support/run-bench.ts'
import { timeNestri } from './command.ts'

const RELEASE = '20d68069'
const FILES_PER_FOLDER = 200
const BUILDS = [
  { name: '100 files', files: 100, bytes: 100_000 },
  { name: '1 GiB', files: 32, bytes: 2 ** 25 },
  { name: '200000 files', files: 200_000, bytes: 500, target: { value: 0.25 } },
]

function writeBuild(folder: string, { files, bytes }: { files: number; bytes: number }): void {
  for (let at = 0; at < files; at++) {
    const inner = join(folder, `data/${Math.floor(at / FILES_PER_FOLDER)}`)
    if (at % FILES_PER_FOLDER === 0) mkdirSync(inner, { recursive: true })
    writeFileSync(join(inner, `${at}.bin`), Buffer.alloc(bytes, `${at} `))
  }
  copyFileSync('/usr/bin/true', join(folder, 'racer.x86_64'))
}

export async function measurePushes({ starts, quick }: BenchOptions): Promise<Row[]> {
  const [, [releaseRoot]] = setUpRelease(RELEASE, 'node').command('', [ROOT])
  await using stack = new AsyncDisposableStack()
  const { path: HOME } = stack.use(mkdtempDisposableSync(join(tmpdir(), 'nestri-bench-')))
  const registry = stack.adopt(await startRegistry(join(HOME, 'registry')), async ({ stop }) => await stop())
  await putFile(HOME, '.docker/config.json', JSON.stringify(registry.credentials))
  const rows: Row[] = []
  for (const { name, target, ...size } of BUILDS.slice(0, quick ? 1 : undefined)) {
    writeBuild(join(HOME, name), size)
    const run = { words: ['push', name, `${registry.host}/studio/racer:1`], env: { HOME }, says: /Uploaded 0 of/ }
    await timeNestri({ ...run, says: /kind: NestriGame/ })
    const [ours, released]: [number[], number[]] = [[], []]
    for (let pair = 0; pair < starts; pair++) {
      // The release uploads no layer either, which shows that both write the same bytes.
      if (pair % 2 === 1) released.push(await timeNestri(run, releaseRoot))
      ours.push(await timeNestri(run))
      if (pair % 2 === 0) released.push(await timeNestri(run, releaseRoot))
      progress(`push ${name}: ${ours.at(-1)?.toFixed()} ms against ${released.at(-1)?.toFixed()} ms`)
    }
    const ratios = ours.map((ms, pair) => ms / (released[pair] ?? Number.NaN))
    rows.push(
      valueRow({ name: `push ${name}`, unit: 'ms' }, ours),
      valueRow({ name: `ratio push ${name} ours/${RELEASE}`, unit: 'x', ...(target && { target }) }, ratios),
    )
  }
  return rows
}
