// SPDX-License-Identifier: Apache-2.0
// Viewers and runners that say nearly the right things on `WS /signal` and `WS /runner`.

import { readFile } from 'node:fs/promises'
import { parseMessage, relayToRunner, relayToViewer } from '@nestri/protocol'
import type { RunnerMessage, ViewerMessage } from '@nestri/protocol'
import { waitFor, withDeadline } from '@nestri/runtime'
import { inviteClaims, runnerClaims } from '@nestri/testing'
import type { GenericSchema } from 'valibot'
import { WebSocket } from 'ws'
import { announceText, helloText } from '../ask.ts'
import { makeOffer, newPeer } from '../http-sessions.ts'
import { statsOf } from '../scrape.ts'
import { mutate } from './mutate.ts'
import { ROOM } from './scene.ts'
import type { Scene } from './scene.ts'
import { addressOf, shareOut } from './tally.ts'
import type { Share, Work } from './tally.ts'

const CLIENTS = 12
/** Below what a socket may say at once: a rate limit is the end of a conversation. */
const LONGEST_TALK = 50
const GOLDEN_OFFER = new URL('../../../src/sdp/golden/webrtcbin-1.22.offer.sdp', import.meta.url)

interface Said {
  type: string
  negotiation?: number
  code?: string
}

interface Talk {
  url: string
  /** What the relay may answer. */
  schema: GenericSchema<unknown, Said>
  /** How a conversation may begin. */
  first: readonly Buffer[]
  /** What may be said after that; `negotiation` is the relay's newest. */
  next: (negotiation: number) => readonly Buffer[]
  /** Those of them whose answer takes longer than the next wrong message, which would end the conversation first. */
  offers?: readonly Buffer[]
}

/** Viewers of the room that is played and of rooms that are not there. */
export async function fuzzViewers({ relay, viewer }: Scene, work: Work): Promise<void> {
  const hellos = [ROOM, ROOM, 'nobody', 'nothing'].map(async (room, i) => {
    const token = await relay.keys.sign(inviteClaims(room, i % 2 === 0 ? 'player' : 'spectator'))
    return Buffer.from(helloText(room, { token }))
  })
  const sdp = await answerTo((await viewer.message('offer')).sdp)
  const next = (negotiation: number): Buffer[] => {
    const messages: ViewerMessage[] = [
      { type: 'answer', negotiation, sdp },
      { type: 'answer', negotiation, sdp },
      { type: 'restart', reason: 'no picture' },
      { type: 'seat-ask', seat: 0 },
      { type: 'seat-grant', seat: 0, to: '01J00000000000000000000000' },
      { type: 'seat-release', seat: 0 },
      { type: 'wake' },
      { type: 'ping', at: 1_234.5 },
    ]
    return messages.map((message) => Buffer.from(JSON.stringify(message)))
  }
  const url = `${relay.url.replace('https:', 'wss:')}/signal`
  const talk = { url, schema: relayToViewer, first: await Promise.all(hellos), next }
  await shareOut(work, CLIENTS, async (share) => await converse(talk, share))
}

/** Runners of rooms that nobody watches. */
export async function fuzzRunners({ relay, plainUrl }: Scene, work: Work): Promise<void> {
  const peer = newPeer()
  const offers = [await readFile(GOLDEN_OFFER, 'utf8'), (await makeOffer(peer, 'SendOnly')).sdp]
  peer.close()
  const rooms = Array.from({ length: 2 * CLIENTS }, (_, i) => `room-${i}`)
  const tokens = await Promise.all(rooms.map(async (room) => await relay.keys.sign(runnerClaims(room))))
  const first = rooms.map((room, i) => Buffer.from(announceText(room, { token: tokens[i] })))
  const encoder = { name: 'x264enc', codec: 'h264', type: 'software', memory: 'system', fallbackReason: '' } as const
  const messages: RunnerMessage[] = [
    ...offers.map((sdp, i) => ({ type: 'offer', negotiation: i + 1, sdp }) as const),
    { type: 'stats', stats: statsOf(60) },
    { type: 'encoder', encoder: { ...encoder, rejected: [{ name: 'nvh264enc', reason: 'there is no GPU' }] } },
    { type: 'interrupted', reason: 'the encoder starts again', stalled: true },
    { type: 'renew', token: tokens[0] ?? '' },
    { type: 'heartbeat' },
  ]
  const next = messages.map((message) => Buffer.from(JSON.stringify(message)))
  const url = `${plainUrl.replace('http:', 'ws:')}/runner`
  const talk = { url, schema: relayToRunner, first, next: () => next, offers: next.slice(0, offers.length) }
  await shareOut(work, CLIENTS, async (share) => await converse(talk, share))
}

/** One connection, until the relay ends it or enough was said. */
async function converse({ url, schema, first, next, offers = [] }: Talk, share: Share): Promise<void> {
  const { random, tally, client } = share
  let negotiation = 1
  using line = await Line.open(url, addressOf(client), (text) => {
    const said = read(schema, text)
    negotiation = said.negotiation ?? negotiation
    tally.heard(said.code ?? said.type)
  })
  const all = [...first, ...next(1)]
  const say = async (message: Buffer): Promise<void> => share.count(await line.say(message, random.chance(0.01)))
  await say(mutate(random, random.pick(random.chance(0.97) ? first : all), all, 0.7))
  for (let left = LONGEST_TALK; left > 0 && line.isOpen && share.more(); left--) {
    const message = mutate(random, random.pick(next(negotiation)), all)
    await say(message)
    if (!offers.some((offer) => offer.equals(message))) continue
    await waitFor(() => !line.isOpen || tally.times('answer') > 0, { what: 'a first answer', deadlineMs: 10_000 })
  }
}

/** A message of the relay. What is none of its protocol is told as such: pages would not understand it. */
function read(schema: GenericSchema<unknown, Said>, text: string): Said {
  try {
    return parseMessage(schema, text)
  } catch (error) {
    return { type: `NONSENSE (${String(error)}: ${text.slice(0, 100)})` }
  }
}

/** A WebSocket whose other end is waited for after each message. */
class Line implements Disposable {
  readonly #socket: WebSocket
  #heard = Promise.withResolvers<boolean>()

  private constructor(socket: WebSocket, onMessage: (text: string) => void) {
    this.#socket = socket
    socket.on('error', () => undefined)
    socket.on('message', (data: Buffer) => onMessage(data.toString()))
    // A ping is answered after what was said before it was handled, and not at all where that was the end.
    socket.on('pong', () => this.#heard.resolve(true))
    socket.on('close', () => this.#heard.resolve(false))
  }

  static async open(url: string, localAddress: string, onMessage: (text: string) => void): Promise<Line> {
    const socket = new WebSocket(url, { rejectUnauthorized: false, localAddress })
    const opened = Promise.withResolvers<void>()
    socket.once('open', opened.resolve)
    socket.once('error', opened.reject)
    const line = new Line(socket, onMessage)
    await withDeadline(opened.promise, 10_000, 'a WebSocket')
    return line
  }

  get isOpen(): boolean {
    return this.#socket.readyState === WebSocket.OPEN
  }

  /** Sends a message; false = it was the last one. */
  async say(message: Buffer, binary: boolean): Promise<boolean> {
    this.#heard = Promise.withResolvers()
    this.#socket.send(message, { binary })
    this.#socket.ping()
    return await withDeadline(this.#heard.promise, 10_000, 'a sign of the relay')
  }

  [Symbol.dispose](): void {
    this.#socket.terminate()
  }
}

/** What a peer answers to an offer of the relay. It is told no address: it would take the place of whom the offer is for. */
export async function answerTo(offer: string): Promise<string> {
  const peer = newPeer()
  const answer = new Promise<string>((resolve) => peer.onLocalDescription((sdp) => resolve(sdp)))
  peer.setRemoteDescription(offer.replaceAll(/^a=(candidate|end-of-candidates).*\r\n/gm, ''), 'offer')
  peer.setLocalDescription('answer')
  try {
    return await withDeadline(answer, 5_000, 'an answer')
  } finally {
    peer.close()
  }
}
