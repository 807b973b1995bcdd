// SPDX-License-Identifier: Apache-2.0
// Fits RetroArch's video settings to the room: no OpenGL on the CPU, and a game that fills a small desktop. The
// player's own settings win, unless they need an OpenGL that the image lacks.

import { existsSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { streamerEnv } from '@nestri/protocol'
import { TemporarySettings } from '../../home/temporary-settings.ts'
import type { GameDefaults } from '../../home/temporary-settings.ts'
import { UntrustedFolder } from '../../home/untrusted-folder.ts'
import { RetroArchConfig, settingIn, SKELETON } from './config-file.ts'
import { systemCoreInfo } from './core-info.ts'
import { filesBelow, readCommand } from './roms.ts'

type Variables = Readonly<Record<string, string>>

const ASPECT = { ofSetting: '20', ofCore: '22' }
/** Any other value needs more pixels than the game has, or square ones. */
const PLAIN_LOOK: GameDefaults = {
  aspect_ratio_index: [ASPECT.ofCore],
  video_aspect_ratio: ['1.333300', '1.333333', '-1.000000'],
  video_scale_integer: ['false'],
  video_smooth: ['false'],
  video_rotation: ['0'],
  video_filter: [''],
  input_overlay: [''],
}
const ONLY_WITH_OPENGL = ['input_overlay', 'video_rotation']
const DEFAULTS: GameDefaults = {
  ...PLAIN_LOOK,
  video_driver: ['gl'],
  video_vsync: ['true'],
  video_allow_rotate: ['true'],
  vrr_runloop_enable: ['false'],
  video_font_size: ['32.000000'],
  suspend_screensaver_enable: ['true'],
}
/** Only this menu works without OpenGL, and can be read on a small desktop. */
const SIMPLE_MENU = 'rgui'
const WITHOUT_OPENGL = {
  video_driver: 'sdl2',
  menu_driver: SIMPLE_MENU,
  // That driver crops what it rotates, so a core has to rotate upright games itself.
  video_allow_rotate: 'false',
  // RetroArch's own timer gives the core's exact speed, also for PAL games and in a room without sound.
  video_vsync: 'false',
  vrr_runloop_enable: 'true',
}
/** The image runner-roms sets it. */
const LACKS_OPENGL_VARIABLE = 'RETROARCH_WITHOUT_OPENGL'
const ON_SMALL_DESKTOP = { menu_driver: SIMPLE_MENU, video_font_size: '12.000000' }
/** These cores count on the video driver to rotate upright games. */
const ROTATING_CORE = /^(fbneo|fbalpha|(hb)?mame|mednafen_lynx)/
/** Bounds the time that a start spends on a hostile home. */
const MAX_OVERRIDES = 200

/**
 * Changes the settings for one run.
 * @throws {Error} if the settings cannot be read or written
 */
export function fitRetroArch(env: Variables, command: readonly string[]): void {
  const config = new RetroArchConfig(env)
  if (!config.exists) return
  const settings = temporarySettings(config)
  // The runner sets this if the CPU draws, unless the room's own variables say otherwise.
  const drawsOnCpu = usesSoftwareRenderer(env)
  const avoidsOpenGl = drawsOnCpu && canAvoidOpenGl(config, settings, command)
  const lacksOpenGl = env[LACKS_OPENGL_VARIABLE] === '1'
  const wanted = {
    // Otherwise RetroArch waits for the script xdg-screensaver before its first frame.
    ...(drawsOnCpu && { suspend_screensaver_enable: 'false' }),
    ...((avoidsOpenGl || lacksOpenGl) && WITHOUT_OPENGL),
    ...(streamerEnv.pixelArt.name in env && ON_SMALL_DESKTOP),
    ...(streamerEnv.aspectRatio.name in env && fillingSettings(env)),
  }
  settings.apply(wanted, lacksOpenGl ? ['video_driver', 'menu_driver'] : [])
}

/**
 * Whether `fitRetroArch` is going to avoid OpenGL if the CPU draws, and no core that the menu could load needs it.
 * False if the settings cannot be read.
 * @param env of the game, without desktop and sound
 */
export function needsNoOpenGl(env: Variables, command: readonly string[]): boolean {
  try {
    const config = new RetroArchConfig(env)
    const installed = installedCores(config)
    // The command may name a core from another folder.
    const cores = installed && [...installed, readCommand(command).core].filter((core) => core !== '')
    return (
      basename(command[0] ?? '') === 'retroarch' &&
      usesSoftwareRenderer({ SDL_FRAMEBUFFER_ACCELERATION: '0', ...env }) &&
      canAvoidOpenGl(config, temporarySettings(config), command) &&
      cores?.every((core) => systemCoreInfo(core, 'corename').length > 0 && !coreUsesOpenGl(core)) === true
    )
  } catch {
    return false
  }
}

/** Undoes `fitRetroArch`, and throws as it does. */
export function restoreRetroArch(env: Variables): void {
  const config = new RetroArchConfig(env)
  if (config.exists) temporarySettings(config).apply({})
}

/** Whether the player has a shader, a shape or the like, which a desktop for pixel art would spoil. Throws likewise. */
export function hasOwnLook(env: Variables): boolean {
  const config = new RetroArchConfig(env)
  const settings = temporarySettings(config)
  const keys = Object.keys(PLAIN_LOOK)
  return keys.some((key) => settings.chosen(key) !== undefined) || hasShaderOrOverride(config, keys)
}

/** The sdl2 driver ignores both `video_force_aspect` and the ratio "Full". */
function fillingSettings(env: Variables): Variables {
  const { name, parse, default: usual } = streamerEnv.resolution
  const { widthPx, heightPx } = parse(env[name] ?? '') ?? usual
  // With as many digits as RetroArch stores, or the value would pass for the player's.
  return { aspect_ratio_index: ASPECT.ofSetting, video_aspect_ratio: (widthPx / heightPx).toFixed(6) }
}

function temporarySettings(config: RetroArchConfig): TemporarySettings {
  const menu = settingIn(textOf(SKELETON), 'menu_driver') ?? 'ozone'
  const record = join(config.folder, 'nestri-video.json')
  // The home may come from Debian, whose default is xmb.
  return new TemporarySettings(config, { ...DEFAULTS, menu_driver: [menu, 'xmb'] }, config.filesAt(record), record)
}

function usesSoftwareRenderer(env: Variables): boolean {
  return env['SDL_FRAMEBUFFER_ACCELERATION'] === '0' && (env['SDL_RENDER_DRIVER'] ?? 'software') === 'software'
}

function canAvoidOpenGl(config: RetroArchConfig, settings: TemporarySettings, command: readonly string[]): boolean {
  const { core, hasOwnConfig } = readCommand(command)
  return !hasOwnConfig && !coreUsesOpenGl(core) && !mayRotate(core, config) && !playerUsesOpenGl(config, settings)
}

/** If another core asks for OpenGL, such as one that the menu loads, RetroArch changes its driver by itself. */
function coreUsesOpenGl(core: string): boolean {
  return systemCoreInfo(core, 'hw_render').includes('true') || systemCoreInfo(core, 'required_hw_api').some(Boolean)
}

/** Without a core in the command, the menu may load any installed one. */
function mayRotate(core: string, config: RetroArchConfig): boolean {
  return (core === '' ? installedCores(config) : [core])?.some((name) => ROTATING_CORE.test(name)) ?? true
}

/** The cores that the menu offers, such as `gambatte`. Undefined if their folder is closed to us. */
function installedCores(config: RetroArchConfig): string[] | undefined {
  const folder = config.pathOf('libretro_directory', 'cores')
  const files = folder.startsWith('/usr/') ? new UntrustedFolder('/usr') : config.filesAt(folder)
  if (!files.contains(folder)) return undefined
  return files.list(folder).flatMap(({ name }) => /^(.+?)(?:_libretro)?\.so$/.exec(name)?.[1] ?? [])
}

function playerUsesOpenGl(config: RetroArchConfig, settings: TemporarySettings): boolean {
  return (
    (settings.chosen('video_driver') ?? 'sdl2') !== 'sdl2' ||
    (settings.chosen('menu_driver') ?? SIMPLE_MENU) !== SIMPLE_MENU ||
    ONLY_WITH_OPENGL.some((key) => settings.chosen(key) !== undefined) ||
    config.get('driver_switch_enable') === 'false' ||
    hasShaderOrOverride(config, [...ONLY_WITH_OPENGL, 'menu_driver'])
  )
}

/** Only a running core tells the name of its folder, so the presets and overrides of all cores count. */
function hasShaderOrOverride(config: RetroArchConfig, keys: readonly string[]): boolean {
  const folder = config.pathOf('rgui_config_directory', 'config')
  const files = config.filesAt(folder)
  const names = filesBelow(files, folder)
  if (config.get('video_shader_enable') === 'true' && names.some((name) => /\.(glsl|slang|cg)p$/.test(name)))
    return true
  const overrides = names.filter((name) => name.endsWith('.cfg')).slice(0, MAX_OVERRIDES)
  return overrides.some((name) => {
    const text = files.read(join(folder, name))?.toString() ?? ''
    return [...keys, 'video_shader_enable'].some((key) => settingIn(text, key) !== undefined)
  })
}

function textOf(systemFile: string): string {
  return existsSync(systemFile) ? readFileSync(systemFile, 'utf8') : ''
}
