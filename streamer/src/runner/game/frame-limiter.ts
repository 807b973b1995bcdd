// SPDX-License-Identifier: Apache-2.0
// Sets up the frame limiter of a game on the room's own desktop, and reads the frame rate that it counts. The limiter is
// a preloaded library (native/preload/drawing), which is also a Vulkan layer, and which also sends direct frames.

import { closeSync, mkdirSync, openSync, readSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { readBoolean } from '@nestri/protocol'
import type { DirectApi, StreamSettings, StreamStats } from '@nestri/protocol'
import { DRAWING_LIBRARY } from '../../system/gamepad-library.ts'
import { refreshHzOf } from '../desktop/refresh-rate.ts'
import type { Rates } from '../desktop/refresh-rate.ts'
import { COUNTS_BYTES, GameFrameRate } from './game-frame-rate.ts'
import { ROOT } from './gamepad-sysfs.ts'
import type { Gamepads } from './gamepads.ts'

type Variables = Readonly<Record<string, string>>

/** Games that limit themselves stay at or below this rate, so the default limit slows none of them down. */
const HIGHEST_OWN_FPS = 125
/** From the XDG Base Directory Specification. */
const DEFAULT_DATA_DIRS = '/usr/local/share:/usr/share'

/** How the room's desktop draws. */
export interface LimitedDrawing {
  isDrawnByCpu: boolean
  /** The APIs whose games may hand their frames directly to the encoder. */
  directApis: readonly DirectApi[]
}

export class FrameLimiter implements Disposable {
  /** The name is short, because a socket's path may have only 107 bytes. */
  readonly directSocket: string
  readonly #library: string
  readonly #dataFolder: string
  readonly #layerFolder: string
  readonly #countsFile: string
  readonly #counts: number
  readonly #rate = new GameFrameRate()

  /** Undefined if games can preload nothing. Call it before any game runs, because games can write that folder. */
  static open({
    folder,
    env: { LD_PRELOAD: gamepadLibrary },
  }: Pick<Gamepads, 'folder' | 'env'>): FrameLimiter | undefined {
    return gamepadLibrary === undefined ? undefined : new FrameLimiter(join(folder, ROOT), dirname(gamepadLibrary))
  }

  /** Its files are in the gamepads' folder, because every sandbox shares that one. */
  private constructor(folder: string, libraryFolder: string) {
    this.directSocket = join(folder, 'd')
    this.#library = join(libraryFolder, DRAWING_LIBRARY)
    this.#dataFolder = join(folder, 'share')
    this.#layerFolder = join(this.#dataFolder, 'vulkan/implicit_layer.d')
    this.#countsFile = join(folder, 'frame-counts')
    mkdirSync(this.#layerFolder, { recursive: true })
    writeFileSync(join(this.#layerFolder, 'nestri_limiter.json'), JSON.stringify(layerManifest(this.#library)))
    writeFileSync(this.#countsFile, Buffer.alloc(COUNTS_BYTES))
    this.#counts = openSync(this.#countsFile, 'r')
  }

  /** What `flatpak run` must pass on, because its sandbox has an LD_PRELOAD and an XDG_DATA_DIRS of its own. */
  flatpakEnv(gamepadEnv: Variables): Variables {
    return { ...gamepadEnv, LD_PRELOAD: this.#preload(gamepadEnv), VK_ADD_IMPLICIT_LAYER_PATH: this.#layerFolder }
  }

  /** Completes a game's environment. The room's own variables win. */
  env(
    game: Variables,
    settings: Rates & Pick<StreamSettings, 'maxGameFps'>,
    { isDrawnByCpu, directApis }: LimitedDrawing,
  ): Variables {
    const refreshHz = refreshHzOf(settings)
    // A room's spec cannot set names that begin with NESTRI_.
    const apis = readBoolean(game['DISABLE_NESTRI_DIRECT_FRAMES']) === true ? [] : directApis
    return {
      NESTRI_VSYNC_HZ: String(refreshHz),
      NESTRI_MAX_FPS: String(settings.maxGameFps < 0 ? Math.max(HIGHEST_OWN_FPS, refreshHz) : settings.maxGameFps),
      NESTRI_FRAME_COUNTS: this.#countsFile,
      // NVIDIA's own vsync would hold frames back.
      __GL_SYNC_TO_VBLANK: '0',
      ...(isDrawnByCpu && { NESTRI_CPU_DRAWS: '1' }),
      // Otherwise SDL shows even a plain window surface through OpenGL. On Wayland it has no other way.
      ...(isDrawnByCpu && game['WAYLAND_DISPLAY'] === undefined && { SDL_FRAMEBUFFER_ACCELERATION: '0' }),
      ...Object.fromEntries(apis.map((api) => [`NESTRI_DIRECT_${api.toUpperCase()}`, this.directSocket])),
      ...game,
      LD_PRELOAD: this.#preload(game),
      XDG_DATA_DIRS: `${game['XDG_DATA_DIRS'] || DEFAULT_DATA_DIRS}:${this.#dataFolder}`,
    }
  }

  /** Takes each second's stats, and adds the game's frame rate since the last ones. */
  addTo(stats: StreamStats): StreamStats {
    const counts = new Uint32Array(COUNTS_BYTES / Uint32Array.BYTES_PER_ELEMENT)
    readSync(this.#counts, counts, { position: 0 })
    return { ...stats, ...this.#rate.next(counts, performance.now()) }
  }

  [Symbol.dispose](): void {
    closeSync(this.#counts)
  }

  /** The library comes last, so that an overlay draws before the limiter waits. */
  #preload({ LD_PRELOAD: others }: Variables): string {
    return others ? `${others}:${this.#library}` : this.#library
  }
}

function layerManifest(library: string): object {
  return {
    file_format_version: '1.1.2',
    layer: {
      name: 'VK_LAYER_NESTRI_limiter',
      type: 'GLOBAL',
      library_path: library,
      api_version: '1.4.0',
      implementation_version: '1',
      description: "Nestri's frame limiter",
      functions: { vkNegotiateLoaderLayerInterfaceVersion: 'nestriNegotiateVulkanLayer' },
      device_extensions: [
        { name: 'VK_KHR_present_id', spec_version: '1' },
        { name: 'VK_KHR_present_wait', spec_version: '1', entrypoints: ['vkWaitForPresentKHR'] },
      ],
      disable_environment: { DISABLE_NESTRI_VULKAN_LIMITER: '1' },
    },
  }
}
