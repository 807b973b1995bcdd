// SPDX-License-Identifier: Apache-2.0
// Says what this browser lacks for playing, before somebody starts a game for nothing.

const REMEDY = 'Use a current Chrome, Edge, Firefox or Safari.'

/** Sentences for the player, or undefined if the browser can play. */
export function browserProblem(): string | undefined {
  if (typeof RTCPeerConnection !== 'function')
    return `This browser has no WebRTC, or a setting or extension has switched it off. Games need it for their video. ${REMEDY}`
  if (!('requestVideoFrameCallback' in HTMLVideoElement.prototype))
    return `This browser is too old to tell when a video frame is shown, which games need. ${REMEDY}`
  return undefined
}

/** Whether the browser says that it runs on a TV. */
export function isTv(): boolean {
  return /\bTV\b|SmartTV|GoogleTV|Tizen|Web0S|VIDAA|BRAVIA|\bAFT[A-Z]/i.test(navigator.userAgent)
}
