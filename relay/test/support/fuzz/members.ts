// SPDX-License-Identifier: Apache-2.0
// Members of the mesh that say nearly the right things: on streams of every protocol, by gossip, and as proof that they are
// members. Each is somebody else: a relay stops to listen to one that is refused too often.

import { multiaddr } from '@multiformats/multiaddr'
import { directoryUpdate, MESH_PROTOCOLS, MESH_TOPICS, parseMessage, meshRelayUpdate } from '@nestri/protocol'
import { createLogger, waitFor, withDeadline } from '@nestri/runtime'
import { KeyFolder } from '../../../src/auth/key-folder.ts'
import { meshMembership } from '../../../src/auth/mesh-membership.ts'
import type { MeshMembership } from '../../../src/auth/mesh-membership.ts'
import { encodeFrame, FrameDecoder } from '../../../src/mesh/frames.ts'
import type { Node } from '../../../src/mesh/node.ts'
import { makeBareNode } from '../bare-node.ts'
import { scrape } from '../scrape.ts'
import { directorySeeds, isLocal, updateSeeds, relaySeeds, roomSeeds } from './member-seeds.ts'
import { mutate } from './mutate.ts'
import type { Scene } from './scene.ts'
import { shareOut } from './tally.ts'
import type { Share, Work } from './tally.ts'

type Connection = Awaited<ReturnType<Node['dial']>>
type Stream = Awaited<ReturnType<Connection['newStream']>>

const CLIENTS = 4
const PING = '/ipfs/ping/1.0.0'
/** Messages of one member on streams; of those, questions to the directory are answered 40 times. */
const MESSAGES_ON_STREAMS = 300
const LONGEST_TALK = 30
/** Gossip of one member: less than is listened to at once, and than makes the relay deaf to it. */
const MESSAGES_OF_GOSSIP = 200
const REFUSED_GOSSIP = 7

interface Member extends AsyncDisposable {
  node: Node
  connection: Connection
  /** Returns when everything that was sent before has arrived. */
  heard: () => Promise<void>
}

/** Streams of all protocols that relays open to each other. */
export async function fuzzStreams(scene: Scene, work: Work): Promise<void> {
  using membership = await membershipOf(scene)
  const protocols: readonly [protocol: string, first: readonly Buffer[], next: readonly Buffer[]][] = [
    [MESH_PROTOCOLS.relays, relaySeeds, relaySeeds],
    [MESH_PROTOCOLS.directory, directorySeeds, directorySeeds],
    [MESH_PROTOCOLS.room, roomSeeds.slice(0, 1), roomSeeds.slice(1)],
    [MESH_PROTOCOLS.room, roomSeeds.slice(0, 1), roomSeeds.slice(1)],
  ]
  await shareOut(work, CLIENTS, async (share) => {
    await using member = await joinAtLast(scene, membership, share)
    const isOpen = (): boolean => member.connection.status === 'open'
    for (let left = MESSAGES_ON_STREAMS; left > 0 && isOpen() && share.more(); left -= LONGEST_TALK) {
      await talk(member, share, share.random.pick(protocols))
    }
  })
}

/** One stream, until the relay ends it or enough was said. */
async function talk(
  member: Member,
  { random, tally, count, more }: Share,
  [protocol, first, next]: readonly [string, readonly Buffer[], readonly Buffer[]],
): Promise<void> {
  const stream = await member.connection.newStream(protocol).catch(() => undefined)
  // The relay may have had enough of this member; the next one goes on.
  if (stream === undefined) return
  const answers = new FrameDecoder()
  stream.addEventListener('message', ({ data }) => {
    for (const frame of answers.push(data.subarray())) tally.heard(kindOf(frame))
  })
  const all = [...first, ...next]
  const isOpen = (): boolean => stream.status === 'open' && stream.remoteWriteStatus === 'writable'
  for (let said = 0; said < LONGEST_TALK && isOpen() && more(); said++) {
    const message = said === 0 ? mutate(random, random.pick(first), all, 0.8) : mutate(random, random.pick(next), all)
    if (!isLocal(message)) continue
    // A length that is wrong makes messages of what comes later, or none at all.
    const isBroken = random.chance(0.03)
    const frame = encodeFrame(message)
    try {
      stream.send(isBroken ? mutate(random, frame, [frame], 0) : frame)
      await member.heard()
    } catch {
      // The relay has ended it meanwhile.
    }
    count(isOpen())
    if (isBroken) break
  }
  stream.abort(new Error('enough'))
}

/** News of rooms and of relays, by members that the relay has asked for their tables. */
export async function fuzzGossip(scene: Scene, work: Work): Promise<void> {
  using membership = await membershipOf(scene)
  const before = await gossipOf(scene)
  await shareOut(work, CLIENTS, async (share) => {
    const { random, more, count } = share
    await using member = await joinAtLast(scene, membership, share)
    const { gossip } = member.node.services
    const topics = Object.values(MESH_TOPICS)
    const isKnown = (): boolean => topics.every((topic) => gossip.getSubscribers(topic).length > 0)
    const isHeard = waitFor(isKnown, { what: 'a relay that listens', deadlineMs: 3_000, everyMs: 5 })
    // Gossip is attached to a connection once, which may fail: the next member tries again.
    if (!(await isHeard.catch(() => false))) return
    let refused = 0
    for (let left = MESSAGES_OF_GOSSIP; left > 0 && refused < REFUSED_GOSSIP && more(); left--) {
      const topic = random.pick(topics)
      const seeds = updateSeeds(topic, lifeOf(member.node), MESSAGES_OF_GOSSIP - left)
      const message = mutate(random, random.pick(seeds), seeds, 0.65)
      const isGood = fits(topic, message)
      if (!isGood) refused++
      await gossip.publish(topic, message)
      count(isGood)
    }
    await member.heard()
  })
  const after = await gossipOf(scene)
  for (const fate of ['received', 'refused'] as const) {
    for (let left = after[fate] - before[fate]; left > 0; left--) work.tally.heard(fate)
  }
}

function fits(topic: string, message: Buffer): boolean {
  try {
    parseMessage(topic === MESH_TOPICS.rooms ? directoryUpdate : meshRelayUpdate, message.toString('utf8'))
    return true
  } catch {
    return false
  }
}

/** What the relay says of the gossip of others. */
async function gossipOf({ relay }: Scene): Promise<{ received: number; refused: number }> {
  const read = await scrape(relay)
  const sum = (fate: string): number =>
    Object.values(MESH_TOPICS)
      .map((topic) => read(`gossip_messages_total{topic="${topic}",fate="${fate}"}`) ?? 0)
      .reduce((all, one) => all + one, 0)
  return { received: sum('received'), refused: sum('refused') }
}

/** Strangers whose proofs are nearly those of members. */
export async function fuzzProofs(scene: Scene, work: Work): Promise<void> {
  using membership = await membershipOf(scene)
  await shareOut(work, CLIENTS, async (share) => {
    const prove: MeshMembership['prove'] = async (from, to) => {
      const proof = Buffer.from(await membership.prove(from, to))
      return mutate(share.random, proof, [proof]).toString('latin1')
    }
    const joined = join(scene, { ...membership, prove }, share)
    const isLetIn = await joined.then(
      async (member) => {
        await member[Symbol.asyncDispose]()
        return true
      },
      () => false,
    )
    share.tally.heard(isLetIn ? 'member' : 'stranger')
    share.count(isLetIn)
  })
}

async function membershipOf({ relay }: Scene): Promise<MeshMembership & Disposable> {
  const keys = await KeyFolder.open(relay.keys.folder, createLogger('mesh', 'silent'))
  const { prove, verify } = meshMembership(keys, 'token')
  return { prove, verify, [Symbol.dispose]: () => keys[Symbol.dispose]() }
}

/** The same as `join`, again where the relay has too many connections that are only begun. */
async function joinAtLast(scene: Scene, membership: MeshMembership, share: Share): Promise<Member> {
  let reason: unknown
  for (let attempt = 0; attempt < 5; attempt++) {
    try {
      return await join(scene, membership, share)
    } catch (error) {
      reason = error
    }
  }
  throw reason
}

/** Connects a new member, which tells its rooms where it is asked for them. */
async function join({ relay }: Scene, membership: MeshMembership, { random, tally }: Share): Promise<Member> {
  await using stack = new AsyncDisposableStack()
  const node = stack.use(await makeBareNode(membership))
  await node.handle(MESH_PROTOCOLS.directory, (stream) => {
    stream.addEventListener('message', () => {
      tally.heard('question')
      const seeds = directoryReplies(node)
      answer(stream, encodeFrame(mutate(random, random.pick(seeds), seeds, 0.8)))
    })
  })
  await node.start()
  const signal = AbortSignal.timeout(10_000)
  const connection = await node.dial(multiaddr(`/ip4/127.0.0.1/tcp/${relay.port}`), { signal })
  const heard = await echoOf(connection)
  const opened = stack.move()
  return { node, connection, heard, [Symbol.asyncDispose]: async () => await opened.disposeAsync() }
}

function directoryReplies(node: Node): Buffer[] {
  return updateSeeds(MESH_TOPICS.rooms, lifeOf(node), 0).map((update) => {
    const reply = { ...(JSON.parse(update.toString()) as object), base: 0, next: 'none' }
    return Buffer.from(JSON.stringify(reply))
  })
}

/** A number that tells the lives of members apart. */
function lifeOf(node: Node): number {
  return Number.parseInt(Buffer.from(node.peerId.toMultihash().digest.subarray(-6)).toString('hex'), 16)
}

function answer(stream: Stream, frame: Buffer): void {
  try {
    stream.send(frame)
  } catch {
    // The relay does not want to know any more.
  }
}

/** Asks for an echo on a stream of its own: it comes when the relay has read all that was sent before. */
async function echoOf(connection: Connection): Promise<() => Promise<void>> {
  const stream = await connection.newStream(PING)
  let echoed = Promise.withResolvers<void>()
  stream.addEventListener('message', () => echoed.resolve())
  stream.addEventListener('close', () => echoed.resolve())
  return async () => {
    if (stream.status !== 'open') return
    echoed = Promise.withResolvers()
    stream.send(Buffer.alloc(32, 1))
    await withDeadline(echoed.promise, 10_000, 'an echo of the relay')
  }
}

function kindOf(frame: Buffer): string {
  const message = JSON.parse(frame.toString()) as { type?: string; failure?: { code: string } }
  return message.failure?.code ?? message.type ?? 'table'
}
