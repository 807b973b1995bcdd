// SPDX-License-Identifier: Apache-2.0
// The inputs from which the environments of relay and runner are computed, and the names that both use.

import type { Environment, NestriRoom, RelaySettings } from '@nestri/protocol'
import type { Sandbox } from '../sandbox/sandbox.ts'

/** The address at which runners and the launcher reach the relay. */
export const LOOPBACK = '127.0.0.1'

/** What all rooms of a host have in common. */
export interface HostInput {
  lan: boolean
  /** The relay's settings from the launcher's environment, with the ports that were found free. */
  relay: RelaySettings
  /** This machine's addresses in its network, the most likely first. */
  addresses: readonly string[]
  /** Certificate for HTTPS; undefined = HTTP. */
  certificate: { certFile: string; keyFile: string } | undefined
  /** For clients from the Internet, and those that ask for its name. */
  publicCertificate?: { certFile: string; keyFile: string } | undefined
  /** Set if friends come from the Internet. */
  exposureFile?: string | undefined
  /** Set if the relay is a public one elsewhere. */
  remote?: { origin: string; home: string } | undefined
  runId: string
  folders: { keys: string; relay: string; runner: string }
  /** The launcher's environment. */
  env: Environment
}

/** One room on a host. */
export interface RoomInput extends HostInput {
  room: NestriRoom
  /** Existing X display to stream. */
  display: string | undefined
  /** Home folder of the game; undefined = the user's own. */
  home: string | undefined
  sandbox?: Pick<Sandbox, 'commands' | 'isWritable'> | undefined
}

/**
 * The mark by which one attempt of a program and all its descendants are found. Marks are matched by prefix, so the number
 * is in the middle: the mark of attempt 1 must not match attempt 10.
 */
export function markOf(runId: string, program: 'relay' | 'runner', attempt: number): string {
  return `${runId}-${attempt}-${program}`
}

/** A public relay keeps the rooms of its homes apart by their names. */
export function nameAtRelay({ remote }: Pick<HostInput, 'remote'>, room: NestriRoom): string {
  return remote === undefined ? room.metadata.name : `${remote.home}.${room.metadata.name}`
}
