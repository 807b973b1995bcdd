// SPDX-License-Identifier: Apache-2.0
// The environment of the runner that the launcher starts. Pure.

import { readBoolean, streamerEnv, toGameEnv, toStreamerEnv } from '@nestri/protocol'
import type { NestriRoomSpec } from '@nestri/protocol'
import { FOLLOW_SCREEN_VARIABLE, RUN_AHEAD_VARIABLE } from '@nestri/roms'
import { originOf } from '../network/origin.ts'
import { sandboxEnv } from '../sandbox/environment.ts'
import { SOCKET_FOLDER } from '../sandbox/layout.ts'
import { markOf, nameAtRelay, relayHost } from './plan-input.ts'
import type { RoomInput } from './plan-input.ts'
import { ordinaryEnv } from './session-environment.ts'

interface Attempt {
  epoch: number
  token: string
  /** Whether the relay serves HTTPS. */
  secure: boolean
}

/** The environment of one attempt of the runner. */
export function runnerEnvironment(input: RoomInput, attempt: Attempt): Record<string, string> {
  return { ...runnerBase(input), ...runnerEnvOf(input, attempt) }
}

function runnerEnvOf(
  { room, relay, display, runId, folders, loopbackCertificate, proxy, home, remote, sandbox, env: own }: RoomInput,
  { epoch, token, secure }: Attempt,
): Record<string, string> {
  const spec: NestriRoomSpec = display === undefined ? room.spec : { ...room.spec, capture: 'x11' }
  const host = relayHost({ loopbackCertificate, proxy })
  const env = toStreamerEnv(spec, {
    relayUrl: (remote?.origin ?? originOf({ secure, host, port: relay.endpointPort })).replace('http', 'ws'),
    room: nameAtRelay({ remote }, room),
    token,
    epoch,
    display,
    runId: markOf(runId, 'runner', epoch),
    runDir: folders.runner,
    ...(sandbox && { ...sandbox.commands, runDir: SOCKET_FOLDER }),
    graceSeconds: spec.session.terminationGracePeriodSeconds,
    // Rooms without a home of their own share the user's. From a sandbox, the holder of a lock cannot be seen.
    homeLock: home === undefined || sandbox !== undefined ? 'off' : 'on',
    parentStdin: true,
    sharesGpuTrial: true,
    verbose: relay.verbose,
    debug: relay.debug,
  })
  const trusted = loopbackCertificate?.certFile ?? (remote && own['NODE_EXTRA_CA_CERTS'])
  // With uinput, a guest could type into the host's desktop.
  const uinput = spec.input.uinput && sandbox === undefined ? own[streamerEnv.uinput.name] : undefined
  return {
    ...env,
    // The runner trusts the certificate that the relay was just given, and nothing else changes.
    ...(trusted === undefined ? {} : { NODE_EXTRA_CA_CERTS: trusted }),
    ...(uinput === undefined ? {} : { [streamerEnv.uinput.name]: uinput }),
  }
}

/** What the room sets is for the game: none of its names may disturb the runner. */
function runnerBase({ room, env, display, home, sandbox }: RoomInput): Record<string, string> {
  const own = room.spec.runner.env.map(({ name, value = '' }) => [name, value] as const)
  // The host cannot edit the variables of a found ROM, so these switches come from the host's own environment.
  const switchedOff = [RUN_AHEAD_VARIABLE, FOLLOW_SCREEN_VARIABLE].filter((name) => readBoolean(env[name]) === false)
  const variables = Object.fromEntries([...own, ...switchedOff.map((name) => [name, '0'] as const)])
  const authority = display === undefined ? undefined : env['XAUTHORITY']
  const session = {
    ...(home === undefined ? ordinaryEnv(env) : withoutOwnFolders(ordinaryEnv(env))),
    PATH: withGames(env['PATH'] ?? '/usr/bin:/bin'),
  }
  return {
    ...(sandbox === undefined ? session : sandboxEnv(session, sandbox.isWritable)),
    ...toGameEnv({ ...(home !== undefined && { HOME: home }), ...variables }),
    ...(authority === undefined ? {} : { XAUTHORITY: authority }),
  }
}

/** Launchers keep logins and games in the folders that these name, which are in the home folder where nothing names them. */
function withoutOwnFolders(env: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !/^XDG_\w+_HOME$/.test(name)))
}

/** Debian keeps games in folders that root's PATH leaves out. */
export function withGames(path: string): string {
  const folders = path.split(':')
  return [...folders, ...['/usr/local/games', '/usr/games'].filter((folder) => !folders.includes(folder))].join(':')
}
