// SPDX-License-Identifier: Apache-2.0
// An app's ANNOUNCE request.

const USUAL = {
  'x-nv-video[0].clientViewportWd': 1280,
  'x-nv-video[0].clientViewportHt': 720,
  'x-nv-video[0].maxFPS': 60,
  'x-nv-video[0].packetSize': 1360,
  'x-ml-video.configuredBitrateKbps': 10_000,
  'x-nv-vqos[0].bitStreamFormat': 0,
  'x-nv-aqos.packetDuration': 5,
  'x-nv-audio.surround.numChannels': 2,
  'x-ss-general.encryptionEnabled': 7,
}

export function announce(changes: Partial<Record<keyof typeof USUAL, number | string>> = {}): string {
  const lines = Object.entries({ ...USUAL, ...changes }).map(([name, value]) => `a=${name}:${value} \r\n`)
  return `ANNOUNCE streamid=control/13/0 RTSP/1.0\r\nCSeq: 6\r\n\r\n${lines.join('')}`
}
