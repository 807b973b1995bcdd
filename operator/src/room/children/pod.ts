// SPDX-License-Identifier: Apache-2.0
// Renders the runner pod of a room. It passes Pod Security `restricted`; the one exception, for launchers that build a
// sandbox of their own, is the administrator's to allow. Pure.

import { sessionEnv } from '@nestri/homes'
import { NESTRI_ROOM_DEFAULT_SPEC, toStreamerEnv, TRIAL_TURN } from '@nestri/protocol'
import { gameIdentity, savesLimits } from '@nestri/protocol/library'
import { obeying, withImplied } from '@nestri/room'
import { appliedSpec, parseAnnotation } from '../../api/annotations.ts'
import { FRESH_LABEL, GAME_LABEL, IDENTITY_ANNOTATION, SAVES_LIMITS_ANNOTATION } from '../../api/game.ts'
import { ANNOTATIONS, EVICTION_LABEL, GPU_LABEL, NEW_HOME_LABEL, relayRoomName, roomLabels } from '../../api/labels.ts'
import { limitsOf, nodeSelectorOf, podAccount, podMetadata, requestsOf } from '../../api/pod-parts.ts'
import { childNames } from '../../api/room.ts'
import type { Room } from '../../api/room.ts'
import type { Applied } from '../../kube/contract.ts'
import { quantityValue } from '../../kube/quantity.ts'
import type { RoomConfig } from '../state/config.ts'
import { FOLDERS_ANNOTATION, foldersDigest, NETWORK_LABEL, networkOf } from '../state/confinement.ts'
import type { PodGroups } from '../state/device-groups.ts'
import { resourceOf } from '../state/gpu.ts'
import type { GpuChoice } from '../state/gpu.ts'
import type { GpuTrial } from '../state/gpu-verdicts.ts'
import { hasLauncher, usesSandbox } from '../state/launchers.ts'
import { RUNNER_CONTAINER } from '../state/observed.ts'
import { affinityOf } from './affinity.ts'
import type { HomeNodes } from './affinity.ts'
import { COLLECT_SECONDS, collectorParts } from './collector.ts'
import { settingsDigest, specDigest } from './digests.ts'
import { extraFiles } from './extra-files.ts'
import { gameVariables } from './game-env.ts'
import { gamePull } from './game-pull.ts'
import { gamesVolume, libraryVolumes, literal } from './games-volume.ts'
import { driverVariables, RUNNER_VERDICT_MOUNT, TRIAL_PARTS, TRIAL_VOLUMES, trialScope } from './gpu-trial.ts'
import { groupProbeParts } from './group-probe.ts'
import { imageOf, ownerOf, savesClaim, templateOf } from './references.ts'
import { safetyCopies } from './safety-copies.ts'
import { podUser, tolerations, USER } from './shared-spec.ts'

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
  gpuTrial?: GpuTrial | undefined
  /** What the operator has learned of the render nodes' groups. */
  learned?: PodGroups | undefined
  /** Whether the cluster offers the input device. */
  inputDevice: boolean
  /** Whether it runs in a user namespace of its own; one with a sandbox always does. */
  userNamespace: boolean
  config: RoomConfig
}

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

/** The pod, for a create: a runner's pod never changes. */
export function renderPod(given: RunnerPod): Applied {
  const pod = { ...given, room: { ...given.room, spec: withImplied(given.room.spec) } }
  const { room, gpu, config } = pod
  const { scheduling, session } = room.spec
  const name = childNames.pod(room.metadata.name)
  const collector = collectorParts(pod)
  const initContainers = [...initContainersOf(pod), ...(collector ? [{ ...container(pod), ...collector }] : [])]
  const ownSecrets = (room.spec.runner.imagePullSecrets ?? []).map((secret) => secret.name)
  const pullSecrets = new Set([...ownSecrets, ...config.imagePullSecrets])
  const optional = {
    ...(initContainers.length > 0 && { initContainers }),
    ...(scheduling.priorityClassName === '' ? {} : { priorityClassName: scheduling.priorityClassName }),
    ...(scheduling.schedulerName === '' ? {} : { schedulerName: scheduling.schedulerName }),
    ...(gpu.kind === 'none' || gpu.runtimeClass === '' ? {} : { runtimeClassName: gpu.runtimeClass }),
    ...(pod.userNamespace || usesSandbox(pod) ? { hostUsers: false } : {}),
    ...(pullSecrets.size > 0 && { imagePullSecrets: [...pullSecrets].map((secret) => ({ name: secret })) }),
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
      ...podMetadata(room.spec.pod, { labels: podLabels(pod), annotations: podAnnotations(given) }),
      ownerReferences: [ownerOf(room)],
    },
    spec: {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: session.terminationGracePeriodSeconds + (collector ? COLLECT_SECONDS : 0),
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

/** With the runner's resources, they change neither the pod's quota nor its class of service. */
function initContainersOf(pod: RunnerPod): object[] {
  const { room, gpu, learned, config } = pod
  const { prepare } = gamesVolume(pod)
  const containers: object[] = []
  // First, so that nothing of a room's own image has run before it.
  if (learned?.isProbed === true && gpu.kind !== 'none')
    containers.push({ ...container({ ...pod, inputDevice: false }), ...groupProbeParts(room, gpu, config) })
  for (const parts of [...gamePull(room).init, prepare, safetyCopies(pod, savesEnv(room))?.init])
    if (parts) containers.push({ ...container({ ...pod, gpu: { kind: 'none' }, inputDevice: false }), ...parts })
  if (pod.gpuTrial?.isDue !== true) return containers
  const env = Object.entries({ ...driverVariables(pod.room), ...runnerVariables(pod), HOME: '/tmp' }).map(
    ([name, value]) => ({
      name,
      value: literal(value),
    }),
  )
  return [...containers, { ...container({ ...pod, inputDevice: false }), ...TRIAL_PARTS, env }]
}

function podLabels({ room: { metadata, spec }, gpu, homeNodes, config }: RunnerPod): Record<string, string> {
  return {
    ...roomLabels(metadata.name),
    [NETWORK_LABEL]: networkOf(spec, config),
    ...(gpu.kind !== 'none' && { [GPU_LABEL]: 'true' }),
    ...(gpu.kind !== 'none' && Boolean(homeNodes?.preferred.length) && { [NEW_HOME_LABEL]: 'true' }),
    [EVICTION_LABEL]: String(spec.disruption.evictionSafe !== 'Never'),
    ...(spec.scheduling.queueName === '' ? {} : { 'kueue.x-k8s.io/queue-name': spec.scheduling.queueName }),
  }
}

/** The digests are compared with those of the stored spec, so they leave out what it implies. */
function podAnnotations({ room, epoch, relayURL, access, gpu, gpuTrial, config }: RunnerPod): Record<string, string> {
  const folders = foldersDigest(room.spec)
  const scope = trialScope(room, gpu, config)
  const mayGoAnyTime = room.spec.disruption.evictionSafe === 'Always'
  return {
    [ANNOTATIONS.epoch]: String(epoch),
    [ANNOTATIONS.relayURL]: relayURL,
    [ANNOTATIONS.access]: access,
    [ANNOTATIONS.spec]: specDigest(room),
    [ANNOTATIONS.settings]: settingsDigest(room),
    ...(scope !== undefined && { [ANNOTATIONS.gpuTrial]: scope }),
    ...(gpuTrial?.isDue && { [ANNOTATIONS.gpuTrialTurn]: gpuTrial.waits ? TRIAL_TURN.wait : TRIAL_TURN.try }),
    ...(folders !== undefined && { [FOLDERS_ANNOTATION]: folders }),
    ...(room.spec.session.restartPolicy === 'Never' && { [ANNOTATIONS.restartPolicy]: 'Never' }),
    // Admission may put another container first.
    'kubectl.kubernetes.io/default-container': RUNNER_CONTAINER,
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

function podSecurity(pod: RunnerPod): object {
  const groups = [...pod.config.deviceGroups, ...(pod.learned?.groups ?? [])]
  return {
    ...podUser(pod.config),
    ...(groups.length === 0 || pod.gpu.kind === 'none' ? {} : { supplementalGroups: groups }),
    seccompProfile: usesSandbox(pod)
      ? { type: 'Localhost', localhostProfile: pod.config.sandboxSeccompProfile }
      : { type: 'RuntimeDefault' },
  }
}

function container(pod: RunnerPod): object {
  const { room, config } = pod
  return {
    name: RUNNER_CONTAINER,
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

function runnerVariables({
  room,
  epoch,
  relayURL,
  relayFallback,
  token,
  gpu,
  gpuTrial,
}: RunnerPod): Record<string, string> {
  const { metadata, spec } = room
  // A pod sees its node's cards in sysfs, and would report that it cannot open them.
  const mode = spec.gpu.mode === 'auto' && gpu.kind === 'none' ? 'none' : spec.gpu.mode
  const streamer = toStreamerEnv(
    { ...obeying(spec, appliedSpec(room) ?? {}), gpu: { ...spec.gpu, mode } },
    {
      relayUrl: relayURL,
      relayFallback,
      room: relayRoomName({ namespace: metadata.namespace ?? '', name: metadata.name }),
      epoch,
      runDir: RUN_DIR,
      graceSeconds: Math.max(0, spec.session.terminationGracePeriodSeconds - REST_SECONDS),
      auth: token === undefined ? 'open' : 'token',
      ...(token === undefined ? {} : { tokenFile: `${TOKEN_DIR}/token` }),
      ...(gpuTrial && { gpuVerdicts: gpuTrial.known }),
    },
  )
  return { ...(gpu.kind === 'none' ? {} : gpu.env), ...streamer }
}

/** The game's variables first: none of them can replace one of the runner's. */
function environment(pod: RunnerPod): object[] {
  const { room, gpu } = pod
  const { spec } = room
  const own = {
    HOME: spec.storage.saves.mountPath,
    // Images for CUDA say `all`, and NVIDIA's runtime would obey. In a room with such a card, its plugin sets the value.
    ...((gpu.kind === 'none' || gpu.vendor !== 'nvidia') && { NVIDIA_VISIBLE_DEVICES: 'void' }),
    ...runnerVariables(pod),
    ...savesEnv(room),
    ...gamesVolume(pod).env,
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
  const identity = parseAnnotation(gameIdentity, annotations?.[IDENTITY_ANNOTATION])
  return sessionEnv({
    game,
    room: name,
    fresh: FRESH_LABEL in labels,
    copiedBy: 'runner',
    savesLimits: limits,
    identity,
  })
}

function resourcesOf({ room, gpu, inputDevice, config }: RunnerPod): object {
  const requests = requestsOf(room.spec.resources)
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

function mounts({ room, token, config, gpuTrial }: RunnerPod): object[] {
  const { saves } = room.spec.storage
  const cover = safetyCopies({ room, config })?.mount
  return [
    { name: 'home', mountPath: saves.mountPath },
    ...(cover ? [cover] : []),
    { name: 'tmp', mountPath: '/tmp' },
    { name: 'run', mountPath: RUN_DIR },
    { name: 'shm', mountPath: '/dev/shm' },
    ...(token === undefined ? [] : [{ name: 'token', mountPath: TOKEN_DIR, readOnly: true }]),
    ...(gpuTrial?.isDue === true ? [RUNNER_VERDICT_MOUNT] : []),
    ...gamesVolume({ room }).mounts,
    ...extraFiles(room).mounts,
  ]
}

function tmpSize({ spec: { resources } }: Room): string {
  const limit = resources.limits['ephemeral-storage']
  if (limit !== undefined) return String(limit)
  const request = String(resources.requests['ephemeral-storage'] ?? 0)
  return (quantityValue(request) ?? 0n) > (quantityValue(TMP_SIZE) ?? 0n) ? request : TMP_SIZE
}

function volumes({ room, token, config, gpuTrial }: RunnerPod): object[] {
  const cover = safetyCopies({ room, config })?.volume
  const saves = savesClaim(room)
  return [
    { name: 'home', ...(saves === undefined ? { emptyDir: {} } : { persistentVolumeClaim: { claimName: saves } }) },
    ...(cover ? [cover] : []),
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
    ...(gpuTrial?.isDue === true ? TRIAL_VOLUMES : []),
    ...libraryVolumes(room),
    ...gamePull(room).volumes,
    ...extraFiles(room).volumes,
  ]
}
