// SPDX-License-Identifier: Apache-2.0
// A temporary folder with the test drivers, their settings and the record of their calls.

import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildDrivers } from './build.ts'
import { type CardName, writeCards } from './cards.ts'

export interface DriverSettings {
  /** `init`: the driver does not load. The others hit every frame. */
  fault?: 'init' | 'error' | 'hang' | 'crash'
  /** NVENC sessions that one process may open. */
  sessions?: number
  /** As NVIDIA's drivers from 590 on. */
  refusesOldPresets?: boolean
  /** VA-API only scales, as Fedora's Mesa. */
  lacksCodecs?: boolean
  /** VA-API has only a constant quantizer, as Intel's chips without the HuC firmware. */
  lacksRateControl?: boolean
}

interface Size {
  widthPx: number
  heightPx: number
}

/** What an element asked of a driver. Only VA-API has the optional fields. */
export type DriverCall =
  | { call: 'open'; session: number; lowLatency?: 0 | 1 }
  | ({
      call: 'configure'
      session: number
      bitrateKbps: number
      bufferKbit: number
      bFrames: number
      referenceFrames?: number
      qualityLevel?: number
    } & Size)
  | { call: 'idr'; session: number; bytes: number }
  | { call: 'frame'; session: number; bytes: number }
  | ({ call: 'scale' } & Size)
  | { call: 'close'; session: number }

export interface TestGpu extends Disposable {
  /** `lib` has the drivers, and `root` the cards' files in /dev and /sys. */
  folder: string
  /** Variables with which a program encodes on the drivers. It sees no card. */
  env: Record<string, string>
  /** The start of a command line whose program also sees the cards, in a sandbox too. Needs root. */
  withCards: [string, ...string[]]
  /** Replaces the settings, also for drivers that are in use. */
  set: (settings: DriverSettings) => void
  /** Clears the settings and the recorded calls. */
  reset: () => void
  /** The calls of one kind so far. */
  calls: <Call extends DriverCall['call']>(call: Call) => Extract<DriverCall, { call: Call }>[]
}

/** A folder that every Debian has, that no room needs, and that the sandbox shows. */
const MOUNTED_AT = '/usr/src'

/** Builds the drivers if needed, and sets them up for these cards. */
export async function openTestGpu(cards: readonly CardName[], settings: DriverSettings = {}): Promise<TestGpu> {
  const folder = createFolder(await buildDrivers(), cards)
  const set = (values: DriverSettings): void => {
    const lines = Object.entries(values).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(join(folder, 'settings.new'), lines.join(''))
    renameSync(join(folder, 'settings.new'), join(folder, 'settings'))
  }
  set(settings)
  const mountedEnv = { ...driverEnv(MOUNTED_AT, '/dev/dri'), LD_LIBRARY_PATH: `${MOUNTED_AT}/lib:${MOUNTED_AT}/egl` }
  const script = join(import.meta.dirname, 'with-cards.sh')
  const variables = Object.entries(mountedEnv).map(([name, value]) => `${name}=${value}`)
  return {
    folder,
    env: driverEnv(folder, join(folder, 'root/dev/dri')),
    withCards: ['unshare', '--mount', 'sh', script, folder, MOUNTED_AT, 'env', ...variables],
    set,
    reset: () => {
      set({})
      writeFileSync(join(folder, 'calls.jsonl'), '')
    },
    calls: <Call extends DriverCall['call']>(call: Call) =>
      readFileSync(join(folder, 'calls.jsonl'), 'utf8')
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line) as DriverCall)
        .filter((one): one is Extract<DriverCall, { call: Call }> => one.call === call),
    [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }),
  }
}

function createFolder(build: string, cards: readonly CardName[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'nestri-gpu-'))
  const drivers = cards.map((card) => (card.startsWith('nvidia') ? 'nvidia' : 'va'))
  const copy = (from: string, to: string): void => cpSync(join(build, from), join(folder, to), { recursive: true })
  for (const part of new Set(['codecs', ...drivers])) copy(part, 'lib')
  copy('egl', 'egl')
  writeCards(join(folder, 'root'), cards)
  for (const name of ['mount', 'cache']) mkdirSync(join(folder, name))
  writeFileSync(join(folder, 'calls.jsonl'), '')
  // Rooms also run as other users.
  chmodSync(folder, 0o755)
  chmodSync(join(folder, 'cache'), 0o1777)
  chmodSync(join(folder, 'calls.jsonl'), 0o666)
  return folder
}

function driverEnv(folder: string, nodes: string): Record<string, string> {
  return {
    LD_LIBRARY_PATH: join(folder, 'lib'),
    // With the user's registry, GStreamer would remember these encoders after the test.
    GST_REGISTRY_1_0: join(folder, 'cache/registry.bin'),
    LIBVA_DRIVERS_PATH: join(folder, 'lib'),
    LIBVA_DRIVER_NAME: 'test',
    LIBVA_TEST_FOLDER: folder,
    LIBVA_TEST_NODES: join(nodes, 'renderD*'),
  }
}
