// SPDX-License-Identifier: Apache-2.0
// Which games strangers may play by a link for testers, and how their rooms are confined. The portal refuses the others,
// and so does whoever starts the room, because a game may change in between. Pure.

import type { NestriGameSpec, NestriRoomSpec } from '@nestri/protocol'

/**
 * Why testers cannot have this game, as a clause. Undefined if they can.
 * @param room the result of `sessionSpec`
 */
export function testProblem({ home }: NestriGameSpec, { flavor, runner, storage }: NestriRoomSpec): string | undefined {
  const { library, saves, folders = [], files = [] } = storage
  if (home.of === 'host') return "it runs in the host's home directory"
  if (flavor === 'steam') return 'it runs Steam'
  if (runner.allowSandbox) return 'it has runner.allowSandbox'
  if (saves.existingClaim !== '') return `it can write the shared volume ${saves.existingClaim}`
  if (library.existingClaim !== '' && !library.readOnly) return `it can write the games volume ${library.existingClaim}`
  const writable = folders.find(({ readOnly }) => !readOnly)
  if (writable !== undefined) return `it can write the shared folder ${writable.path}`
  const secret = [...runner.env.map(({ valueFrom }) => valueFrom), ...files].find((source) => source?.secretKeyRef)
  return secret?.secretKeyRef && `it gets the Secret ${secret.secretKeyRef.name}`
}

/** The network that a tester's game gets in place of `network`. */
export function testerNetwork(network: string | undefined): 'none' | 'internet' {
  return network === 'none' ? 'none' : 'internet'
}

/** A session's room as a tester gets it: confined, without a home, and without the machine's input device. */
export function testerRoom(spec: NestriRoomSpec): NestriRoomSpec {
  const { home: _home, ...storage } = spec.storage
  return {
    ...spec,
    storage,
    sandbox: { enforce: true, network: testerNetwork(spec.sandbox?.network) },
    input: { ...spec.input, uinput: false },
  }
}
