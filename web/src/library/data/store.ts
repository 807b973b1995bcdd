// SPDX-License-Identifier: Apache-2.0
// Everything that the library's screens show, and the address that selects the screen.

import { type Fragment, fragmentValue } from '@nestri/protocol'
import type { Greeting, PortalEvents } from '@nestri/protocol/library'
import { linkBase } from './link-base.ts'
import { PageHistory } from './page-history.ts'

export interface Store extends Partial<Omit<PortalEvents, 'clock' | 'signed-out'>> {
  greeting?: Greeting
  /** Whether the portal has not answered for a while. */
  isAway: boolean
  /** Whether `state` is the first one after the connection was lost. */
  followsOutage?: boolean
  /** The title of the person's game, if its session was gone after an outage and the portal knows no reason. */
  interrupted?: string | undefined
  /** The portal's clock minus ours. */
  skewMs: number
  /** A refusal or confirmation, for a few seconds. */
  notice: string
  /** The field that the on-screen keyboard types into. */
  typedField?: HTMLInputElement | HTMLTextAreaElement | undefined
}

const NOTICE_MS = 8_000

export const store: Store = { isAway: false, skewMs: 0, notice: '' }
export const pageHistory: PageHistory = new PageHistory(history, location)
let listener = (): void => undefined
let noticeTimer: ReturnType<typeof setTimeout> | undefined

export function onUpdate(render: () => void): void {
  listener = render
}

export function update(change: Partial<Store> = {}): void {
  Object.assign(store, change)
  listener()
}

export function notify(notice: string): void {
  clearTimeout(noticeTimer)
  noticeTimer = setTimeout(() => update({ notice: '' }), NOTICE_MS)
  update({ notice })
}

export function portalNowMs(): number {
  return Date.now() + store.skewMs
}

/** Stays in the document, because a navigation would end full screen. */
export function go(href: string, how: 'pushState' | 'replaceState' = 'pushState'): void {
  pageHistory.go(href, how)
  update({ notice: '' })
}

export function query(name: string): string | null {
  return pageHistory.address.searchParams.get(name)
}

export function fragment(kind: Fragment['kind']): string | undefined {
  return fragmentValue(pageHistory.address.hash, kind)
}

/** A link for another device. */
export function linkTo(name: 'invite' | 'guest' | 'code' | 'test' | 'party', value: string): string {
  return `${linkBase(location.href, store.state?.url)}/#${name}=${value}`
}
