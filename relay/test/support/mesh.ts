// SPDX-License-Identifier: Apache-2.0
// Several real relays on loopback that are one mesh.

import { roomList } from '@nestri/protocol'
import type { RoomList } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { operatorClaims, type RelayProcess, startRelay } from '@nestri/testing'
import * as v from 'valibot'

export interface TestMesh extends AsyncDisposable {
  relays: readonly RelayProcess[]
}

/** Starts `count` relays that share their keys and know the first one, and waits until each hears from all others. */
export async function startMesh(count: number, env: Readonly<Record<string, string>> = {}): Promise<TestMesh> {
  await using stack = new AsyncDisposableStack()
  const common = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false', NESTRI_WORKERS: '1', ...env }
  const first = stack.use(await startRelay(common))
  const peers = { ...common, NESTRI_MESH_PEERS: `127.0.0.1:${first.port}` }
  const others = await Promise.all(
    Array.from({ length: count - 1 }, async () => stack.use(await startRelay(peers, undefined, first.keys))),
  )
  const relays = [first, ...others]
  await untilWhole(relays)
  const started = stack.move()
  return { relays, [Symbol.asyncDispose]: async () => await started.disposeAsync() }
}

/** The room list as a relay shows it to an operator. */
export async function operatorList({ url, keys }: RelayProcess): Promise<RoomList> {
  const headers = { authorization: `Bearer ${await keys.sign(operatorClaims())}` }
  return v.parse(roomList, await (await fetch(`${url}/api/rooms`, { headers })).json())
}

/** Waits until each of `relays` hears from all others; says who has not, with the last words of all. */
export async function untilWhole(relays: readonly RelayProcess[], deadlineMs = 30_000): Promise<void> {
  let missing = ''
  const isWhole = async (): Promise<boolean> => {
    const all = (await Promise.all(relays.map(operatorList))).map(({ mesh }) => mesh)
    const ids = all.flatMap((mesh) => mesh?.peerId ?? [])
    missing = all
      .flatMap((mesh) => ids.filter((id) => id !== mesh?.peerId && mesh?.members.includes(id) !== true))
      .join()
    return ids.length === relays.length && missing === ''
  }
  await waitFor(isWhole, { what: `a mesh of ${relays.length}`, deadlineMs }).catch((error: unknown) => {
    const output = relays.map(({ log }) => log.slice(-15).join('\n')).join('\n\n')
    throw new Error(`${String(error)}; not heard: ${missing}\n${output}`)
  })
}
