// SPDX-License-Identifier: Apache-2.0
// Renders the runner pod of a room. It passes Pod Security `restricted`; the one exception, for launchers that build a
// sandbox of their own, is the administrator's to allow. Pure.

import { createHash } from 'node:crypto'
import { sessionEnv } from '@nestri/homes'
import { NESTRI_ROOM_DEFAULT_SPEC, toStreamerEnv } from '@nestri/protocol'
import { savesLimits } from '@nestri/protocol/library'
import { parseAnnotation } from '../../api/annotations.ts'
import { FRESH_LABEL, GAME_LABEL, SAVES_LIMITS_ANNOTATION } from '../../api/game.ts'
import { ANNOTATIONS, EVICTION_LABEL, GPU_LABEL, relayRoomName, roomLabels } from '../../api/labels.ts'
import { limitsOf, nodeSelectorOf, podAccount, podMetadata } from '../../api/pod-parts.ts'
import { childNames } from '../../api/room.ts'
import type { Room } from '../../api/room.ts'
import type { Applied } from '../../kube/contract.ts'
import type { Pod } from '../../kube/objects.ts'
import { quantityValue } from '../../kube/quantity.ts'
import type { RoomConfig } from '../state/config.ts'
import { FOLDERS_ANNOTATION, foldersDigest } from '../state/confinement.ts'
import { claimDigest, resourceOf } from '../state/gpu.ts'
import type { ClaimedGpu, GpuChoice } from '../state/gpu.ts'
import { hasLauncher, usesSandbox } from '../state/launchers.ts'
import { affinityOf } from './affinity.ts'
import type { HomeNodes } from './affinity.ts'
import { gameVariables } from './game-env.ts'
import { gamesVolume, literal } from './games-volume.ts'

/** What a runner pod is made of. */
export interface RunnerPod {
  room: Room
  epoch: number
  /** RELAY_URL. */
  relayURL: string
  /** Leads to any pod of the relay; empty = there are none that know each other. */
  relayFallback: string
  /** Node of the relay pod, near which the runner likes to be. */
  relayNode: string | undefined
  homeNodes?: HomeNodes | undefined
  /** Secret and key with the runner token; undefined = the relay wants none. */
  token: { secret: string; key: string } | undefined
  /** What was signed, for a later operator. */
  access: string
  gpu: Exclude<GpuChoice, { kind: 'missing' }>
  /** Whether the cluster offers the input device. */
  inputDevice: boolean
  /** Whether it runs in a user namespace of its own; one with a sandbox always does. */
  userNamespace: boolean
  config: RoomConfig
}

const USER = 1000
const RUN_DIR = `/run/user/${USER}`
const TOKEN_DIR = '/run/nestri'
/** Of the pod's grace period, what everything but the game needs to end. */
const REST_SECONDS = 5
/** The desktop's, the browser's and GStreamer's shared frames. */
const SHM_SIZE = '1Gi'
/** A game launcher is a browser too, and Proton's fsync keeps its state there. */
const LAUNCHER_SHM_SIZE = '2Gi'
/** Keeps a game from filling its node's disk, and is large enough for installers that unpack there. */
const TMP_SIZE = '10Gi'

/** Image of the runner; undefined where neither the room nor the operator names one. */
export function imageOf({ spec }: Room, config: RoomConfig): string | undefined {
  const image = spec.runner.image || config.runnerImages[spec.flavor]
  return image === '' ? undefined : image
}

/** Reference by which the garbage collector knows that an object belongs to the room. */
export function ownerOf({ apiVersion, kind, metadata }: Room): object {
  return { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true, blockOwnerDeletion: true }
}

/** Name of the claim with the game's home folder; undefined = it is not kept. */
export function savesClaim({ spec, metadata }: Room): string | undefined {
  const { saves, home } = spec.storage
  if (home !== undefined) return `${home.name}-home`
  if (!saves.enabled) return undefined
  return saves.existingClaim === '' ? childNames.saves(metadata.name) : saves.existingClaim
}

/** The pod, for a create: a runner's pod never changes. */
export function renderPod(pod: RunnerPod): Applied {
  const { room, gpu, config } = pod
  const { scheduling, session } = room.spec
  const name = childNames.pod(room.metadata.name)
  const { prepare } = gamesVolume(pod)
  const optional = {
    // With the runner's resources, it changes neither the pod's quota nor its class of service.
    ...(prepare && {
      initContainers: [{ ...container({ ...pod, gpu: { kind: 'none' }, inputDevice: false }), ...prepare }],
    }),
    ...(scheduling.priorityClassName === '' ? {} : { priorityClassName: scheduling.priorityClassName }),
    ...(scheduling.schedulerName === '' ? {} : { schedulerName: scheduling.schedulerName }),
    ...(gpu.kind === 'none' || gpu.runtimeClass === '' ? {} : { runtimeClassName: gpu.runtimeClass }),
    ...(pod.userNamespace || usesSandbox(pod) ? { hostUsers: false } : {}),
    ...(config.imagePullSecrets.length === 0
      ? {}
      : { imagePullSecrets: config.imagePullSecrets.map((secret) => ({ name: secret })) }),
    ...(gpu.kind === 'resourceClaim'
      ? { resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: templateOf(room, gpu) }] }
      : {}),
  }
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: room.metadata.namespace ?? '',
      ...podMetadata(room.spec.pod, { labels: podLabels(pod), annotations: podAnnotations(pod) }),
      ownerReferences: [ownerOf(room)],
    },
    spec: {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: session.terminationGracePeriodSeconds,
      ...podAccount(room.spec.pod),
      enableServiceLinks: false,
      nodeSelector: nodeSelectorOf(scheduling.nodeSelector, room.spec.runner.image, config.imageArchitecture),
      tolerations: tolerations(pod),
      affinity: affinityOf(pod),
      securityContext: podSecurity(pod),
      containers: [container(pod)],
      volumes: volumes(pod),
      ...optional,
    },
  } as Applied
}

/** ResourceClaimTemplate of the pod. */
export function templateOf({ metadata }: Room, gpu: ClaimedGpu): string {
  return gpu.template === '' ? childNames.gpuTemplate(metadata.name, claimDigest(gpu)) : gpu.template
}

function podLabels({ room: { metadata, spec }, gpu }: RunnerPod): Record<string, string> {
  return {
    ...roomLabels(metadata.name),
    ...(gpu.kind !== 'none' && { [GPU_LABEL]: 'true' }),
    [EVICTION_LABEL]: String(spec.disruption.evictionSafe !== 'Never'),
    ...(spec.scheduling.queueName === '' ? {} : { 'kueue.x-k8s.io/queue-name': spec.scheduling.queueName }),
  }
}

function podAnnotations({ room, epoch, relayURL, access, gpu, config }: RunnerPod): Record<string, string> {
  const folders = foldersDigest(room.spec, config)
  const mayGoAnyTime = room.spec.disruption.evictionSafe === 'Always'
  return {
    [ANNOTATIONS.epoch]: String(epoch),
    [ANNOTATIONS.relayURL]: relayURL,
    [ANNOTATIONS.access]: access,
    [ANNOTATIONS.spec]: specDigest(room),
    [ANNOTATIONS.settings]: settingsDigest(room),
    ...(folders !== undefined && { [FOLDERS_ANNOTATION]: folders }),
    ...(room.spec.session.restartPolicy === 'Never' && { [ANNOTATIONS.restartPolicy]: 'Never' }),
    // One for the cluster autoscaler, one for Karpenter, which moves pods also to save money.
    'cluster-autoscaler.kubernetes.io/safe-to-evict': String(mayGoAnyTime),
    ...(mayGoAnyTime ? {} : { 'karpenter.sh/do-not-disrupt': 'true' }),
    ...(gpu.kind === 'none'
      ? {}
      : {
          [ANNOTATIONS.gpuVendor]: gpu.vendor,
          [ANNOTATIONS.gpuAllocation]: gpu.kind,
          [ANNOTATIONS.gpuResource]: resourceOf(gpu),
          ...(gpu.count > 1 && { [ANNOTATIONS.gpuCount]: String(gpu.count) }),
        }),
  }
}

/**
 * Nodes with GPUs are often tainted, so that nothing else runs there: with the resource's name, and with that of the whole
 * GPU also where shares, slices or claims are handed out.
 */
export function tolerations(
  pod: Pick<RunnerPod, 'room' | 'gpu' | 'config' | 'homeNodes'>,
): Room['spec']['scheduling']['tolerations'] {
  const { room, gpu, config, homeNodes } = pod
  const keys = new Set([
    ...(gpu.kind === 'extendedResource' ? [gpu.resource] : []),
    ...(gpu.kind === 'none' ? (homeNodes?.taints ?? []) : config.gpu[gpu.vendor].resources),
  ])
  const ours = [...keys].map((key) => ({ key, operator: 'Exists', effect: 'NoSchedule' }) as const)
  return [...room.spec.scheduling.tolerations, ...ours]
}

/** The user of every pod that writes to a home. */
export function podUser({ platformIds }: RoomConfig): object {
  return {
    runAsNonRoot: true,
    ...(platformIds ? {} : { runAsUser: USER, runAsGroup: USER, fsGroup: USER }),
    fsGroupChangePolicy: 'OnRootMismatch',
  }
}

function podSecurity(pod: RunnerPod): object {
  const { deviceGroups } = pod.config
  return {
    ...podUser(pod.config),
    ...(deviceGroups.length === 0 || pod.gpu.kind === 'none' ? {} : { supplementalGroups: [...deviceGroups] }),
    seccompProfile: usesSandbox(pod)
      ? { type: 'Localhost', localhostProfile: pod.config.sandboxSeccompProfile }
      : { type: 'RuntimeDefault' },
  }
}

function container(pod: RunnerPod): object {
  const { room, config } = pod
  return {
    name: 'runner',
    image: imageOf(room, config) ?? '',
    imagePullPolicy: pullPolicyOf(room, config),
    env: environment(pod),
    resources: resourcesOf(pod),
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      readOnlyRootFilesystem: true,
      // The launcher's sandbox mounts a /proc of its own, which a masked one does not allow; the runtime's AppArmor profile
      // allows no mount at all.
      ...(usesSandbox(pod) ? { procMount: 'Unmasked', appArmorProfile: { type: 'Unconfined' } } : {}),
    },
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: mounts(pod),
  }
}

/** A room that names no image and no policy either takes both from the operator's configuration. */
function pullPolicyOf({ spec: { runner } }: Room, { imagePullPolicy }: RoomConfig): string {
  return runner.image === '' && runner.imagePullPolicy === 'IfNotPresent' ? imagePullPolicy : runner.imagePullPolicy
}

/** The game's variables first: none of them can replace one of the runner's. */
function environment({ room, epoch, relayURL, relayFallback, token, gpu, config }: RunnerPod): object[] {
  const { metadata, spec } = room
  // A pod sees its node's cards in sysfs, and would report that it cannot open them.
  const mode = spec.gpu.mode === 'auto' && gpu.kind === 'none' ? 'none' : spec.gpu.mode
  const streamer = toStreamerEnv(
    { ...spec, gpu: { ...spec.gpu, mode } },
    {
      relayUrl: relayURL,
      relayFallback,
      room: relayRoomName({ namespace: metadata.namespace ?? '', name: metadata.name }),
      epoch,
      runDir: RUN_DIR,
      graceSeconds: Math.max(0, spec.session.terminationGracePeriodSeconds - REST_SECONDS),
      auth: token === undefined ? 'open' : 'token',
      ...(token === undefined ? {} : { tokenFile: `${TOKEN_DIR}/token` }),
    },
  )
  const own = {
    HOME: spec.storage.saves.mountPath,
    ...(gpu.kind === 'none' ? {} : gpu.env),
    ...streamer,
    ...savesEnv(room),
    ...gamesVolume({ room, config }).env,
  }
  const all = [
    ...gameVariables(spec.runner.env, new Set(Object.keys(own))),
    ...Object.entries(own).map(([name, value]) => ({ name, value })),
  ]
  return all.map((one) => (one.value === undefined ? one : { ...one, value: literal(one.value) }))
}

function savesEnv({ metadata: { name, labels = {}, annotations }, spec }: Room): Record<string, string> {
  const game = labels[GAME_LABEL]
  if (game === undefined || spec.storage.home === undefined) return {}
  const limits = parseAnnotation(savesLimits, annotations?.[SAVES_LIMITS_ANNOTATION])
  return sessionEnv({ game, room: name, fresh: FRESH_LABEL in labels, copiedBy: 'runner', savesLimits: limits })
}

function resourcesOf({ room, gpu, inputDevice, config }: RunnerPod): object {
  const { requests } = room.spec.resources
  const limits = limitsOf(room.spec.resources, NESTRI_ROOM_DEFAULT_SPEC.resources.limits)
  const devices = {
    ...(gpu.kind === 'extendedResource' ? { [gpu.resource]: String(gpu.count) } : {}),
    ...(inputDevice && room.spec.input.uinput ? { [config.inputResource]: '1' } : {}),
  }
  return {
    requests: { ...requests, ...devices },
    limits: { ...limits, ...devices },
    ...(gpu.kind === 'resourceClaim' ? { claims: [{ name: 'gpu' }] } : {}),
  }
}

function mounts({ room, token, config }: RunnerPod): object[] {
  const { saves } = room.spec.storage
  return [
    { name: 'home', mountPath: saves.mountPath },
    { name: 'tmp', mountPath: '/tmp' },
    { name: 'run', mountPath: RUN_DIR },
    { name: 'shm', mountPath: '/dev/shm' },
    ...(token === undefined ? [] : [{ name: 'token', mountPath: TOKEN_DIR, readOnly: true }]),
    ...gamesVolume({ room, config }).mounts,
  ]
}

function tmpSize({ spec: { resources } }: Room): string {
  const limit = resources.limits['ephemeral-storage']
  if (limit !== undefined) return String(limit)
  const request = String(resources.requests['ephemeral-storage'] ?? 0)
  return (quantityValue(request) ?? 0n) > (quantityValue(TMP_SIZE) ?? 0n) ? request : TMP_SIZE
}

function volumes({ room, token }: RunnerPod): object[] {
  const { library } = room.spec.storage
  const saves = savesClaim(room)
  return [
    { name: 'home', ...(saves === undefined ? { emptyDir: {} } : { persistentVolumeClaim: { claimName: saves } }) },
    { name: 'tmp', emptyDir: { sizeLimit: tmpSize(room) } },
    { name: 'run', emptyDir: { medium: 'Memory', sizeLimit: '64Mi' } },
    { name: 'shm', emptyDir: { medium: 'Memory', sizeLimit: hasLauncher(room) ? LAUNCHER_SHM_SIZE : SHM_SIZE } },
    ...(token === undefined
      ? []
      : [
          {
            name: 'token',
            // Group-readable: the files belong to root and to the pod's fsGroup.
            secret: { secretName: token.secret, items: [{ key: token.key, path: 'token' }], defaultMode: 0o440 },
          },
        ]),
    ...(library.existingClaim === ''
      ? []
      : [
          {
            name: 'library',
            persistentVolumeClaim: { claimName: library.existingClaim, readOnly: library.readOnly },
          },
        ]),
  ]
}

/** Digest of the part of the spec that a runner cannot be without. */
export function specDigest({ spec }: Room): string {
  const { flavor, capture, runner, display, video, audio, pipeline, gpu, scheduling, resources, input, storage } = spec
  // Bitrates are the relay's to steer, and a volume grows under the runner.
  const { h264Profile: _profile, adaptiveResolution: _adaptive, secondRendition: _second, ...released } = video
  const fixedVideo = { ...released, bitrateKbps: 0, maxBitrateKbps: 0, minBitrateKbps: 0 }
  const saves = { ...storage.saves, size: '', retain: true }
  // Fields that were added after the first release count only if they are set, so that an upgrade restarts no runner.
  const defaults = NESTRI_ROOM_DEFAULT_SPEC
  const { uinput, keyboardLayout, clipboard, gamepads } = input
  const parts = {
    flavor,
    capture,
    runner: unlessDefault(runner, defaults.runner, [
      'workingDirectory',
      'onExit',
      'allowSandbox',
      'acceptSteamLicense',
    ]),
    display: unlessDefault(display, defaults.display, ['refreshRateHz', 'followPlayer']),
    fixedVideo,
    audio: unlessDefault(audio, defaults.audio, ['microphone', 'frameMs']),
    pipeline,
    gpu,
    scheduling,
    resources,
    // The order of keys is part of the digest.
    input: unlessDefault({ uinput, keyboardLayout, clipboard, gamepads }, defaults.input, [
      'keyboardLayout',
      'clipboard',
      'gamepads',
    ]),
    saves,
    ...(storage.home !== undefined && { home: storage.home.name }),
    ...(spec.sandbox?.enforce === true && { folders: storage.folders }),
    ...(spec.pod !== undefined && { pod: spec.pod }),
    ...(input.gamepadMapping !== undefined && { gamepadMapping: input.gamepadMapping }),
  }
  return createHash('sha256')
    .update(JSON.stringify({ ...parts, library: storage.library }))
    .digest('hex')
    .slice(0, 16)
}

/** Digest of what a runner also gets at its start, but a pod that waits in a queue is not replaced for. */
function settingsDigest({ spec: { video, session, disruption } }: Room): string {
  const { bitrateKbps, maxBitrateKbps, minBitrateKbps, h264Profile, adaptiveResolution } = video
  const ofVideo = [bitrateKbps, maxBitrateKbps, minBitrateKbps, h264Profile, adaptiveResolution]
  // Counts only if it is set, so that pods of earlier releases keep their digest.
  if (!video.secondRendition) ofVideo.push(false)
  const settings: unknown[] = [ofVideo, session.terminationGracePeriodSeconds, disruption.evictionSafe]
  if (session.pauseWithoutPlayers) settings.push('pauses')
  return createHash('sha256').update(settings.join()).digest('hex').slice(0, 8)
}

/** Whether the room's spec has changed in anything that this pod was made with. */
export function hasPendingChange({ metadata: { annotations = {} } }: Pod, room: Room): boolean {
  const differs = (name: string, digest: string): boolean => (annotations[name] ?? digest) !== digest
  return differs(ANNOTATIONS.spec, specDigest(room)) || differs(ANNOTATIONS.settings, settingsDigest(room))
}

/** `values` without those of `keys` that have their default. */
function unlessDefault<T extends object>(values: T, defaults: T, keys: readonly (keyof T)[]): Partial<T> {
  const isLeftOut = (key: keyof T): boolean => keys.includes(key) && values[key] === defaults[key]
  return Object.fromEntries(Object.entries(values).filter(([key]) => !isLeftOut(key as keyof T))) as Partial<T>
}
