// SPDX-License-Identifier: Apache-2.0
// `npm run bench:backup`: the time and memory of a backup. For a cluster, folders stand for the volumes and a local
// shell for their pods. The API server is left out.

import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { appendFileSync, mkdirSync, mkdtempDisposableSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { baseEnv, ROOT } from '@nestri/e2e'
import { readOptions, wants } from './options.ts'
import { valueRow } from './report.ts'
import type { Row } from './report.ts'
import { progress, runBench } from './support/run-bench.ts'

const MAX_MEMORY_MIB = 300
const HOMES = ['ada', 'bob']
const MIB = 1024 ** 2
/** Unlike VmHWM, `maxRSS` would start at the size of the bench, from which the process is forked. */
const PRINT_PEAK = `data:text/javascript,import { readFileSync } from 'node:fs';
  process.on('exit', () => console.log(readFileSync('/proc/self/status', 'utf8').split('VmHWM:')[1]))`
/** As `nestri` starts it. */
const SMALL_HEAP = '--max-semi-space-size=1'
/** Node's arguments before the backup's file. They run in a data home. */
const COMMANDS = {
  machine: [SMALL_HEAP, join(ROOT, 'cli/src/machine/backup-main.ts')],
  cluster: [SMALL_HEAP, join(ROOT, 'cli/test/backup/volumes.ts'), 'nestri/homes'],
}

const options = readOptions(
  'backup',
  Object.keys(COMMANDS),
  { starts: 3, seconds: 1, warmUpSeconds: 0 },
  process.argv.slice(2),
)
const share = options.quick ? 0.05 : 1

/** Many files cost the most for each byte, and large ones test the memory. */
const FILLERS = {
  small: (home: string): void => {
    for (let folder = 0; folder < 400 * share; folder++) {
      const path = join(home, `.local/share/game-${folder}`)
      mkdirSync(path, { recursive: true })
      for (let file = 0; file < 25; file++) writeFileSync(join(path, `slot-${file}.sav`), halfRandom(4_096))
    }
  },
  large: (home: string): void => {
    mkdirSync(home, { recursive: true })
    for (let mib = 0; mib < 200 * share; mib++) appendFileSync(join(home, 'world'), halfRandom(MIB))
  },
}

function halfRandom(bytes: number): Buffer {
  return Buffer.concat([randomBytes(bytes / 2), Buffer.alloc(bytes / 2, 'level 9\n')])
}

function backUp(command: readonly string[], data: string, file: string): { seconds: number; peakMiB: number } {
  const args = ['--conditions=source', '--import', PRINT_PEAK, ...command, file]
  const startMs = performance.now()
  const env = { ...baseEnv(), XDG_DATA_HOME: data }
  const peakKiB = Number.parseInt(String(execFileSync(process.execPath, args, { cwd: data, env, stdio: 'pipe' })), 10)
  return { seconds: (performance.now() - startMs) / 1_000, peakMiB: peakKiB / 1024 }
}

/** A `first` backup has no earlier file to list, and a `nightly` one has. */
function measure(name: string, command: readonly string[], data: string): Row[] {
  const file = join(data, 'backup.tar.gz')
  return ['first', 'nightly'].flatMap((kind) => {
    progress(`${name} ${kind}`)
    const runs = Array.from({ length: options.starts }, () => {
      if (kind === 'first') rmSync(file, { force: true })
      execFileSync('sync', ['--file-system', data])
      return backUp(command, data, file)
    })
    const seconds = runs.map((run) => run.seconds)
    const memoryShares = runs.map(({ peakMiB }) => peakMiB / MAX_MEMORY_MIB)
    return [
      valueRow({ name: `time ${name} ${kind}`, unit: 's' }, seconds),
      valueRow({ name: `memory ${name} ${kind}`, unit: 'x', target: { value: 1 } }, memoryShares),
    ]
  })
}

await runBench('backup', options, async () => {
  return Object.entries(FILLERS).flatMap(([size, fill]) => {
    using data = mkdtempDisposableSync(join(tmpdir(), 'nestri-bench-'))
    for (const home of HOMES) fill(join(data.path, 'nestri/homes', home))
    return Object.entries(COMMANDS)
      .filter(([place]) => wants(options, place))
      .flatMap(([place, command]) => measure(`${place} ${size}`, command, data.path))
  })
})
