// SPDX-License-Identifier: Apache-2.0
/// <reference lib="dom" />
// Publishes and plays over HTTP with clients that others wrote: the WHIP and WHEP clients of the npm package whip-whep, in
// Chromium, whose fake camera and microphone are what is published.

import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { waitFor } from '@nestri/runtime'
import { chromium } from 'playwright-core'
import type { Browser, Page } from 'playwright-core'
import { EXECUTABLE } from './chromium-viewer.ts'

const CLIENTS = {
  whip: fileURLToPath(import.meta.resolve('whip-whep/whip.js')),
  whep: fileURLToPath(import.meta.resolve('whip-whep/whep.js')),
}

/** The part of the clients that is used here. */
interface HttpClient {
  publish: (peer: RTCPeerConnection, url: string, token: string) => Promise<void>
  view: (peer: RTCPeerConnection, url: string, token: string) => Promise<void>
  stop: () => Promise<void>
  token: string
  resourceURL: URL
}

interface PageState {
  peer: RTCPeerConnection
  client: HttpClient
}

export interface ClientStats {
  state: string
  /** Video frames sent, or shown. */
  frames: number
  audioPackets: number
  /** Protocol and kind of the remote and the local candidate in use. */
  protocol: string
  localCandidate: string
}

export interface BrowserClient {
  page: Page
  stats: () => Promise<ClientStats>
  /** Waits for so many more frames. */
  flowing: (frames?: number) => Promise<void>
  restart: () => Promise<void>
  stop: () => Promise<void>
}

export interface ClientOptions {
  url: string
  room: string
  token: string
  /** Whether it may use nothing but a TURN server. */
  relayOnly?: boolean
  /** What is published. */
  codec?: 'video/VP8' | 'video/H264'
}

/** Chromium with a fake camera. */
export async function openBrowser(args: readonly string[] = []): Promise<Browser> {
  const media = ['--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream']
  const all = ['--no-sandbox', '--disable-background-networking', ...media, ...args]
  return await chromium.launch({ executablePath: EXECUTABLE, args: all })
}

/** Publishes the fake camera (`whip`) or plays (`whep`) at `url`, on a page of the relay. */
export async function startClient(
  browser: Browser,
  kind: 'whip' | 'whep',
  { url, room, token, relayOnly = false, codec = 'video/VP8' }: ClientOptions,
): Promise<BrowserClient> {
  const page = await browser.newPage()
  await page.goto(`${url}/health`)
  const source = await readFile(CLIENTS[kind], 'utf8')
  await page.evaluate(startInPage, { kind, source, url: `${url}/${kind}/${room}`, token, relayOnly, codec })
  const stats = async (): Promise<ClientStats> => await page.evaluate(statsInPage)
  return {
    page,
    stats,
    flowing: async (frames = 10) => {
      const from = (await stats()).frames
      const isFlowing = async (): Promise<boolean> => (await stats()).frames >= from + frames
      await waitFor(isFlowing, { what: `${frames} frames by ${kind}`, deadlineMs: 15_000, everyMs: 50 })
    },
    restart: async () => await page.evaluate(restartInPage),
    stop: async () => await page.evaluate(stopInPage),
  }
}

interface InPage {
  kind: 'whip' | 'whep'
  source: string
  url: string
  token: string
  relayOnly: boolean
  codec: string
}

/** Runs in the page. */
async function startInPage({ kind, source, url, token, relayOnly, codec }: InPage): Promise<void> {
  const state = globalThis as unknown as PageState
  const module = URL.createObjectURL(new Blob([source], { type: 'text/javascript' }))
  const { WHIPClient, WHEPClient } = (await import(module)) as Record<string, new () => HttpClient>
  state.peer = new RTCPeerConnection({
    bundlePolicy: 'max-bundle',
    iceTransportPolicy: relayOnly ? 'relay' : 'all',
  })
  const Client = kind === 'whip' ? WHIPClient : WHEPClient
  if (Client === undefined) throw new Error(`there is no client for ${kind}`)
  state.client = new Client()
  if (kind === 'whip') {
    const stream = await navigator.mediaDevices.getUserMedia({ video: true, audio: true })
    for (const track of stream.getTracks()) {
      const transceiver = state.peer.addTransceiver(track, { direction: 'sendonly' })
      const codecs = RTCRtpSender.getCapabilities('video')?.codecs ?? []
      if (track.kind !== 'video') continue
      transceiver.setCodecPreferences(codecs.filter(({ mimeType }) => mimeType === codec || mimeType === 'video/rtx'))
    }
    await state.client.publish(state.peer, url, token)
    return
  }
  const video = document.createElement('video')
  Object.assign(video, { muted: true, autoplay: true, srcObject: new MediaStream() })
  document.body.append(video)
  state.peer.ontrack = ({ track }) => (video.srcObject as MediaStream).addTrack(track)
  for (const media of ['audio', 'video']) state.peer.addTransceiver(media, { direction: 'recvonly' })
  await state.client.view(state.peer, url, token)
}

/** Runs in the page. */
async function statsInPage(): Promise<ClientStats> {
  const { peer } = globalThis as unknown as PageState
  // What is decoded need not be what the track shows: the element counts what it was given.
  const shown = document.querySelector('video')?.getVideoPlaybackQuality().totalVideoFrames ?? 0
  const stats = { state: peer.connectionState, frames: shown, audioPackets: 0, protocol: '', localCandidate: '' }
  const report = (await peer.getStats()) as unknown as Map<string, Record<string, unknown>>
  for (const entry of report.values()) {
    const type = entry['type']
    if (type === 'inbound-rtp' || type === 'outbound-rtp') {
      if (entry['kind'] === 'video') stats.frames += Number(entry['framesSent'] ?? 0)
      else stats.audioPackets += Number(entry['packetsReceived'] ?? entry['packetsSent'] ?? 0)
    }
    if (type !== 'transport') continue
    const pair = report.get(String(entry['selectedCandidatePairId']))
    const local = report.get(String(pair?.['localCandidateId']))
    stats.protocol = String(local?.['protocol'])
    stats.localCandidate = String(local?.['candidateType'])
  }
  return stats
}

/** Runs in the page. The client's own `restart` understands no answer with more than one candidate. */
async function restartInPage(): Promise<void> {
  const { peer, client } = globalThis as unknown as PageState
  const local = await peer.createOffer({ iceRestart: true })
  await peer.setLocalDescription(local)
  const lines = (local.sdp ?? '').split('\r\n').filter((line) => /^a=ice-(ufrag|pwd):/.test(line))
  const headers = {
    authorization: `Bearer ${client.token}`,
    'content-type': 'application/trickle-ice-sdpfrag',
    'if-match': '*',
  }
  const body = `${lines.slice(0, 2).join('\r\n')}\r\n`
  const response = await fetch(client.resourceURL, { method: 'PATCH', headers, body })
  if (response.status !== 200) throw new Error(`the restart was answered with ${response.status}`)
  const fragment = await response.text()
  let sdp = peer.remoteDescription?.sdp ?? ''
  for (const name of ['ice-ufrag', 'ice-pwd']) {
    const value = new RegExp(`a=${name}:(\\S+)`).exec(fragment)?.[1] ?? ''
    sdp = sdp.replaceAll(new RegExp(`a=${name}:\\S+`, 'g'), `a=${name}:${value}`)
  }
  await peer.setRemoteDescription({ type: 'answer', sdp })
}

/** Runs in the page. */
async function stopInPage(): Promise<void> {
  await (globalThis as unknown as PageState).client.stop()
}
