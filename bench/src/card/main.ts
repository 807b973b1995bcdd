// SPDX-License-Identifier: Apache-2.0
// `npm run bench:card`: what rooms get from this machine's card. It needs no root, and also runs without a card.

import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readOptions, wants } from '../options.ts'
import { type Row, valueRow } from '../report.ts'
import { progress, runBench } from '../support/run-bench.ts'
import { type CardRooms, type Figures, graphicsOf, openRooms, playRooms } from './rooms.ts'

interface Case extends Omit<CardRooms, 'dataFolder'> {
  part: string
  name: string
  /** Whether the card has no stored verdict. */
  isFirst?: boolean
}

const CASES: readonly Case[] = [
  { part: 'limiter', name: 'vsync', heightPx: 1080, game: 'vsync 0' },
  { part: 'limiter', name: 'self-paced', heightPx: 1080, game: 'free 60' },
  { part: 'limiter', name: 'no vsync', heightPx: 1080, game: 'free 0' },
  { part: 'direct', name: 'direct', heightPx: 1080, game: 'vsync 0' },
  { part: 'direct', name: 'through Xvfb', heightPx: 1080, game: 'vsync 0', isIndirect: true },
  { part: 'parts', name: 'whole', heightPx: 1080, game: 'whole 59' },
  { part: 'parts', name: 'strips', heightPx: 1080, game: '1x3 59' },
  { part: 'sizes', name: '720p', heightPx: 720, game: 'vsync 0' },
  { part: 'sizes', name: '2160p', heightPx: 2160, game: 'vsync 0' },
  { part: 'sizes', name: '2160p through Xvfb', heightPx: 2160, game: 'vsync 0', isIndirect: true },
  { part: 'many', name: '4 at 1080p', heightPx: 1080, game: 'vsync 0', count: 4 },
  { part: 'many', name: '8 at 720p', heightPx: 720, game: 'vsync 0', count: 8 },
  { part: 'starts', name: 'first', heightPx: 720, game: 'vsync 0', isFirst: true },
  { part: 'starts', name: 'first 4', heightPx: 720, game: 'vsync 0', isFirst: true, count: 4 },
  { part: 'starts', name: 'later', heightPx: 720, game: 'vsync 0' },
  { part: 'starts', name: 'without gpu', heightPx: 720, game: 'vsync 0', args: ['--without-gpu'] },
]
const PARTS = [...new Set(CASES.map(({ part }) => part))]

const options = readOptions('card', PARTS, { starts: 3, seconds: 6, warmUpSeconds: 3 }, process.argv.slice(2))

async function measure(one: Case, folder: string): Promise<Figures> {
  await using stack = new AsyncDisposableStack()
  const dataFolder = one.isFirst ? stack.use(await mkdtempDisposable(join(folder, 'first-'))).path : folder
  const beganMs = performance.now()
  const rooms = await openRooms(stack, { ...one, dataFolder })
  return one.part === 'starts' ? { 'start s': (performance.now() - beganMs) / 1_000 } : await playRooms(rooms, options)
}

function rowsOf({ name }: Case, starts: readonly Figures[]): Row[] {
  return Object.keys(starts[0] ?? {}).map((key) => {
    const [figure, unit = ''] = key.split(' ')
    const values = starts.flatMap((figures) => figures[key as keyof Figures] ?? [])
    return valueRow({ name: `${figure} ${name}`, unit }, values)
  })
}

await runBench('card', options, async (save) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'nestri-card-'))
  {
    // This room stores the card's verdict.
    await using stack = new AsyncDisposableStack()
    for (const room of await openRooms(stack, { heightPx: 720, game: 'vsync 0', dataFolder: folder.path }))
      progress(graphicsOf(room))
  }
  const results = new Map(CASES.filter(({ part }) => wants(options, part)).map((one) => [one, [] as Figures[]]))
  const rows = (): Row[] => [...results].flatMap(([one, starts]) => rowsOf(one, starts))
  for (let start = 1; start <= options.starts; start++) {
    for (const [one, starts] of results) {
      const figures = await measure(one, folder.path)
      const texts = Object.entries(figures).map(([key, value]) => key.replace(' ', ` ${value.toFixed(1)} `))
      progress(`start ${start}, ${one.name}: ${texts.join(', ')}`)
      starts.push(figures)
      await save(rows())
    }
  }
  return rows()
})
