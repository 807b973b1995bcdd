// SPDX-License-Identifier: Apache-2.0
// Which variables each process of a room sees. The game sees what the room's owner gave it and what it needs for picture
// and sound, and nothing of ours: a token in its environment would open the room to it. Pure.

import { fromGameEnv, isGameVariable, streamerEnv, variableNames } from '@nestri/protocol'
import type { Environment } from '@nestri/protocol'
import { CONFINE } from '../system/confined.ts'
import type { Offers } from './steps/step.ts'

export interface Mark {
  /** NESTRI_RUN_ID of this run's processes. */
  runId: string
  /** The run's private folder. */
  folder: string
}

/** Variables of our own, by name or by how they begin. */
const OURS: ReadonlySet<string> = new Set([...variableNames(streamerEnv), 'XAUTHORITY', 'PULSE_SERVER'])
const OUR_PREFIXES = ['NESTRI_', 'NODE_', 'LOKUST_', 'npm_', 'GST_']
/** The host's own would win over the language that a game was given. */
const OVERRIDES_LANG = /^(LANGUAGE|LC_\w+)$/
/** Where Debian keeps games, which root's PATH leaves out. */
const GAME_FOLDERS = ['/usr/local/games', '/usr/games']
const DEFAULT_PATH = '/usr/local/bin:/usr/bin:/bin'

/** What finds programs and the drivers of GPUs. */
const FOR_SERVICES =
  /^(PATH|LANG|TZ|TMPDIR|LD_LIBRARY_PATH|DRI_PRIME|(GBM|LIBGL|LIBVA|MESA|NVIDIA|VK|__EGL|__GLX|__NV)_\w+)$/

/** Environment of desktop and sound server. */
export function serviceEnv(env: Environment, mark: Mark, name: string): Record<string, string> {
  const kept = Object.entries(env).filter(([key, value]) => FOR_SERVICES.test(key) && value !== undefined)
  // The runner's own TMPDIR is hidden from confined programs.
  const confinement = env[CONFINE] ? { [CONFINE]: env[CONFINE], TMPDIR: '/tmp' } : {}
  return { PATH: DEFAULT_PATH, ...definite(Object.fromEntries(kept)), ...confinement, ...ofRun(mark, name) }
}

/** Environment of the streamer host: what the runner was told, and where picture and sound are. */
export function hostEnv(env: Environment, mark: Mark, offers: Offers): Record<string, string> {
  const capture =
    offers['WAYLAND_DISPLAY'] !== undefined
      ? { NESTRI_CAPTURE: 'wayland' }
      : offers['DISPLAY'] === undefined
        ? {}
        : { NESTRI_CAPTURE: 'x11' }
  const ours = Object.fromEntries(Object.entries(env).filter(([name]) => !isGameVariable(name)))
  return {
    ...definite(ours),
    ...offers,
    ...capture,
    ...ofRun(mark, 'streamer'),
    ...(env[CONFINE] ? besideConfinedGame(env, offers) : {}),
    NESTRI_RUN_DIR: mark.folder,
    NESTRI_PARENT_STDIN: 'true',
  }
}

/**
 * The encoder stays on the host's network, where the display's number may be that of the host's desktop. And GStreamer
 * maps generated code from files in XDG_RUNTIME_DIR, so the game must not be able to write there.
 */
function besideConfinedGame(env: Environment, offers: Offers): Record<string, string> {
  return definite({ DISPLAY: offers['DISPLAY']?.replace(':', '/tmp/.X11-unix/X'), XDG_RUNTIME_DIR: env['TMPDIR'] })
}

/**
 * Environment of the game. What is set for it alone (GAME_ENV_) wins over our defaults, and loses to what the room
 * cannot do without. Other variables of the runner reach it too where they are neither ours nor of a library that we use.
 */
export function gameEnv(env: Environment, mark: Mark, offers: Offers): Record<string, string> {
  const secrets = Object.values(streamerEnv)
    .filter((variable) => variable.secret === true)
    .map((variable) => env[variable.name])
    .filter((value) => value !== undefined && value !== '')
  const withoutSecrets = (variables: Environment): Record<string, string> =>
    definite(
      Object.fromEntries(
        Object.entries(variables).filter(
          ([, value]) => !secrets.some((secret) => value?.includes(secret ?? '') ?? false),
        ),
      ),
    )
  const own = withoutSecrets(fromGameEnv(env))
  const shared = Object.entries(env)
    .filter(([name]) => !OURS.has(name) && !isGameVariable(name) && !OUR_PREFIXES.some((one) => name.startsWith(one)))
    .filter(([name]) => !('LANG' in own && OVERRIDES_LANG.test(name)))
  const playsByAlsa = env[streamerEnv.audioCaptureMethod.name] === 'alsa'
  const sound = offers['PULSE_SERVER'] === undefined ? { SDL_AUDIODRIVER: 'dummy' } : playsByAlsa ? {} : PULSE
  const wanted: Record<string, string> = {
    HOME: mark.folder,
    ...sound,
    ...withoutSecrets(Object.fromEntries(shared)),
    XDG_RUNTIME_DIR: mark.folder,
    ...own,
  }
  const confine = env[streamerEnv.confineGame.name]
  if (confine) wanted[CONFINE] = confine
  return { ...wanted, ...offers, PATH: withGames(wanted['PATH'] ?? DEFAULT_PATH), NESTRI_RUN_ID: idOf(mark, 'game') }
}

/**
 * Clients of PulseAudio buffer 20 ms instead of two seconds. SDL finds the server by itself: the name of its driver is
 * `pulse` in SDL 1.2 and `pulseaudio` in SDL 2, and each fails with the other's. ALSA's programs write a larger piece or none:
 * of so small a buffer they never find enough free, and are silent.
 */
const PULSE = { PULSE_LATENCY_MSEC: '20' }

function ofRun(mark: Mark, name: string): Record<string, string> {
  return { NESTRI_RUN_ID: idOf(mark, name), XDG_RUNTIME_DIR: mark.folder }
}

/** The mark of one step's processes. */
function idOf({ runId }: Mark, name: string): string {
  return `${runId}-${name}`
}

function withGames(path: string): string {
  const folders = path.split(':').filter((folder) => folder !== '')
  return [...folders, ...GAME_FOLDERS.filter((folder) => !folders.includes(folder))].join(':')
}

function definite(env: Environment): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  )
}
