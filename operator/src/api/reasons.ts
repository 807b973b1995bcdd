// SPDX-License-Identifier: Apache-2.0
// The catalogue of everything that a NestriRoom's conditions can say. Reasons are stable: match on them, never on the
// sentence. docs/errors.md is generated from this table, and every failure has a page in docs/runbook.

import type { Finding } from './conditions.ts'
import {
  CONFINED_REASONS,
  fault,
  NO_IMAGE_VOLUMES,
  ok,
  OUT_OF_SERVICE,
  RESUME_HINT,
  UNUSED_GPU,
  wait,
  WAITING_FOR_RESTORE,
} from './reason-info.ts'
import type { ReasonInfo } from './reason-info.ts'
import type { RoomReasons } from './reason-names.ts'

export { RESUME_HINT } from './reason-info.ts'
export type { ReasonInfo } from './reason-info.ts'

export type ConditionType = keyof RoomReasons
export type ReasonOf<Type extends ConditionType> = RoomReasons[Type]

const catalogue: { [Type in ConditionType]: Record<RoomReasons[Type], ReasonInfo> } = {
  Accepted: {
    Accepted: ok('the spec can be carried out'),
    InvalidSpec: fault(
      '{field}={value} cannot be used: {expected}',
      'Change {field}. The room then continues by itself.',
    ),
    NoSandboxProfile: fault(
      'spec.runner.allowSandbox needs a seccomp profile, and the operator has none',
      'Set sandboxProfile.install=true in the chart (docs/steam.md), or spec.runner.allowSandbox to false.',
    ),
  },
  RelayAssigned: {
    Assigned: ok('relay pod {pod} of NestriRelay {relay} carries the room'),
    ExternalRelay: ok('the relay at {url} carries the room'),
    Draining: ok('relay pod {pod} of NestriRelay {relay} carries the room, but drains and admits nobody new'),
    NoRelayAvailable: fault(
      'no NestriRelay{selector} carries rooms of namespace {namespace}',
      'Apply one (examples/relay.yaml), or set spec.relayURL to a relay outside the cluster.',
    ),
    RelayNotFound: fault('NestriRelay {relay} does not exist', 'Apply it, or change spec.relayRef.'),
    RelayNotAllowed: fault(
      'NestriRelay {relay} carries only rooms of its own namespace',
      'Set spec.allowedNamespaces of that relay to all, or name a relay of namespace {namespace}.',
    ),
    RelayNotReady: fault(
      'no pod of NestriRelay {relay} is ready to carry the room',
      'Run: kubectl describe nrl -n {namespace}. The room continues by itself when the relay is ready.',
    ),
    WaitingForRestore: WAITING_FOR_RESTORE,
    RelayFull: fault(
      'NestriRelay {relay} carries as many rooms as it can ({limit} on each pod)',
      'Raise spec.replicas or spec.capacity.maxRooms of the relay, or end another room.',
    ),
    Suspended: wait('a suspended room has no relay'),
  },
  PodScheduled: {
    Scheduled: ok('the runner is scheduled to node {node}'),
    Scheduling: wait('the scheduler is looking for a node for the runner'),
    InvalidSpec: wait('the runner waits until the spec can be carried out'),
    WaitingForRelay: wait('the runner waits until a relay carries the room'),
    WaitingForRestore: WAITING_FOR_RESTORE,
    WaitingForOldRunner: wait('the runner waits until pod {pod} of an earlier one is gone{detail}'),
    OldRunnerOnLostNode: fault(
      'the runner waits for pod {other}, which cannot end because node {node} does not answer',
      `Bring the node back, or ${OUT_OF_SERVICE}. This room then starts by itself.`,
    ),
    WaitingForGPU: fault(
      'every {resource} that fits is in use; the room is number {position} of {length} in the queue',
      'It starts by itself when one becomes free. End another room, add a node, or set spec.gpu.mode to shared or none.',
    ),
    NoGPUNode: fault(
      'no node of the cluster offers {wanted}',
      "Install the GPU vendor's device plugin or DRA driver on a node (docs/gpu.md), change spec.gpu, or set spec.gpu.mode to none.",
    ),
    Unschedulable: fault(
      'no node takes the runner: {detail}',
      'Compare spec.resources, spec.scheduling and spec.gpu with what the nodes have: kubectl describe nodes.',
    ),
    QuotaExceeded: fault(
      'the quota of namespace {namespace} does not allow another runner: {detail}',
      'End another room, lower spec.resources, or ask the administrator to raise the quota. The operator retries by itself.',
    ),
    AdmissionRefused: fault(
      'the cluster refuses the runner pod: {detail}',
      'Change the field that the message names, or the policy of namespace {namespace}. The operator retries by itself.',
    ),
    NoImageVolumes: NO_IMAGE_VOLUMES,
    QueueTimeout: fault('no GPU became free within spec.session.maxQueueSeconds={limit}', RESUME_HINT),
    SaveVolumePending: fault(
      'the volume for saved games, PersistentVolumeClaim {claim}, cannot be used yet: {detail}',
      'Run: kubectl describe pvc {claim} -n {namespace}. A claim without a storage class needs a default one. A room that keeps nothing needs no volume: set spec.storage.saves.enabled to false, without spec.storage.home.',
    ),
    StorageClassNotFound: fault(
      'PersistentVolumeClaim {claim} asks for storage class {class}, which does not exist',
      '{remedy}. To list the classes, run: kubectl get storageclass.',
    ),
    VolumeOnOtherNode: fault(
      'PersistentVolumeClaim {claim} can be used only on {nodes}, but {detail}',
      'Bring that node back, uncordon it or give it what it lacks, or move the saved games to another volume (docs/storage.md). The room then starts by itself.',
    ),
    SaveVolumeTerminating: fault(
      'PersistentVolumeClaim {claim} is being deleted',
      'The room continues when it is gone. If it stays, delete the pods under "Used By" in: kubectl describe pvc {claim} -n {namespace}.',
    ),
    SaveVolumeInUse: fault(
      'PersistentVolumeClaim {claim} is in use by pod {pod} and can be mounted only once',
      'End the other room, give this one a claim of its own in spec.storage.saves.existingClaim, or use a ReadWriteMany volume.',
    ),
    HomeInUse: fault(
      'home {home} is in use by room {other}, and only one room at a time can have it',
      `This room starts by itself when the other one is deleted or suspended: kubectl patch nr {other} -n {namespace} --type=merge -p '{"spec":{"suspend":true}}'.`,
    ),
    LibraryPending: fault(
      'the games volume, PersistentVolumeClaim {claim}, cannot be used yet: {detail}',
      'Run: kubectl get pvc -n {namespace}. Create the claim (examples/nas.yaml or library.yaml), or change spec.storage.library.existingClaim.',
    ),
    ClaimPending: fault(
      'the resource claim for the GPU is not there yet: {detail}',
      'Run: kubectl get resourceclaims -n {namespace}, and check spec.gpu.resourceClaimTemplateName.',
    ),
    Suspended: wait('a suspended room has no runner'),
  },
  RunnerReady: {
    Running: ok('the runner of epoch {epoch} is running'),
    WaitingForPod: wait('there is no runner yet'),
    Starting: wait('the runner of epoch {epoch} starts{detail}'),
    WaitingForVolumes: wait(
      'node {node} has not finished mounting {claims} and creating the pod. A file server that is off is reported only after some minutes',
    ),
    LibraryUnavailable: fault(
      'the games volume, PersistentVolumeClaim {claim}, cannot be mounted: {detail}',
      'Check that its server is on, has the files, and admits node {node}. If a subPath fails on a share with root_squash, its root needs chmod o+rx, and the folders above the game o+x.',
    ),
    SaveVolumeUnavailable: fault(
      'the volume for saved games, PersistentVolumeClaim {claim}, cannot be mounted: {detail}',
      'Check its storage and node {node}. A node that does not answer keeps its volumes for six minutes.',
    ),
    PodSetupFailed: fault('node {node} cannot set up the pod: {detail}', 'Run: kubectl describe node {node}.'),
    ImagePullFailed: fault(
      'image {image} cannot be pulled: {detail}',
      'Check spec.runner.image or spec.storage.library.image, the registry, and its credentials (spec.runner.imagePullSecrets, or images.pullSecrets of the chart).',
    ),
    NoImageVolumes: NO_IMAGE_VOLUMES,
    NotRunnerImage: fault(
      'image {image} does not start the Nestri runner: {detail}',
      'Build the image with "FROM {base}" and name the game in spec.runner.launchCommand. An ENTRYPOINT of your own has to start the runner (docs/games.md).',
    ),
    ImageTooOld: fault(
      'runner image {image}, or the relay of the room, is older than Nestri 0.4.0',
      'Use the images of this version, and rebuild your own runner images on them (docs/upgrading.md). Then resume the room.',
    ),
    InjectedContainerFailed: fault(
      'container {container}, which the cluster has added to the pod, keeps the runner from starting: {detail}',
      'Run: kubectl logs {pod} -n {namespace} -c {container}. Correct the webhook or policy that adds it, or opt out with spec.pod.labels or spec.pod.annotations.',
    ),
    ConfigError: fault(
      'the runner cannot be started as it is configured: {detail}',
      'Correct spec.runner.env (a Secret or ConfigMap may be missing), or the value that the message names.',
    ),
    StartTimeout: fault(
      'the room was not ready within spec.session.startTimeoutSeconds={limit}: {detail}',
      RESUME_HINT,
    ),
    OOMKilled: fault(
      'the runner was killed because it used more memory than spec.resources.limits.memory={limit}',
      'Raise spec.resources.limits.memory.',
    ),
    CrashLoop: fault('the runner failed {count} times in a row, the last time because {detail}', RESUME_HINT),
    RunnerFailed: fault('the runner ended with {status}: {detail}', 'Run: kubectl logs {pod} -n {namespace}.'),
    DiskFull: fault(
      'the disk is full: {detail}',
      'Enlarge spec.storage.saves.size (with a home, spec.storage.home.size; in a NestriGame, spec.home.size; for /tmp, spec.resources.limits.ephemeral-storage), or free space on node {node}: kubectl describe node {node}.',
    ),
    Evicted: fault(
      'node {node} evicted the runner: {detail}',
      'The runner is replaced unless spec.session.restartPolicy is Never. If the node ran short of memory, set spec.resources.requests to what the game really uses.',
    ),
    NodeLost: fault(
      'node {node} is gone or does not answer',
      'Run: kubectl describe node {node}. The runner is replaced unless spec.session.restartPolicy is Never.',
    ),
    NodeRestarted: fault(
      'node {node} restarted and lost the runner: {detail}',
      'The runner is replaced unless spec.session.restartPolicy is Never. If nobody rebooted the node, run: kubectl describe node {node}.',
    ),
    HomeLocked: fault(
      'the runner cannot lock its home: {detail}',
      'An earlier runner may still run on a node that is cut off (kubectl get nodes). Reconnect that node or switch it off. The operator retries by itself.',
    ),
    SandboxRefused: fault(
      'the runner ended because {detail}',
      'Set sandboxProfile.install=true in the chart, and spec.runner.allowSandbox=true unless the flavor is steam (docs/steam.md). Then resume the room.',
    ),
    Preempted: fault(
      'the runner had to make room for a pod of higher priority',
      'Raise spec.scheduling.priorityClassName, or resume the room later.',
    ),
    PodDeleted: fault('pod {pod} was deleted, but not by the operator', 'To end a room, set spec.suspend to true.'),
    Suspended: wait('a suspended room has no runner'),
  },
  RelayConnected: {
    Connected: ok('the runner is connected to its relay'),
    WaitingForRunner: wait('the relay waits for the runner of epoch {epoch}{detail}'),
    RunnerSilent: fault(
      'the container of image {image} has started, but no runner has contacted the relay',
      'If the image has an ENTRYPOINT of its own, remove it and name the game in spec.runner.launchCommand. Otherwise run: kubectl logs {pod} -n {namespace}.',
    ),
    WaitingForHome: fault(
      'a game on a lost node probably still locks the home, PersistentVolumeClaim {claim}',
      'Reconnect that node or switch it off (kubectl get nodes). The lock expires a minute after that game has stopped.',
    ),
    RelayUnreachable: {
      status: 'Unknown',
      message: 'the operator cannot reach relay pod {pod}, so the state of the room is unknown',
      hint: 'Run: kubectl describe pod {pod} -n {namespace}. Also check NetworkPolicies between operator and relay. Viewers may not notice anything.',
    },
    TokenRefused: fault(
      'the relay refuses the runner: {detail}',
      'A new runner with a new token follows if spec.session.restartPolicy allows; for spec.relayURL check spec.relayTokenSecret.',
    ),
    ExternalRelay: { status: 'Unknown', message: 'the operator has no view of a relay outside the cluster', hint: '' },
    Suspended: wait('a suspended room has no relay'),
  },
  Streaming: {
    Live: ok('media flows from the runner to the relay'),
    WaitingForMedia: wait('no media flows yet{detail}'),
    VideoStalled: fault(
      'the video has stalled: {detail}',
      'The runner recovers within 20 s or is replaced. If this continues, run: kubectl logs {pod} -n {namespace}.',
    ),
    EncoderUnavailable: fault(
      'no encoder works for spec.video.codec={codec}: {detail}',
      'Set spec.video.encoder.fallback to allow, choose another codec, or a GPU that can encode it.',
    ),
    RelayUnreachable: { status: 'Unknown', message: 'the operator cannot reach relay pod {pod}', hint: '' },
    ExternalRelay: { status: 'Unknown', message: 'the operator has no view of a relay outside the cluster', hint: '' },
    Suspended: wait('a suspended room does not stream'),
  },
  GameRunning: {
    Running: ok('the game has a window and stays up'),
    GameStarting: wait('the game has not shown a window for 20 s yet'),
    GameCrashed: fault(
      'the game has crashed: {detail}',
      'Its last lines are in status.gameCrashes. With spec.runner.logGameOutput, kubectl logs has all of them.',
    ),
    NoWindow: fault(
      "the game's process runs, but shows no window",
      'Check spec.runner.launchCommand. With spec.runner.logGameOutput, kubectl logs shows what the game prints.',
    ),
    NoRunner: wait('no runner is running'),
    NoGame: wait('the room streams a test pattern'),
    NotReported: { status: 'Unknown', message: 'the state of the game is unknown: {detail}', hint: '' },
  },
  ImageFits: {
    Fit: ok('no mistake in the use of spec.runner.image is known'),
    CommandIgnored: fault(
      "the runner ignores the image's CMD: {command}",
      'Name the game in spec.runner.launchCommand, and remove CMD from the image.',
    ),
    MayBeStale: fault(
      'a node that has image {image} does not pull it again, so it may run an old build',
      'Set spec.runner.imagePullPolicy to Always, or give each build its own tag. status.imageDigest names the build that runs.',
    ),
  },
  GPUUsed: {
    Used: ok('the GPU does all that the spec asks of it'),
    DrawnOnCPU: fault('{resource} is reserved, but the game is rendered on the CPU{detail}', UNUSED_GPU),
    EncodedOnCPU: fault('{resource} is reserved, but {encoder} encodes on the CPU: {detail}', UNUSED_GPU),
    NotKnown: { status: 'Unknown', message: 'no runner with a GPU streams', hint: '' },
  },
  SizesFit: {
    Fit: ok('home and memory are large enough for the flavor'),
    TooSmall: fault(
      'the room is small for a game launcher: {detail}',
      'It runs, but may fill its disk or be killed for lack of memory. examples/steam-room.yaml has sizes that fit.',
    ),
  },
  Confined: CONFINED_REASONS,
  Expires: {
    AfterSuspension: ok('the room is deleted once it has been suspended for {limit} s'),
    Never: wait('the room stays until somebody deletes it'),
  },
  RunnerUpToDate: {
    UpToDate: ok('no change of the spec waits for a new runner'),
    ChangePending: wait(
      'the spec has changed, and the change applies to the next runner; to restart the game now, set spec.suspend to true and back',
    ),
  },
  Stalled: {
    Failed: { status: 'True', message: '{detail}', hint: '' },
    NotStalled: wait('the room has not failed'),
  },
  Suspended: {
    NotSuspended: wait('the room should run'),
    UserSuspended: { status: 'True', message: 'spec.suspend is true', hint: 'Set spec.suspend to false to continue.' },
    IdleTimeout: {
      status: 'True',
      message: 'nobody watched for spec.session.idleTimeoutSeconds={limit}',
      hint: 'To continue, run: kubectl annotate nr {room} -n {namespace} --overwrite nestri.io/resume="$(date +%s)".',
    },
    SpectatorTimeout: {
      status: 'True',
      message: 'only spectators watched for spec.session.spectatorTimeoutSeconds={limit}',
      hint: 'To continue, run: kubectl annotate nr {room} -n {namespace} --overwrite nestri.io/resume="$(date +%s)".',
    },
    MaxDuration: {
      status: 'True',
      message: 'the session reached spec.session.maxDurationSeconds={limit}',
      hint: 'To start another session, run: kubectl annotate nr {room} -n {namespace} --overwrite nestri.io/resume="$(date +%s)".',
    },
    GameQuit: {
      status: 'True',
      message: 'the game has quit, and spec.runner.onExit is end',
      hint: 'To start another session, run: kubectl annotate nr {room} -n {namespace} --overwrite nestri.io/resume="$(date +%s)".',
    },
    Preempted: {
      status: 'True',
      message: 'the runner had to make room for a pod of higher priority; saved games are kept',
      hint: 'To continue, run: kubectl annotate nr {room} -n {namespace} --overwrite nestri.io/resume="$(date +%s)".',
    },
    EvictedWhilePaused: {
      status: 'True',
      message:
        'the runner was removed while its game was paused; the game continues from its state when a player is back',
      hint: '',
    },
    RunnerEnded: {
      status: 'True',
      message: 'the runner ended normally: {detail}',
      hint: 'To start another session, run: kubectl annotate nr {room} -n {namespace} --overwrite nestri.io/resume="$(date +%s)".',
    },
  },
  Ready: {
    Ready: ok('players can join'),
    Failed: { status: 'False', message: '{detail}', hint: '' },
  },
}

/** The catalogue as data, by condition and reason. */
export const ROOM_REASONS: Readonly<Record<ConditionType, Readonly<Record<string, ReasonInfo>>>> = catalogue

/** Condition types in the order in which they come true. */
export const CONDITION_TYPES: readonly ConditionType[] = [
  'Accepted',
  'RelayAssigned',
  'PodScheduled',
  'RunnerReady',
  'RelayConnected',
  'Streaming',
  'GameRunning',
  'ImageFits',
  'GPUUsed',
  'SizesFit',
  'Confined',
  'Expires',
  'RunnerUpToDate',
  'Stalled',
  'Suspended',
  'Ready',
]

/** Values for the `{name}` of a message. */
export type ReasonValues = Readonly<Record<string, string | number>>

/** A finding in the catalogue's words: what is the case, then what to do. */
export function finding<Type extends ConditionType>(
  type: Type,
  reason: ReasonOf<Type>,
  values: ReasonValues = {},
): Finding {
  const info: ReasonInfo | undefined = ROOM_REASONS[type][reason]
  if (info === undefined) throw new RangeError(`${type} has no reason ${reason}`)
  const fill = (text: string): string =>
    text.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name] ?? `{${name}}`))
  const message = fill(info.message).replace(/[.\s]+$/, '')
  return { type, status: info.status, reason, message: info.hint === '' ? message : `${message}. ${fill(info.hint)}` }
}

/** Whether the catalogue has advice for a reason. */
export function needsAction(type: string, reason: string): boolean {
  return (ROOM_REASONS[type as ConditionType]?.[reason]?.hint ?? '') !== ''
}
