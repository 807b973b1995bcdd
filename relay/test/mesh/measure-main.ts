// SPDX-License-Identifier: Apache-2.0
// Measures the directories of one mesh in virtual time: `measure-main.ts ROOMS RELAYS SEED SECONDS` prints a line of JSON.
// The network is made up, the directories are the real ones.

import type { RoomDirectory } from '../../src/mesh/directory/directory.ts'
import { SimulatedNetwork } from './network.ts'
import { SeededRandom } from './random.ts'
import { SimulatedRelays } from './relays.ts'
import type { SimulatedRelay } from './relays.ts'
import { VirtualTime } from './virtual-time.ts'

const [roomCount = 10, relayCount = 3, seed = 1, seconds = 10] = process.argv.slice(2).map(Number)
/** How often the mesh is split and made whole. */
const HEALS = 3
/** Each room's viewers change once in so many seconds. */
const COUNT_SECONDS = 30
const UID = '3f2b8c1e-0000-4000-8000-000000000000'

const random = new SeededRandom(seed)
const time = new VirtualTime()
const network = new SimulatedNetwork(time, random, [1, 10])
const relays = new SimulatedRelays(network, true)
for (let i = 0; i < relayCount; i++) relays.start(`12D3KooWrelay${String(i).padStart(39, '0')}`)
const rooms = Array.from({ length: roomCount }, (_, i) => `players.room-${i}`)

function carrierOf(i: number): RoomDirectory | undefined {
  return relays.live[i % relayCount]?.directory
}

/** Payload that comes in at each relay in a second, on average, in bytes. */
async function bytesPerSecond(eachSecond: (second: number) => void): Promise<number> {
  const received = (): number => relays.live.reduce((sum, { host }) => sum + host.receivedBytes, 0)
  const before = received()
  for (let second = 0; second < seconds; second++) {
    eachSecond(second)
    await time.pass(1_000)
  }
  return (received() - before) / seconds / relayCount
}

/** Viewers come and go. */
function recount({ directory }: SimulatedRelay, second: number): void {
  directory.carried().forEach((record, i) => {
    if (i % COUNT_SECONDS !== second % COUNT_SECONDS) return
    directory.update(record.room, { ...record, spectators: record.spectators + 1 })
  })
}

/**
 * Splits the mesh in two for 10 s, in which every tenth room gets a new runner on another relay; then makes it whole.
 * Returns when the last relay learned the last thing, in ms.
 */
async function heal(epoch: number): Promise<number> {
  const half = new Map(relays.live.map(({ id }, i) => [id, i % 2]))
  network.split((id) => half.get(id) ?? 0)
  await time.pass(9_000)
  for (let i = 0; i < roomCount; i += 10) carrierOf(i + epoch)?.claim(rooms[i] ?? '', { uid: UID, epoch })
  await time.pass(1_000)
  const startMs = time.nowMs
  let learnedMs = 0
  const undo = relays.live.map(({ directory }) =>
    directory.onChange(() => {
      learnedMs = time.nowMs - startMs
    }),
  )
  network.split(() => 0)
  await time.pass(3_000)
  for (const forget of undo) forget()
  const difference = relays.difference()
  if (difference !== undefined) throw new Error(`not the same tables after 3 s: ${difference.slice(0, 1_000)}`)
  return learnedMs
}

await time.pass(2_000)
rooms.forEach((room, i) => {
  carrierOf(i)?.claim(room, { uid: UID, epoch: 0 })
})
await time.pass(5_000)
const before = process.cpuUsage()
const quietBytes = await bytesPerSecond(() => undefined)
const { user, system } = process.cpuUsage(before)
const quietCpuMs = (user + system) / 1_000 / seconds / relayCount
const playedBytes = await bytesPerSecond((second) => {
  for (const relay of relays.live) recount(relay, second)
})
await time.pass(5_000)
const healMs = []
for (let epoch = 1; epoch <= HEALS; epoch++) healMs.push(await heal(epoch))
console.log(JSON.stringify({ quietBytes, quietCpuMs, playedBytes, healMs }))
