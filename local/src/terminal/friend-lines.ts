// SPDX-License-Identifier: Apache-2.0
// What the host is told about friends who join. Pure.

import type { JoinResult } from '@nestri/protocol'

/**
 * @param link name of the link that the viewer came by
 * @param ports those that it must reach
 */
export function joinLine({ name, isOutside, result }: JoinResult, link: string, ports: string): string {
  const who = `${name ?? (isOutside ? 'a friend' : 'somebody')} (link ${link}, ${isOutside ? 'from the Internet' : 'on your local network'})`
  if (result === 'video') return `${who} has video`
  return result === 'unanswered'
    ? `${who} has no video: the browser did not accept it; try spec.video.codec h264, or another browser`
    : `${who} has no video: the page arrived, but media does not reach ${ports}; a firewall or proxy is in the way`
}
