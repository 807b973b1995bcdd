// SPDX-License-Identifier: Apache-2.0
// A session request for tests: the test source at 720p60 without sound, changed where a test needs it.

import type { SessionRequest } from '../../src/encoder/contract.ts'
import type { EncoderPreference, VideoSettings } from '../../src/pipeline/settings.ts'

export function aRequest({
  video = {},
  preference = {},
}: {
  video?: Partial<VideoSettings>
  preference?: Partial<EncoderPreference>
} = {}): SessionRequest {
  return {
    source: { kind: 'test' },
    video: {
      cores: 2,
      widthPx: 1280,
      heightPx: 720,
      framerateFps: 60,
      rateControl: 'cbr',
      bitrateKbps: 6000,
      maxBitrateKbps: 8000,
      quantizer: 26,
      latency: 'lowest-latency',
      keyFrameSeconds: 0,
      ...video,
    },
    preference: {
      codec: 'h264',
      element: '',
      type: 'software',
      fallback: 'allow',
      bitDepth: 8,
      h264Profile: 'baseline',
      gpu: { mode: 'shared', vendor: 'auto', index: -1, cardPath: '' },
      frameMemory: 'system',
      excluded: [],
      ...preference,
    },
    audio: null,
    input: null,
    gamepads: null,
    sharesClipboard: false,
    microphone: null,
    stunServer: '',
  }
}
