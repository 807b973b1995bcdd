// SPDX-License-Identifier: Apache-2.0
// Chooses the library's address for links to other devices. Pure.

/** Whether only this machine can open the link. */
export function isLoopback(link: string): boolean {
  return /^\w+:\/\/(([\w.-]+\.)?localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\])[:/]/.test(link)
}

/** A page that was opened by a LAN address passes that on, because the `.local` name may not resolve in this network. */
export function linkBase(page: string, announced: string | undefined): string {
  const own = new URL('.', page)
  const prefersOwn = announced === undefined || (/\.local(:\d+)?$/.test(announced) && !isLoopback(page))
  return (prefersOwn ? own.href : announced).replace(/\/$/, '')
}

/** For a phone beside this screen. Many routers do not lead from the inside to their public address, so the page's own wins. */
export function nearbyBase(page: string, announced: string | undefined): string {
  return linkBase(page, isLoopback(page) ? announced : undefined)
}
