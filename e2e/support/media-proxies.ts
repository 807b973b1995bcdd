// SPDX-License-Identifier: Apache-2.0
// A bad line in front of a relay: one UDP proxy for each of its media workers, and pages whose media goes through them.

import { freePorts } from '@nestri/runtime'
import { type Impairment, openUdpProxy, type UdpProxy } from '@nestri/testing'
import type { Browser, Page } from 'playwright-core'
import { openProxiedPage } from './browser.ts'
import type { Relay } from './programs.ts'

export interface MediaProxies extends AsyncDisposable {
  /** One for each media worker. */
  all: readonly UdpProxy[]
  impair: (impairment: Partial<Impairment>) => void
  /** `prepare` runs in the page before its own scripts. */
  openPage: (browser: Browser, role: 'player' | 'spectator', prepare?: () => void) => Promise<Page>
}

/** Opens proxies for the two media workers that relays of journeys have. */
export async function openMediaProxies(
  relay: Relay,
  room: string,
  open: (target: number, port: number) => Promise<UdpProxy> = openUdpProxy,
): Promise<MediaProxies> {
  await using stack = new AsyncDisposableStack()
  const first = await freePorts(2)
  const all: UdpProxy[] = []
  for (const worker of [0, 1]) all.push(stack.use(await open(relay.mediaPort + worker, first + worker)))
  const ports = all.map(({ port }, worker) => [relay.mediaPort + worker, port] as const)
  const opened = stack.move()
  return {
    all,
    impair: (impairment) => {
      for (const proxy of all) proxy.impair(impairment)
    },
    openPage: async (browser, role, prepare) =>
      await openProxiedPage(browser, await relay.link(room, role), ports, prepare),
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}
