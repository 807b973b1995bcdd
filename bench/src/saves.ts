// SPDX-License-Identifier: Apache-2.0
// `npm run bench:saves`: what the copy of a home with 10,000 files adds to Play. Each copy runs in a new process, as in a
// runner's pod, and the time includes loading the code.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { randomBytes, randomUUID } from 'node:crypto'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { checkUpload } from '@nestri/homes'
import type { HomePlaces } from '@nestri/homes'
import { readOptions } from './options.ts'
import { valueRow } from './report.ts'
import { runBench } from './support/run-bench.ts'

const [FOLDERS, FILES_PER_FOLDER, FILE_BYTES] = [500, 20, 4_096]
const ZIP = `import sys, zipfile
with zipfile.ZipFile(sys.argv[1], 'w') as new:
  for at in range(60000): new.writestr(f'home/game/{at}', '')`
const COPY = `import '@nestri/protocol'
import '@nestri/runtime'
const startMs = performance.now()
const { copyHome, recoverHome } = await import('@nestri/homes')
const [places, { signal }] = [JSON.parse(process.argv[1]), new AbortController()]
await recoverHome(places, signal)
const warning = await copyHome(places, { game: 'bench', room: process.argv[2] }, signal)
if (warning) throw new Error(warning)
process.stdout.write(String(performance.now() - startMs))`

function copyMs(places: HomePlaces): number {
  const args = ['--conditions=source', '--input-type=module', '--eval', COPY, JSON.stringify(places), randomUUID()]
  return Number(execFileSync(process.execPath, args, { cwd: import.meta.dirname }))
}

function fill(home: string, number: number): void {
  const folder = join(home, `.local/share/game-${number}`)
  mkdirSync(folder, { recursive: true })
  for (let file = 0; file < FILES_PER_FOLDER; file++)
    writeFileSync(join(folder, `slot-${file}.sav`), randomBytes(FILE_BYTES))
}

const options = readOptions('saves', [], { starts: 7, seconds: 1, warmUpSeconds: 0 }, process.argv.slice(2))

await runBench('saves', options, async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'nestri-bench-'))
  const home = join(root.path, 'home')
  for (let folder = 0; folder < FOLDERS; folder++) fill(home, folder)
  const rows = ['first', 'changed', 'unchanged'].map((name) => {
    const times = Array.from({ length: options.starts }, (_, start) => {
      if (name === 'changed') fill(home, 0)
      execFileSync('sync', ['--file-system', home])
      return copyMs({ home, copies: join(root.path, `copies-${name === 'first' ? start : 0}`) })
    })
    return valueRow({ name, unit: 'ms' }, times)
  })
  const zip = join(root.path, 'large.zip')
  execFileSync('python3', ['-c', ZIP, zip])
  const startMs = performance.now()
  await assert.rejects(checkUpload({ kind: 'upload', titles: [] }, zip), /more than 50000 files/)
  return [...rows, valueRow({ name: 'refusal', unit: 'ms' }, [performance.now() - startMs])]
})
