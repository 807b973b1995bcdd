// SPDX-License-Identifier: Apache-2.0
// For each CEL rule of the room's CRD that applies on creation, a spec that breaks it and one that just satisfies it.

const SECRET = 'valueFrom: {secretKeyRef: {name: s, key: k}}'
const MODE = 'widthPixels: 1920, heightPixels: 1080, framerate: 60, bitrateKbps: 5000'

/** Fields of `spec`, in YAML's flow style. */
export const RULE_CASES: readonly [invalid: string, valid: string][] = [
  ['flavor: custom', 'flavor: custom, runner: {launchCommand: [game]}'],
  [
    'gpu: {mode: none}, video: {encoder: {type: hardware, fallback: deny}}',
    'gpu: {mode: none}, video: {encoder: {type: hardware, fallback: allow}}',
  ],
  ['pipeline: {zeroCopy: true, softwareRender: true}', 'pipeline: {zeroCopy: true}'],
  ['video: {bitDepth: 10}', 'video: {bitDepth: 10, codec: h265}'],
  ['video: {bitrateKbps: 5000, maxBitrateKbps: 4999}', 'video: {bitrateKbps: 5000, maxBitrateKbps: 5000}'],
  ['video: {bitrateKbps: 5000, minBitrateKbps: 5001}', 'video: {bitrateKbps: 5000, minBitrateKbps: 5000}'],
  [`video: {hardwareMode: {${MODE}, maxBitrateKbps: 4999}}`, `video: {hardwareMode: {${MODE}, maxBitrateKbps: 5000}}`],
  ['audio: {bitrateKbps: 64, maxBitrateKbps: 63}', 'audio: {bitrateKbps: 64, maxBitrateKbps: 64}'],
  ['gpu: {cardPath: /dev/dri/card0, index: 0}', 'gpu: {cardPath: /dev/dri/card0, index: -1}'],
  ['gpu: {resourceClaimTemplateName: a, allocation: extendedResource}', 'gpu: {resourceClaimTemplateName: a}'],
  ['gpu: {resourceName: a.io/gpu, allocation: resourceClaim}', 'gpu: {resourceName: a.io/gpu}'],
  ['session: {seats: 3, maxParticipants: 2}', 'session: {seats: 2, maxParticipants: 2}'],
  ['session: {maxDurationSeconds: 59}', 'session: {maxDurationSeconds: 60}'],
  [
    'relayRef: {name: a}, relaySelector: {matchLabels: {constructor: b}}',
    'relaySelector: {matchLabels: {constructor: b}}',
  ],
  ['relayRef: {namespace: a}', 'relayRef: {namespace: a, name: b}'],
  ['relayTokenSecret: {name: a}', 'relayTokenSecret: {name: a}, relayURL: "ws://b"'],
  ['storage: {saves: {existingClaim: a, enabled: false}}', 'storage: {saves: {existingClaim: a, enabled: true}}'],
  ['storage: {home: {name: ada}, saves: {existingClaim: a}}', 'storage: {home: {name: ada}}'],
  ['storage: {library: {image: a, existingClaim: a}}', 'storage: {library: {image: a}}'],
  ['storage: {library: {image: a}, folders: [{path: /games/a}]}', 'storage: {library: {image: a}, folders: []}'],
  ['storage: {files: [{name: a}]}', 'storage: {files: [{name: a, secretKeyRef: {name: a, key: a}}]}'],
  ['storage: {home: {name: Ada}}', 'storage: {home: {name: ada-1}}'],
  ['runner: {env: [{name: A}, {name: PATH}]}', 'runner: {env: [{name: A}, {name: MY_PATH}]}'],
  [`runner: {env: [{name: A, value: "", ${SECRET}}]}`, `runner: {env: [{name: A, ${SECRET}}]}`],
]
