// SPDX-License-Identifier: Apache-2.0
// Runs a room's runner in bubblewrap (docs/sandbox.md). The whole runner is inside, and not only the game: a game can make
// its sound server load modules, and the runner writes into the game's home.

import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { NestriError } from '@nestri/protocol'
import type { NestriRoom } from '@nestri/protocol'
import {
  APPARMOR_SETTING,
  findProgram,
  isContainer,
  printable,
  spawnChild,
  sysctl,
  userNamespaceRemedy,
} from '@nestri/runtime'
import { ROOT } from '../config.ts'
import type { LaunchConfig } from '../config.ts'
import { isInside, sharesOf } from './shares.ts'

export interface Sandbox {
  /** What it sees of the host, for the terminal. */
  summary: string
  /** The command that runs the rest of a command line inside. */
  commandFor: (certificateFile: string | undefined) => string[]
}

/** The runner's folder for sockets. It exists only inside. */
export const SANDBOX_FOLDER = '/run/nestri'

const SYSTEM = [
  ...['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/libx32', '/etc', '/opt', '/sys', '/var/cache/fontconfig'],
  // Where /opt and /usr/local lead on immutable systems, and where NixOS has programs and drivers.
  ...['/var/opt', '/var/usrlocal', '/nix/store', '/run/current-system', '/run/opengl-driver', '/run/opengl-driver-32'],
]
/** What the runner consists of. The rest of a clone may hold the user's own files. */
const PROGRAM = ['package.json', 'node_modules', 'packages', 'streamer'].map((part) => join(ROOT, part))
const CONFINE = join(ROOT, 'streamer/native/build/nestri-confine')
const NO_LANDLOCK = 3
const NOBODY = '65534'
const X11 = '/tmp/.X11-unix'
/** Without a network namespace: games play online, and the runner reaches the relay. */
const BWRAP = ['bwrap', '--unshare-user', '--unshare-pid', '--unshare-ipc', '--unshare-uts', '--cap-drop', 'ALL']
/** SIGTERM goes to the whole process group. bubblewrap must outlive it, so that the game can save. */
const PATIENTLY = ['sh', '-c', 'trap "" TERM; exec "$@"', 'sh']

/**
 * @param probed the result of an earlier `probeSandbox`
 * @throws {NestriError} ERR_NO_SANDBOX or ERR_SHARED_FOLDER
 */
export async function openSandbox(
  { spec }: NestriRoom,
  home: string,
  config: LaunchConfig,
  probed?: string[],
): Promise<Sandbox> {
  const { homeFolder: hostHome, dataFolder, env } = config
  const confine = probed ?? (await probeSandbox(config))
  const runs = config.runsFolder()
  // The folder of runs may be /tmp, of which only ours are secret.
  const ours = [
    dataFolder,
    ...readdirSync(runs)
      .filter((name) => name.startsWith(`nestri-${process.getuid?.()}-`))
      .map((name) => join(runs, name)),
  ]
  const shares = sharesOf(spec, { home, hostHome, ours, system: SYSTEM, path: `${config.path}:/usr/games` })
  const keyFile = env['NESTRI_TLS_KEY']
  const hidden = [hostHome, dataFolder, runs, ...(keyFile === undefined ? [] : [keyFile])]
  const described = shares.map(({ path, readOnly }) => `${path}${readOnly ? ' (read-only)' : ''}`)
  return {
    summary: `sandbox: the game sees the system, its home${described.map((text) => `, ${text}`).join('')}`,
    commandFor: (certificateFile) => [
      ...PATIENTLY,
      ...BWRAP,
      // Root without capabilities cannot make the inner sandbox that Steam needs.
      ...(process.getuid?.() === 0 ? ['--uid', NOBODY, '--gid', NOBODY] : []),
      ...systemMounts(hidden),
      ...[...PROGRAM, process.execPath, ...(certificateFile === undefined ? [] : [certificateFile])].flatMap((path) => [
        '--ro-bind-try',
        path,
        path,
      ]),
      ...shares.flatMap(({ path, readOnly }) => [readOnly ? '--ro-bind' : '--bind', path, path]),
      ...['--bind', home, home],
      // Relative paths of the room count from there.
      ...['--dir', process.cwd(), '--chdir', process.cwd(), '--remount-ro', '/', '--'],
      ...confine,
    ],
  }
}

/** For `--check`: sentences without a full stop. */
export async function sandboxNotes(config: LaunchConfig): Promise<string[]> {
  // Before the first start there is nothing to try it with.
  if (!existsSync(CONFINE)) return []
  return await probeSandbox(config).then(
    () => [],
    (error: unknown) => {
      if (!(error instanceof NestriError)) throw error
      return [`${error.message}. ${error.hint.replace(/\.$/, '')}`]
    },
  )
}

function systemMounts(hidden: readonly string[]): string[] {
  const system = SYSTEM.filter((path) => existsSync(path))
  const devices = readdirSync('/dev').filter((name) => /^(dri|kfd|ntsync|dxg|nvidia.*)$/.test(name))
  const secrets = [
    ...hidden.filter((path) => existsSync(path)).map((path) => realpathSync(path)),
    ...privateFiles('/etc'),
  ]
  const displays = existsSync(X11) ? readdirSync(X11) : []
  // systemd-resolved keeps it in /run.
  const resolver = existsSync('/etc/resolv.conf') ? realpathSync('/etc/resolv.conf') : '/etc'
  return [
    ...system.flatMap((path) =>
      isLinkIntoSystem(path) ? ['--symlink', readlinkSync(path), path] : ['--ro-bind', path, path],
    ),
    ...secrets
      .filter((path) => system.some((folder) => folder !== path && isInside(folder, path)))
      .flatMap((path) => (lstatSync(path).isDirectory() ? ['--tmpfs', path] : ['--ro-bind', '/dev/null', path])),
    ...(isInside('/etc', resolver) ? [] : ['--ro-bind', resolver, resolver]),
    ...['--proc', '/proc', '--dev', '/dev'],
    ...devices.flatMap((name) => ['--dev-bind', `/dev/${name}`, `/dev/${name}`]),
    ...['/tmp', '/var/tmp', SANDBOX_FOLDER].flatMap((path) => ['--tmpfs', path]),
    ...['--perms', '1777', '--dir', X11],
    // Placeholders, so that the room's X server takes no number of the host's.
    ...displays.flatMap((name) => ['--dir', join(X11, name)]),
  ]
}

function isLinkIntoSystem(path: string): boolean {
  return lstatSync(path).isSymbolicLink() && ['/usr', '/var/opt'].some((folder) => isInside(folder, realpathSync(path)))
}

/** What only its owner or group may read. The user may be one of those, and root always is. */
function privateFiles(folder: string): string[] {
  const WORLD_READABLE = 0o004
  return readdirSync(folder).flatMap((name) => {
    const path = join(folder, name)
    const stats = lstatSync(path, { throwIfNoEntry: false })
    if (stats === undefined || stats.isSymbolicLink()) return []
    if ((stats.mode & WORLD_READABLE) === 0) return [path]
    return stats.isDirectory() && (stats.mode & 0o001) !== 0 ? privateFiles(path) : []
  })
}

/**
 * Tries a sandbox, and returns the command that keeps it from the host's abstract sockets.
 * @throws {NestriError} ERR_NO_SANDBOX
 */
export async function probeSandbox({ path, env }: LaunchConfig): Promise<string[]> {
  const refuse = (detail: string, remedy: string): NestriError => new NestriError('ERR_NO_SANDBOX', { detail, remedy })
  if (findProgram('bwrap', path) === undefined) throw refuse('bwrap is not installed', 'Install the package bubblewrap')
  const [command, ...args] = [...BWRAP, '--ro-bind', '/', '/', '--proc', '/proc', '--dev', '/dev', CONFINE, 'true']
  const child = spawnChild({ name: command, command, args, env: { PATH: path }, stdin: 'ignore' })
  const { code } = await child.exited
  if (code === 0) return [CONFINE]
  if (code !== NO_LANDLOCK) {
    throw refuse(
      printable(child.stderrTail()[0] ?? 'bwrap failed').replace(/(, likely because|\. See ).*$/, ''),
      namespaceRemedy(env),
    )
  }
  const socket = sessionSocket(readFileSync('/proc/net/unix', 'latin1'))
  if (socket === undefined) return []
  throw refuse(
    `this kernel cannot keep it from your desktop's socket ${socket}`,
    'Use Linux 6.12 or newer with Landlock, or log out of the desktop',
  )
}

/** An abstract socket of an X server or a session bus, from /proc/net/unix. Pure. */
export function sessionSocket(table: string): string | undefined {
  return / (@\S*(?:\.X11-unix|dbus)\S*)$/m.exec(table)?.[1]
}

function namespaceRemedy(env: LaunchConfig['env']): string {
  if (isContainer(env)) return 'Start the container with the security_opt of examples/compose-launcher.yaml'
  if (sysctl(APPARMOR_SETTING) !== 1) return userNamespaceRemedy()
  const target = '/etc/apparmor.d/nestri-bwrap'
  return `Allow it in AppArmor: sudo cp '${join(ROOT, 'examples/apparmor-bwrap')}' ${target} && sudo apparmor_parser -r ${target}`
}
