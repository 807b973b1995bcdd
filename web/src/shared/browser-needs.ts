// SPDX-License-Identifier: Apache-2.0
// Says what this browser lacks for playing, before somebody starts a game for nothing.

const REMEDY = 'Use a current Chrome, Edge, Firefox or Safari.'

/** Sentences for the player, or undefined if the browser can play. */
export function browserProblem(): string | undefined {
  const obstacle = webCodecsProblem()
  if (typeof RTCPeerConnection !== 'function' && obstacle !== undefined)
    return `This browser has no WebRTC, or a setting or extension has switched it off. ${obstacle} ${REMEDY}`
  if (!('requestVideoFrameCallback' in HTMLVideoElement.prototype))
    return `This browser is too old to tell when a video frame is shown, which games need. ${REMEDY}`
  return undefined
}

/** Why video cannot come over the page's WebSocket, as a sentence, or undefined if it can. */
export function webCodecsProblem(): string | undefined {
  if (!isSecureContext) return socketProblem('HTTPS')
  return 'VideoDecoder' in globalThis ? undefined : socketProblem('a browser with WebCodecs')
}

/** Says what video over the WebSocket needs and lacks. */
export function socketProblem(need: string): string {
  return `Video by WebSocket needs ${need}.`
}

/** Whether the browser says that it runs on a TV. */
export function isTv(): boolean {
  return /\bTV\b|SmartTV|GoogleTV|Tizen|Web0S|VIDAA|BRAVIA|\bAFT[A-Z]/i.test(navigator.userAgent)
}
