// SPDX-License-Identifier: Apache-2.0
// Real browsers, without a screen. They decode in software, play sound into nowhere, and talk to nobody but the addresses
// that they are given.

import { waitFor } from '@nestri/runtime'
import { OUTPUT } from '@nestri/testing'
import { type Browser, chromium, type Page, type ViewportSize } from 'playwright-core'
// The newest playwright-core speaks to the newest Firefox alone: this one knows Debian's, which is up to a year older.
import { firefox } from 'playwright-esr'
import { baseEnv, CHROMIUM, FIREFOX, VERBOSE } from './config.ts'
import { watchPauses } from './frames.ts'
import type { Relay } from './programs.ts'

/** The command line of a browser: it decodes in software and talks to nobody but who it is told to. */
export const BROWSER_ARGS: readonly string[] = [
  '--no-sandbox',
  '--disable-background-networking',
  '--disable-component-update',
  '--autoplay-policy=no-user-gesture-required',
  '--disable-renderer-backgrounding',
  '--disable-backgrounding-occluded-windows',
  '--disable-features=WebRtcHideLocalIpsWithMdns',
]

/** Starts a headless Chromium. */
export async function openBrowser(): Promise<Browser> {
  return await chromium.launch({ executablePath: CHROMIUM, headless: true, args: [...BROWSER_ARGS] })
}

type Preferences = Readonly<Record<string, string | number | boolean>>

/** Preferences of a Firefox that asks nobody for anything; the rest are those of a new profile. */
const FIREFOX_PREFERENCES: Preferences = {
  'media.gmp-manager.url': '',
  'media.gmp-manager.updateEnabled': false,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'services.settings.server': '',
  // A mouse, which machines without a screen do not have: fine pointer (2) that hovers (4).
  'ui.primaryPointerCapabilities': 6,
  'ui.allPointerCapabilities': 6,
}

/**
 * Starts a headless Firefox as people have it, over WebDriver BiDi. What it needs for H.264 is a plugin that it would
 * download: rooms for it send VP8.
 * @param preferences what its user has set in about:config
 * @param env variables in addition to the base environment
 * @param options with `hasWindow`, it is not headless, and opens a window on the DISPLAY of `env`
 */
export async function openFirefox(
  preferences: Preferences = {},
  env: Readonly<Record<string, string>> = {},
  options: { hasWindow?: boolean } = {},
): Promise<Browser> {
  const browser = await firefox.launch({
    channel: 'moz-firefox',
    executablePath: FIREFOX,
    headless: options.hasWindow !== true,
    env: { ...baseEnv(), ...env },
    firefoxUserPrefs: { ...FIREFOX_PREFERENCES, ...preferences },
  })
  return browser as Browser
}

/** The processor draws these pages, and pays for each of their pixels with each frame: a window for who only looks on. */
export const SMALL_WINDOW = { width: 480, height: 270 } as const

/** Passes the page's console and errors on to OUTPUT. */
export function logPage(page: Page): void {
  const log = (line: string): void => {
    OUTPUT.publish({ source: 'page', line })
    if (VERBOSE) process.stderr.write(`[page] ${line}\n`)
  }
  page.on('console', (message) => log(message.text()))
  page.on('pageerror', (error) => log(String(error)))
}

/** Opens a viewer's link in a page of its own session. */
export async function openPage(
  browser: Browser,
  link: string,
  viewport: ViewportSize = { width: 1280, height: 720 },
): Promise<Page> {
  const context = await browser.newContext({ viewport })
  await watchPauses(context)
  const page = await context.newPage()
  logPage(page)
  await page.goto(link)
  return page
}

/** Opens another link of the page's room. Only the fragment differs, so `goto` returns before the page reloads. */
export async function switchLink(page: Page, link: string): Promise<void> {
  await Promise.all([page.waitForEvent('load'), page.goto(link)])
}

/** Inbound video figures of the page's newest peer connection (W3C webrtc-stats, RTCInboundRtpStreamStats). */
export interface VideoStats {
  framesDecoded: number
  keyFramesDecoded: number
  framesDropped: number
  freezeCount: number
  packetsLost: number
  packetsReceived: number
  bytesReceived: number
  pliCount: number
  jitterBufferDelay: number
  jitterBufferEmittedCount: number
  frameWidth: number
  frameHeight: number
  /** Of sound: grows while something is heard. */
  totalAudioEnergy?: number
}

/** Reads `kind` figures through the page's diagnostics; undefined while nothing arrives. */
export async function inboundStats(page: Page, kind: 'video' | 'audio' = 'video'): Promise<VideoStats | undefined> {
  return await page.evaluate(async (wanted) => {
    const nestri = (window as unknown as { nestri?: { peerConnection: () => RTCPeerConnection | undefined } }).nestri
    const report = await nestri?.peerConnection()?.getStats()
    if (report === undefined) return undefined
    for (const entry of report.values()) {
      const stats = entry as { type: string; kind?: string }
      if (stats.type === 'inbound-rtp' && stats.kind === wanted) return entry as VideoStats
    }
    return undefined
  }, kind)
}

/** Frames of a room so far, read at the moment when the room tells new figures: those of the encoder are a second old. */
export async function countFrames(
  relay: Relay,
  room: string,
  page: Page,
): Promise<{ encoded: number; decoded: number }> {
  const encodedSoFar = async (): Promise<number> => (await relay.room(room))?.stats?.framesEncoded ?? 0
  const before = await encodedSoFar()
  await waitFor(async () => (await encodedSoFar()) !== before, { what: 'new figures', deadlineMs: 5_000, everyMs: 20 })
  const decoded = (await inboundStats(page))?.framesDecoded ?? 0
  return { encoded: await encodedSoFar(), decoded }
}

/** Runs in the page: WebRTC uses only UDP, and each first port is replaced by the second. */
export function replaceMediaPorts(replacements: readonly (readonly [number, number])[]): void {
  const Original = RTCPeerConnection
  window.RTCPeerConnection = class extends Original {
    override async setRemoteDescription(description: RTCSessionDescriptionInit): Promise<void> {
      let sdp = (description.sdp ?? '')
        .split('\r\n')
        .filter((line) => !(line.startsWith('a=candidate') && / tcp /i.test(line)))
        .join('\r\n')
      for (const [from, to] of replacements) sdp = sdp.replaceAll(` ${from} typ`, ` ${to} typ`)
      await super.setRemoteDescription({ type: description.type, sdp })
    }
  }
}

/** Opens a page whose media goes through proxies: the ports of the offer's candidates are replaced as `ports` says. */
export async function openProxiedPage(
  browser: Browser,
  link: string,
  ports: readonly (readonly [number, number])[],
  prepare?: () => void,
): Promise<Page> {
  const context = await browser.newContext({ viewport: { width: 1280, height: 720 } })
  await context.addInitScript(replaceMediaPorts, ports)
  if (prepare !== undefined) await context.addInitScript(prepare)
  const page = await context.newPage()
  logPage(page)
  await page.goto(link)
  await waitFor(async () => ((await inboundStats(page))?.framesDecoded ?? 0) > 30, {
    what: 'a picture',
    deadlineMs: 30_000,
  })
  return page
}
