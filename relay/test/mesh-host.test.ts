// SPDX-License-Identifier: Apache-2.0
// Real libp2p nodes on loopback: how relays find each other, who is let in, and what they can do to each other.

import assert from 'node:assert/strict'
import { stat, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { MESH_PROTOCOLS, MESH_TOPICS } from '@nestri/protocol'
import { createLogger, freePorts, waitFor, withDeadline } from '@nestri/runtime'
import type { MeshStream } from '../src/mesh/contract.ts'
import { openIdentity } from '../src/mesh/identity.ts'
import { aFolder, aMesh, startNode, together } from './support/mesh-node.ts'
import type { MeshNode } from './support/mesh-node.ts'

const log = createLogger('test', 'silent')
const soon = (): AbortSignal => AbortSignal.timeout(20_000)
const bytes = (text: string): Uint8Array => Buffer.from(text)

/** Two connected nodes of one mesh. */
async function aPair(): Promise<AsyncDisposable & { a: MeshNode; b: MeshNode }> {
  await using stack = new AsyncDisposableStack()
  const mesh = stack.use(await aMesh())
  const a = stack.use(await startNode({ keys: mesh.path }))
  const b = stack.use(await startNode({ keys: mesh.path, peers: [a.endpoint] }))
  await together(a, b)
  const all = stack.move()
  return { a, b, [Symbol.asyncDispose]: async () => await all.disposeAsync() }
}

describe('relays find each other', { concurrency: true }, () => {
  test('all of them when each is told of one', async () => {
    await using mesh = await aMesh()
    await using a = await startNode({ keys: mesh.path })
    await using b = await startNode({ keys: mesh.path, peers: [a.endpoint] })
    await together(a, b)
    const changes: [string, boolean][] = []
    a.host.onPeer((peer, connected) => changes.push([peer, connected]))
    {
      await using c = await startNode({ keys: mesh.path, peers: [`localhost:${a.port}`] })
      await together(a, b, c)
      assert.deepEqual(changes, [[c.host.id, true]])
    }
    await waitFor(() => changes.length === 2, { what: 'the end of the third relay', deadlineMs: 20_000 })
    assert.equal(changes[1]?.[1], false)
    await together(a, b)
  })

  test('also those that join at the same moment', async () => {
    await using mesh = await aMesh()
    await using stack = new AsyncDisposableStack()
    const first = stack.use(await startNode({ keys: mesh.path }))
    const joining = Array.from({ length: 4 }, async () => {
      return stack.use(await startNode({ keys: mesh.path, peers: [first.endpoint] }))
    })
    await together(first, ...(await Promise.all(joining)))
  })

  test('again after a restart, by what they remember alone', async () => {
    await using mesh = await aMesh()
    await using folder = await aFolder()
    await using a = await startNode({ keys: mesh.path })
    const first = await startNode({ keys: mesh.path, persistDir: folder.path, peers: [a.endpoint] })
    await together(a, first)
    await waitFor(async () => (await stat(join(folder.path, 'peerstore.json')).catch(() => undefined)) !== undefined, {
      what: 'the list of known relays',
      deadlineMs: 15_000,
    })
    await first[Symbol.asyncDispose]()
    await using second = await startNode({ keys: mesh.path, persistDir: folder.path })
    await together(a, second)
    assert.equal(second.host.id, first.host.id)
  })

  test('when one of them comes back', async () => {
    await using mesh = await aMesh()
    await using folder = await aFolder()
    const options = { keys: mesh.path, persistDir: folder.path, port: await freePorts() }
    const first = await startNode(options)
    await using b = await startNode({ keys: mesh.path, peers: [first.endpoint] })
    await together(first, b)
    await first[Symbol.asyncDispose]()
    await waitFor(() => b.host.peers.length === 0, { what: 'the loss', deadlineMs: 20_000 })
    await using again = await startNode(options)
    await together(again, b)
  })

  test('by the addresses of a name, also those that come later', async () => {
    await using mesh = await aMesh()
    const port = await freePorts()
    const addresses = ['127.0.0.2', '127.0.0.3']
    const options = { keys: mesh.path, port, dns: `relays.example:${port}`, lookUp: async () => addresses }
    await using a = await startNode({ ...options, address: '127.0.0.2' })
    await using b = await startNode({ ...options, address: '127.0.0.3' })
    await together(a, b)
    await using c = await startNode({ ...options, address: '127.0.0.4', lookUp: async () => [] })
    addresses.push('127.0.0.4')
    await together(a, b, c)
  })

  test('through a third one, where neither can reach the other', async () => {
    await using mesh = await aMesh()
    await using hub = await startNode({ keys: mesh.path })
    const hidden = { keys: mesh.path, peers: [hub.endpoint], announce: () => [] }
    await using a = await startNode(hidden)
    await together(a, hub)
    await using b = await startNode(hidden)
    await together(a, b, hub)
    const served = Promise.withResolvers<MeshStream>()
    a.host.serve(MESH_PROTOCOLS.room, served.resolve)
    const stream = await b.host.open(a.host.id, MESH_PROTOCOLS.room, soon())
    stream.send({ hello: 1 })
    assert.equal((await served.promise).remoteAddress, undefined)
  })
})

describe('only members are let in', { concurrency: true }, () => {
  /** Whether `node` may open a stream to `other`, or why not. */
  async function refusalOf(node: MeshNode, other: MeshNode): Promise<string> {
    return await node.host.open(other.host.id, MESH_PROTOCOLS.room, soon()).then(
      () => 'let in',
      (error: Error) => error.message,
    )
  }

  test('a relay with the key of another mesh is refused, whoever dials', async () => {
    await using mesh = await aMesh()
    await using other = await aMesh()
    await using a = await startNode({ keys: mesh.path })
    const endpoint = `/ip4/127.0.0.1/tcp/${a.port}/p2p/${a.host.id}`
    await using outsider = await startNode({ keys: other.path, peers: [endpoint] })
    await using open = await startNode({ peers: [endpoint] })
    a.host.serve(MESH_PROTOCOLS.room, () => assert.fail('a stranger has a stream'))
    assert.match(await refusalOf(outsider, a), /does not belong to the mesh: .*not signed by a key/)
    assert.match(await refusalOf(open, a), /does not belong to the mesh: .*none was sent/)
    await using b = await startNode({ keys: mesh.path, peers: [`/ip4/127.0.0.1/tcp/${open.port}/p2p/${open.host.id}`] })
    assert.match(await refusalOf(b, open), /does not belong to the mesh/)
    assert.deepEqual([a.host.peers, b.host.peers, outsider.host.peers, open.host.peers], [[], [], [], []])
  })

  test('a list of peer ids keeps other members out', async () => {
    await using mesh = await aMesh()
    await using friend = await startNode({ keys: mesh.path })
    await using a = await startNode({ keys: mesh.path, allow: [friend.host.id], peers: [friend.endpoint] })
    await together(a, friend)
    const endpoint = `/ip4/127.0.0.1/tcp/${a.port}/p2p/${a.host.id}`
    await using member = await startNode({ keys: mesh.path, peers: [endpoint] })
    assert.notEqual(await refusalOf(member, a), 'let in')
    await waitFor(() => member.host.peers.length === 0, { what: 'the refusal', deadlineMs: 15_000 })
    assert.deepEqual(a.host.peers, [friend.host.id])
  })

  test('whoever speaks another libp2p, or says nothing after the first words, is let go', async () => {
    await using a = await startNode()
    const hello = Buffer.from('\u0013/multistream/1.0.0\n')
    const foreign = connect(a.port, '127.0.0.1', () => foreign.write(Buffer.concat([hello, bytes('\u0007/noise\n')])))
    let said = ''
    foreign.setEncoding('utf8').on('data', (chunk: string) => {
      said += chunk
    })
    await waitFor(() => said.includes('na\n'), { what: 'the refusal of plain Noise', deadlineMs: 15_000 })
    const junk = connect(a.port, '127.0.0.1', () => junk.write(Buffer.concat([hello, Buffer.alloc(4_096, 0xff)])))
    const closed = [foreign, junk].map(
      async (socket) =>
        await new Promise((resolve) =>
          socket
            .on('error', () => undefined)
            .resume()
            .once('close', resolve),
        ),
    )
    await withDeadline(Promise.all(closed), 20_000, 'the end')
    await using b = await startNode({ peers: [a.endpoint] })
    await together(a, b)
  })
})

describe('a stream between relays', () => {
  /** A stream from `b` to `a`, both ends. */
  async function aStream({ a, b }: { a: MeshNode; b: MeshNode }): Promise<{ near: MeshStream; far: MeshStream }> {
    const served = Promise.withResolvers<MeshStream>()
    a.host.serve(MESH_PROTOCOLS.directory, served.resolve)
    const near = await b.host.open(a.host.id, MESH_PROTOCOLS.directory, soon())
    return { near, far: await served.promise }
  }
  const ended = async (stream: MeshStream): Promise<string> =>
    await withDeadline(new Promise((resolve) => stream.onClosed(resolve)), 20_000, 'the end')

  test('carries messages both ways in order, with who and where the other end is', async () => {
    await using pair = await aPair()
    const { near, far } = await aStream(pair)
    assert.deepEqual([near.peer, far.peer], [pair.a.host.id, pair.b.host.id])
    assert.deepEqual([near.remoteAddress, far.remoteAddress], ['127.0.0.1', '127.0.0.1'])
    far.onMessage((message) => far.send({ echo: message }))
    const heard: unknown[] = []
    near.onMessage((message) => heard.push(message))
    const sent = Array.from({ length: 200 }, (_, i) => ({ i, text: 'x'.repeat((i * 331) % 60_000) }))
    for (const [i, message] of sent.entries()) {
      near.send(message)
      if (i % 10 === 9) await waitFor(() => heard.length > i, { what: `echo ${i}`, deadlineMs: 20_000, everyMs: 1 })
    }
    assert.deepEqual(
      heard,
      sent.map((echo) => ({ echo })),
    )
    near.close()
    assert.match(await ended(far), /ended the stream/)
    far.send({ late: true })
    near.send({ late: true })
  })

  test('ends for both when the relay at its other end is gone', async () => {
    await using pair = await aPair()
    const { near } = await aStream(pair)
    const end = ended(near)
    await pair.a[Symbol.asyncDispose]()
    await end
  })

  test('is cut for a peer that does not read, for junk, and where its handler throws; the relays stay', async () => {
    await using pair = await aPair()
    const { a, b } = pair
    const served: MeshStream[] = []
    a.host.serve(MESH_PROTOCOLS.room, (stream) => {
      served.push(stream)
      if (served.length === 1) stream.onMessage(() => assert.fail('on purpose'))
      if (served.length === 2) throw new Error('on purpose')
    })
    const throwing = await b.host.open(a.host.id, MESH_PROTOCOLS.room, soon())
    throwing.send({})
    await ended(throwing)
    await ended(await b.host.open(a.host.id, MESH_PROTOCOLS.room, soon()))
    const unread = await b.host.open(a.host.id, MESH_PROTOCOLS.room, soon())
    for (let i = 0; i < 100; i++) unread.send({ text: 'x'.repeat(60_000) })
    assert.match(await ended(unread), /is not reading/)
    const tooLarge = await b.host.open(a.host.id, MESH_PROTOCOLS.room, soon())
    tooLarge.send({ text: 'x'.repeat(70_000) })
    tooLarge.close()
    await assert.rejects(b.host.open(a.host.id, MESH_PROTOCOLS.directory, soon()), { code: 'ERR_MESH_PEER' })
    await assert.rejects(b.host.open('12D3KooWnobody', MESH_PROTOCOLS.room, soon()), { code: 'ERR_MESH_PEER' })
    await together(a, b)
  })
})

describe('gossip', () => {
  test('reaches all members with the name of who said it, and survives junk and handlers that throw', async () => {
    await using pair = await aPair()
    const { a, b } = pair
    const heard: [string, string][] = []
    a.host.subscribe(MESH_TOPICS.rooms, {
      accepts: (_, data) => {
        if (data.length === 0) throw new Error('on purpose')
        return data[0] !== 0xff
      },
      onMessage: (from, data) => {
        heard.push([from, Buffer.from(data).toString()])
        throw new Error('on purpose')
      },
    })
    b.host.subscribe(MESH_TOPICS.rooms, { accepts: () => true, onMessage: () => undefined })
    const said = (text: string): boolean => heard.some(([from, output]) => from === b.host.id && output === text)
    const publish = async (text: string): Promise<void> => {
      await waitFor(
        () => {
          b.host.publish(MESH_TOPICS.rooms, bytes(text))
          return said(text)
        },
        { what: `hearing ${text}`, deadlineMs: 20_000, everyMs: 100 },
      )
    }
    await publish('one')
    b.host.publish(MESH_TOPICS.rooms, new Uint8Array())
    b.host.publish(MESH_TOPICS.rooms, Buffer.alloc(1_000, 0xff))
    b.host.publish(MESH_TOPICS.rooms, Buffer.alloc(70_000))
    b.host.publish(MESH_TOPICS.rooms, Buffer.alloc(64 * 1024, 'y'))
    b.host.publish('no-topic-of-ours', bytes('x'))
    await publish('two')
    await waitFor(() => heard.some(([, output]) => output.length === 64 * 1024), {
      what: 'the long one',
      deadlineMs: 15_000,
    })
    assert.ok(heard.every(([, output]) => !output.includes('\ufffd')))
  })
})

describe('the identity of a relay', () => {
  test('survives a restart in a file that only its owner reads, until a new one is asked for', async () => {
    await using folder = await aFolder()
    const file = join(folder.path, 'identity.key')
    const first = await openIdentity(folder.path, false, log)
    assert.equal((await stat(file)).mode & 0o777, 0o600)
    const publicKey = first.publicKey.toString()
    assert.equal((await openIdentity(folder.path, false, log)).publicKey.toString(), publicKey)
    assert.notEqual((await openIdentity(folder.path, true, log)).publicKey.toString(), publicKey)
    assert.equal((await stat(file)).mode & 0o777, 0o600)
  })

  test('is never replaced silently: a broken file is an error that names it', async () => {
    await using folder = await aFolder()
    await writeFile(join(folder.path, 'identity.key'), 'junk')
    await assert.rejects(openIdentity(folder.path, false, log), { code: 'ERR_IDENTITY', message: /identity\.key/ })
  })

  test('a broken list of known relays is ignored', async () => {
    await using folder = await aFolder()
    await writeFile(join(folder.path, 'peerstore.json'), '{"peers":[{"id":1}]}')
    await using node = await startNode({ persistDir: folder.path })
    assert.deepEqual(node.host.peers, [])
  })
})
