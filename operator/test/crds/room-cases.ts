// SPDX-License-Identifier: Apache-2.0
// What the API server accepts and refuses of a NestriRoom, with its words.

import { VALUE_CASES } from './room-value-cases.ts'
import type { Case } from './support.ts'

const LIVE = { phase: 'Streaming', epoch: 1 }

/** A field that a runner is started with, and a value that it does not have. */
const STARTED_WITH: readonly [field: string, patch: object][] = [
  ['flavor', { flavor: 'heroic' }],
  ['capture', { capture: 'test' }],
  ['runner', { runner: { env: [{ name: 'LANG', value: 'C' }] } }],
  ['display', { display: { framerate: 30 } }],
  ['video.codec', { video: { codec: 'av1' } }],
  ['video.encoder', { video: { encoder: { type: 'software' } } }],
  ['video.rateControl', { video: { rateControl: 'vbr' } }],
  ['video.cqp', { video: { cqp: 20 } }],
  ['video.bitDepth', { video: { bitDepth: 10 } }],
  ['video.latencyControl', { video: { latencyControl: 'highest-quality' } }],
  ['video.keyframeIntervalSeconds', { video: { keyframeIntervalSeconds: 2 } }],
  ['audio', { audio: { channels: 1 } }],
  ['pipeline', { pipeline: { softwareRender: true } }],
  ['gpu', { gpu: { mode: 'none' } }],
  ['storage.saves.enabled', { storage: { saves: { enabled: false } } }],
  ['storage.saves.existingClaim', { storage: { saves: { existingClaim: 'saves' } } }],
  ['storage.saves.mountPath', { storage: { saves: { mountPath: '/home/player' } } }],
  ['storage.home.name', { storage: { home: { name: 'ada' } } }],
  ['storage.library', { storage: { library: { existingClaim: 'games' } } }],
  ['scheduling', { scheduling: { affinity: { podAffinity: {} } } }],
  ['resources', { resources: { limits: { memory: '16Gi' } } }],
  ['input', { input: { uinput: false } }],
]

/** Enough for a change to bitDepth 10 to break no other rule. */
const HARDWARE_MODE = {
  widthPixels: 1920,
  heightPixels: 1080,
  framerate: 60,
  bitrateKbps: 9_000,
  maxBitrateKbps: 12_000,
}
const TEN_BITS = { video: { codec: 'av1' }, pipeline: { zeroCopy: true } }

function beforeOf(field: string): object {
  return field === 'video.bitDepth' ? TEN_BITS : {}
}

const whileRunning: Case[] = STARTED_WITH.map(([field, spec]) => ({
  title: `${field} may change while a runner runs`,
  before: { spec: beforeOf(field), status: LIVE },
  spec,
  refused: [],
}))

const whileSuspended: Case[] = STARTED_WITH.map(([field, spec]) => ({
  title: `${field} changes in a suspended room`,
  before: { spec: { ...beforeOf(field), suspend: true }, status: LIVE },
  spec,
  refused: [],
}))

const everything = Object.assign(
  {},
  ...STARTED_WITH.map(([field, spec]) => (field.includes('.') ? {} : spec)),
) as object

const byPhase: Case[] = [
  ...['Pending', 'Queued', 'Scheduling', 'Suspended', 'Failed'].map((phase) => ({
    title: `a room that is ${phase} has no runner to disturb`,
    before: { status: { phase, epoch: 1 } },
    spec: everything,
    refused: [],
  })),
  ...['Starting', 'Ready', 'Streaming', 'Idle', 'Draining', 'Suspending', 'Terminating'].map((phase) => ({
    title: `a room that is ${phase} may ask for another GPU`,
    before: { status: { phase, epoch: 1 } },
    spec: { gpu: { count: 2 } },
    refused: [],
  })),
  {
    title: 'a change and a suspension come in one write',
    before: { status: LIVE },
    spec: { ...everything, suspend: true },
    refused: [],
  },
  {
    title: 'a change and the end of the suspension come in one write',
    before: { spec: { suspend: true }, status: LIVE },
    spec: { ...everything, suspend: false },
    refused: [],
  },
  {
    title: 'bitrates, session, relay, eviction and a larger volume change under a running runner',
    before: { status: LIVE },
    spec: {
      video: { bitrateKbps: 3000, minBitrateKbps: 400, maxBitrateKbps: 9000 },
      session: { maxParticipants: 8, seats: 2, visibility: 'public', accessGeneration: 1, idleTimeoutSeconds: 60 },
      relayRef: { name: 'attic', namespace: 'relays' },
      disruption: { evictionSafe: 'Always' },
      storage: { saves: { size: '20Gi' } },
    },
    refused: [],
  },
]

const changes: Case[] = [
  {
    title: 'a volume grows, in whatever unit',
    before: { spec: { storage: { saves: { size: '1024Mi' } } } },
    spec: { storage: { saves: { size: '1Gi' } } },
    refused: [],
  },
  {
    title: 'a volume does not shrink',
    before: {},
    spec: { storage: { saves: { size: '9999Mi' } } },
    refused: [
      'spec.storage.saves.size: Invalid value: storage.saves.size can only grow, because a volume cannot shrink',
    ],
  },
  {
    title: 'saved games of a room that has run are kept, suspended or not',
    before: { spec: { suspend: true }, status: { epoch: 1 } },
    spec: { storage: { saves: { retain: false } } },
    refused: [
      'spec.storage.saves.retain: Forbidden: storage.saves.retain cannot be switched off once the room has run, because the volume may hold saved games; delete the PersistentVolumeClaim yourself',
    ],
  },
  {
    title: 'a room that has not run yet may have a volume that goes with it',
    before: { status: { phase: 'Pending', epoch: 0 } },
    spec: { storage: { saves: { retain: false } } },
    refused: [],
  },
  {
    title: 'a volume is kept from now on at any time',
    before: { spec: { storage: { saves: { retain: false } } }, status: LIVE },
    spec: { storage: { saves: { retain: true } } },
    refused: [],
  },
  {
    title: 'the volume of a room that has run keeps its storage class',
    before: { spec: { suspend: true }, status: { epoch: 1, timestamps: { scheduledAt: '2026-05-01T12:00:00Z' } } },
    spec: { storage: { saves: { storageClassName: 'fast' } } },
    refused: [
      'spec.storage.saves.storageClassName: Forbidden: storage.saves.storageClassName cannot change once the room has run, because a volume keeps its class; name another volume in storage.saves.existingClaim',
    ],
  },
  {
    title: 'a mistyped storage class can be corrected while the room has had no node',
    before: { spec: { storage: { saves: { storageClassName: 'fsat' } } }, status: { epoch: 1 } },
    spec: { storage: { saves: { storageClassName: 'fast' } } },
    refused: [],
  },
  {
    title: 'a home grows under a running runner',
    before: { spec: { storage: { home: { name: 'ada' } } }, status: LIVE },
    spec: { storage: { home: { size: '50Gi' } } },
    refused: [],
  },
  {
    title: 'a running room may give up its home',
    before: { spec: { storage: { home: { name: 'ada' } } }, status: LIVE },
    spec: { storage: { home: null } },
    refused: [],
  },
  {
    title: 'void links do not come back',
    before: { spec: { session: { accessGeneration: 3 } } },
    spec: { session: { accessGeneration: 2 } },
    refused: [
      'spec.session.accessGeneration: Invalid value: session.accessGeneration can only rise, because a lower one would make void links good again',
    ],
  },
]

const combinations: Case[] = [
  { title: 'a room needs nothing but a name', spec: {}, refused: [] },
  { title: 'a name of 63 characters fits into labels', name: 'a'.repeat(63), spec: {}, refused: [] },
  {
    title: 'a longer name does not fit into labels',
    name: 'a'.repeat(64),
    spec: {},
    refused: ['Invalid value: metadata.name must have at most 63 characters'],
  },
  {
    title: 'a custom room needs a command',
    spec: { flavor: 'custom' },
    refused: ['spec.runner.launchCommand: Invalid value: flavor custom needs runner.launchCommand'],
  },
  { title: 'a test pattern needs no command', spec: { flavor: 'custom', capture: 'test' }, refused: [] },
  {
    title: 'a hardware encoder without fallback needs a GPU',
    spec: { video: { encoder: { fallback: 'deny' } }, gpu: { mode: 'none' } },
    refused: [
      'spec.gpu.mode: Invalid value: a hardware encoder without fallback needs a GPU; set gpu.mode, or video.encoder.fallback to allow',
    ],
  },
  {
    title: 'a software encoder without fallback needs no GPU',
    spec: { video: { encoder: { type: 'software', fallback: 'deny' } }, gpu: { mode: 'none' } },
    refused: [],
  },
  {
    title: 'zero copy needs a hardware encoder',
    spec: { pipeline: { zeroCopy: true }, video: { encoder: { type: 'software' } } },
    refused: [
      'spec.pipeline.zeroCopy: Invalid value: pipeline.zeroCopy needs video.encoder.type hardware and no pipeline.softwareRender',
    ],
  },
  {
    title: 'zero copy needs a desktop that the GPU renders',
    spec: { pipeline: { zeroCopy: true, softwareRender: true } },
    refused: [
      'spec.pipeline.zeroCopy: Invalid value: pipeline.zeroCopy needs video.encoder.type hardware and no pipeline.softwareRender',
    ],
  },
  {
    title: 'the fields for a hardware encoder are valid without one',
    spec: {
      gpu: { mode: 'none' },
      pipeline: { autoZeroCopy: true, softwareRender: true },
      video: { encoder: { type: 'software' }, matchDevice: true, hardwareMode: HARDWARE_MODE, preferredFormat: 'av1' },
    },
    refused: [],
  },
  {
    title: 'a hardware mode does not start above its highest bitrate',
    spec: { video: { hardwareMode: { ...HARDWARE_MODE, maxBitrateKbps: 8_000 } } },
    refused: [
      'spec.video.hardwareMode.maxBitrateKbps: Invalid value: video.hardwareMode.maxBitrateKbps must be at least bitrateKbps',
    ],
  },
  {
    title: 'ten bits with zero copy and AV1 are possible',
    spec: { ...TEN_BITS, video: { codec: 'av1', bitDepth: 10 } },
    refused: [],
  },
  {
    title: 'ten bits are refused for H.264',
    spec: { pipeline: { zeroCopy: true }, video: { bitDepth: 10 } },
    refused: ['spec.video.bitDepth: Invalid value: video.bitDepth 10 needs video.codec h265 or av1'],
  },
  {
    title: 'H.265 with ten bits needs no zero copy',
    spec: {
      video: { codec: 'h265', bitDepth: 10, h264Profile: 'high', adaptiveResolution: false, secondRendition: false },
    },
    refused: [],
  },
  {
    title: 'the highest video bitrate is not below the first',
    spec: { video: { bitrateKbps: 9000 } },
    refused: ['spec.video.maxBitrateKbps: Invalid value: video.maxBitrateKbps must be at least bitrateKbps'],
  },
  {
    title: 'the lowest video bitrate is not above the first',
    spec: { video: { minBitrateKbps: 7000 } },
    refused: ['spec.video.minBitrateKbps: Invalid value: video.minBitrateKbps must be at most bitrateKbps'],
  },
  {
    title: 'the highest audio bitrate is not below the first',
    spec: { audio: { bitrateKbps: 256 } },
    refused: ['spec.audio.maxBitrateKbps: Invalid value: audio.maxBitrateKbps must be at least bitrateKbps'],
  },
  {
    title: 'a card is named in one way',
    spec: { gpu: { cardPath: '/dev/dri/card0', vendor: 'amd' } },
    refused: ['spec.gpu.cardPath: Invalid value: gpu.cardPath names one GPU already; leave vendor, name and index out'],
  },
  {
    title: 'a claim template is no extended resource',
    spec: { gpu: { allocation: 'extendedResource', resourceClaimTemplateName: 'gpu' } },
    refused: [
      'spec.gpu.resourceClaimTemplateName: Forbidden: gpu.resourceClaimTemplateName needs gpu.allocation auto or resourceClaim',
    ],
  },
  {
    title: 'an extended resource is no claim',
    spec: { gpu: { allocation: 'resourceClaim', resourceName: 'nvidia.com/gpu' } },
    refused: ['spec.gpu.resourceName: Forbidden: gpu.resourceName needs gpu.allocation auto or extendedResource'],
  },
  {
    title: 'players are viewers too',
    spec: { session: { maxParticipants: 2, seats: 3 } },
    refused: ['spec.session.seats: Invalid value: session.seats must be at most maxParticipants'],
  },
  {
    title: 'a session lasts at least a minute',
    spec: { session: { maxDurationSeconds: 59 } },
    refused: [
      'spec.session.maxDurationSeconds: Invalid value: session.maxDurationSeconds must be 0 (no limit) or at least 60',
    ],
  },
  {
    title: 'the time with spectators only can be limited',
    spec: { session: { spectatorTimeoutSeconds: 600 } },
    refused: [],
  },
  { title: 'a session of a minute is possible', spec: { session: { maxDurationSeconds: 60 } }, refused: [] },
  {
    title: 'a relay is named in one way',
    spec: { relayRef: { name: 'attic' }, relayURL: 'wss://relay.example.org' },
    refused: ['spec: Invalid value: at most one of relayRef, relaySelector and relayURL may be set'],
  },
  {
    title: 'a namespace alone names no relay',
    spec: { relayRef: { namespace: 'relays' } },
    refused: ['spec.relayRef.name: Required value: relayRef.namespace needs relayRef.name'],
  },
  {
    title: 'a token is for a relay outside the cluster',
    spec: { relayTokenSecret: { name: 'token' } },
    refused: [
      "spec.relayTokenSecret.name: Forbidden: relayTokenSecret is for relayURL; a NestriRelay's tokens are made by the operator",
    ],
  },
  {
    title: 'a relay outside the cluster may need a token',
    spec: { relayURL: 'wss://relay.example.org', relayTokenSecret: { name: 'token' } },
    refused: [],
  },
  {
    title: 'a volume that is switched off has no claim',
    spec: { storage: { saves: { enabled: false, existingClaim: 'saves' } } },
    refused: ['spec.storage.saves.existingClaim: Forbidden: storage.saves.existingClaim needs storage.saves.enabled'],
  },
  {
    title: 'a game has one home folder',
    spec: { storage: { home: { name: 'ada' }, saves: { existingClaim: 'saves' } } },
    refused: [
      "spec.storage.saves.existingClaim: Forbidden: storage.home takes the place of the room's own saves; leave storage.saves.existingClaim out, or storage.home",
    ],
  },
  ...[{ existingClaim: 'games' }, { readOnly: false }].map((field) => ({
    title: `an image of the game excludes ${JSON.stringify(field)}`,
    spec: { storage: { library: { image: 'registry.example/racer:42', ...field } } },
    refused: [
      'spec.storage.library.image: Forbidden: storage.library.image is read-only, and takes the place of a games volume; leave existingClaim and readOnly out',
    ],
  })),
  {
    title: 'an image of the game excludes folders',
    spec: { storage: { library: { image: 'registry.example/racer:42' }, folders: [{ path: '/games/data' }] } },
    refused: ['spec.storage.folders: Forbidden: a game sees all of storage.library.image; leave storage.folders out'],
  },
  {
    title: 'a file has one source',
    spec: { storage: { files: [{ name: 'settings.ini' }] } },
    refused: ['spec.storage.files[0]: Invalid value: a file needs either configMapKeyRef or secretKeyRef'],
  },
  ...['Ada Lovelace', 'ada.', '../ada', '-ada', ''].map((name) => ({
    title: `a home is not called '${name}'`,
    spec: { storage: { home: { name } } },
    refused: [
      'spec.storage.home.name: Invalid value: name must consist of lower-case letters, digits and hyphens, and begin and end with a letter or digit, e.g. ada',
    ],
  })),
  {
    title: 'a home belongs to somebody',
    spec: { storage: { home: { size: '5Gi' } } },
    refused: ['spec.storage.home.name: Required value'],
  },
  {
    title: "the runner's own variables cannot be set",
    spec: { runner: { env: [{ name: 'NESTRI_EPOCH', value: '9' }, { name: 'DISPLAY' }] } },
    refused: [0, 1].map(
      (i) =>
        `spec.runner.env[${i}].name: Invalid value: names that start with NESTRI_, and RELAY_URL, RESOLUTION, FRAMERATE, DISPLAY, PATH and LD_PRELOAD, belong to the runner`,
    ),
  },
  {
    title: 'a variable has one value',
    spec: { runner: { env: [{ name: 'A', value: '1', valueFrom: { secretKeyRef: { name: 's', key: 'k' } } }] } },
    refused: ['spec.runner.env[0]: Invalid value: at most one of value and valueFrom may be set'],
  },
  {
    title: 'a variable is named once',
    spec: { runner: { env: [{ name: 'A' }, { name: 'A' }] } },
    refused: ['spec.runner.env[1]: Duplicate value: {"name":"A"}'],
  },
]

export const ROOM_CASES: readonly Case[] = [
  ...combinations,
  ...VALUE_CASES,
  ...changes,
  ...whileRunning,
  ...whileSuspended,
  ...byPhase,
]
