// SPDX-License-Identifier: Apache-2.0
// A temporary folder with the test drivers, their settings and the record of their calls.

import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildDrivers } from './build.ts'
import { type CardName, rendererOf, writeCards } from './cards.ts'

export interface DriverSettings {
  /** `init`: the driver does not load. The others hit every frame. */
  fault?: 'init' | 'error' | 'hang' | 'crash'
  /**
   * Hits only frames that are imported from the GPU. `error` refuses new imports. `second-session` crashes when a second
   * element of one process imports.
   */
  importFault?: 'black' | 'scrambled' | 'frozen' | 'error' | 'hang' | 'crash' | 'second-session'
  /**
   * A wrong picture without an error. `black` and `stripes` hit every frame, `padding` gives stripes at heights that are no
   * multiple of 16, `h265` gives them in that codec, and `scaler` makes VA-API's scaler paint black.
   */
  pictureFault?: 'black' | 'stripes' | 'padding' | 'h265' | 'scaler'
  /** The encoder pads its frames to multiples of these and writes that size into the stream, as AV1 on RX 7000. */
  widthAlignmentPx?: number
  heightAlignmentPx?: number
  /** The smallest width that the encoder offers. H.265 on RX 9000 has 384. */
  minWidthPx?: number
  /** VA-API has no video processor, as Intel's free driver from Skylake to Comet Lake. */
  lacksScaler?: boolean
  /** NVENC sessions that one process may open. */
  sessions?: number
  /** CUDA works, and NVENC refuses every session. Always set for `nvidia-h200`. */
  lacksNvenc?: boolean
  /** With `draws`: Vulkan lists the card, and cannot show a window. Set for `nvidia-h200`. */
  refusesSwapchain?: boolean
  /**
   * With `draws`: hits `glReadPixels` from a process's second call on. `frozen` reads nothing, without an error. `slow`
   * delays only the first call, as a shader compiler does that loads from a slow disk.
   */
  readFault?: 'frozen' | 'hang' | 'crash' | 'slow'
  /** As NVIDIA's drivers from 590 on. */
  refusesOldPresets?: boolean
  /** As older cards. x265 takes seconds for a frame in the virtual machine. */
  lacksH265?: boolean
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
  /** A process has initialised CUDA, which takes a real driver about a second. */
  | { call: 'cudaInit'; pid: number }
  /** The driver read one frame straight from the GPU. */
  | { call: 'import'; pid: number; bytes: number }
  /** The client mapped, uploaded or downloaded pixels. */
  | { call: 'cpuAccess'; pid: number; bytes: number }

export interface TestGpuOptions {
  /**
   * Puts the driver of one card on the virtual GPU's render node, where it imports DMA-BUFs and OpenGL buffers. Use `env`:
   * the virtual GPU keeps its name and draws.
   */
  onRenderNode?: boolean
  /** Adds NVIDIA's drivers for GLX and Vulkan, which draw on Xvfb. */
  draws?: boolean
}

export interface TestGpu extends Disposable {
  /** `lib` has the drivers, and `root` the cards' files in /dev, /sys and /proc. */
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
const VULKAN_DRIVER = 'vulkan/nvidia_icd.json'

/** The content of the file `settings`. */
export function formatSettings(settings: DriverSettings): string {
  return Object.entries(settings)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('')
}

/** The calls of one kind in the content of `calls.jsonl`. */
export function parseCalls<Call extends DriverCall['call']>(
  text: string,
  call: Call,
): Extract<DriverCall, { call: Call }>[] {
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as DriverCall)
    .filter((one): one is Extract<DriverCall, { call: Call }> => one.call === call)
}

/** Builds the drivers if needed, and sets them up for these cards. */
export async function openTestGpu(
  cards: readonly CardName[],
  settings: DriverSettings = {},
  { onRenderNode = false, draws = false }: TestGpuOptions = {},
): Promise<TestGpu> {
  const folder = createFolder(await buildDrivers(), cards, draws)
  const traits: DriverSettings = cards.includes('nvidia-h200') ? { lacksNvenc: true, refusesSwapchain: true } : {}
  const set = (values: DriverSettings): void => {
    writeFileSync(join(folder, 'settings.new'), formatSettings({ ...traits, ...values }))
    renameSync(join(folder, 'settings.new'), join(folder, 'settings'))
  }
  set(settings)
  const mountedEnv = { ...driverEnv(MOUNTED_AT, '/dev/dri'), LD_LIBRARY_PATH: `${MOUNTED_AT}/lib:${MOUNTED_AT}/egl` }
  const script = join(import.meta.dirname, 'with-cards.sh')
  const variables = Object.entries(mountedEnv).map(([name, value]) => `${name}=${value}`)
  return {
    folder,
    env: { ...driverEnv(folder, join(folder, 'root/dev/dri')), ...(onRenderNode && useRenderNode(folder, cards)) },
    withCards: ['unshare', '--mount', 'sh', script, folder, MOUNTED_AT, 'env', ...variables],
    set,
    reset: () => {
      set({})
      writeFileSync(join(folder, 'calls.jsonl'), '')
    },
    calls: (call) => parseCalls(readFileSync(join(folder, 'calls.jsonl'), 'utf8'), call),
    [Symbol.dispose]: () => rmSync(folder, { recursive: true, force: true }),
  }
}

function createFolder(build: string, cards: readonly CardName[], draws: boolean): string {
  const folder = mkdtempSync(join(tmpdir(), 'nestri-gpu-'))
  const drivers = cards.map((card) => (card.startsWith('nvidia') ? 'nvidia' : 'va'))
  const copy = (from: string, to: string): void => cpSync(join(build, from), join(folder, to), { recursive: true })
  for (const part of new Set(['codecs', ...drivers, ...(draws ? ['graphics'] : [])])) copy(part, 'lib')
  copy('egl', 'egl')
  mkdirSync(join(folder, 'vulkan'))
  const driver = { file_format_version: '1.0.1', ICD: { library_path: 'libGLX_nvidia.so.0', api_version: '1.4.0' } }
  if (draws) writeFileSync(join(folder, VULKAN_DRIVER), JSON.stringify(driver))
  writeCards(join(folder, 'root'), cards)
  for (const name of ['mount', 'cache']) mkdirSync(join(folder, name))
  writeFileSync(join(folder, 'calls.jsonl'), '')
  // Rooms also run as other users.
  chmodSync(folder, 0o755)
  chmodSync(join(folder, 'cache'), 0o1777)
  chmodSync(join(folder, 'calls.jsonl'), 0o666)
  return folder
}

/** Changes the folder for a real render node, and returns the variables to add. */
function useRenderNode(folder: string, [card, ...others]: readonly CardName[]): Record<string, string> {
  if (card === undefined || others.length > 0) throw new Error('a render node takes exactly one test card')
  for (const standIn of ['libgudev-1.0.so.0', 'libdrm.so.2']) rmSync(join(folder, 'lib', standIn), { force: true })
  // A scan of all plugins takes minutes in the virtual machine.
  // oxlint-disable-next-line node/no-process-env -- the machine's image names its registry
  const registry = process.env['GST_REGISTRY_1_0']
  if (registry !== undefined) cpSync(registry, join(folder, 'cache/registry.bin'))
  return { LIBVA_TEST_CARD: rendererOf(card) }
}

function driverEnv(folder: string, nodes: string): Record<string, string> {
  return {
    LD_LIBRARY_PATH: join(folder, 'lib'),
    // With the user's registry, GStreamer would remember these encoders after the test.
    GST_REGISTRY_1_0: join(folder, 'cache/registry.bin'),
    VK_ADD_DRIVER_FILES: join(folder, VULKAN_DRIVER),
    LIBVA_DRIVERS_PATH: join(folder, 'lib'),
    LIBVA_DRIVER_NAME: 'test',
    LIBVA_TEST_FOLDER: folder,
    LIBVA_TEST_NODES: join(nodes, 'renderD*'),
  }
}
