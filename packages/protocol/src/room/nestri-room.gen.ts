// SPDX-License-Identifier: Apache-2.0
// Generated from crds/nestriroom.yaml by scripts/generate.ts; do not edit. NestriRoom is a resource as the API server stores it, with
// all defaults filled in; NestriRoomInput is what a user may write.

/** `apiVersion` of the resource. */
export const NESTRI_ROOM_API_VERSION = 'nestri.io/v1alpha1'

/** The part of a resource's metadata that our programs read. */
export interface NestriRoomMetadata {
  name: string
  namespace?: string
  uid?: string
  generation?: number
  resourceVersion?: string
  creationTimestamp?: string
  deletionTimestamp?: string
  labels?: Record<string, string>
  annotations?: Record<string, string>
  finalizers?: string[]
}

/** One game in one room, streamed to any number of viewers. */
export interface NestriRoom {
  apiVersion: typeof NESTRI_ROOM_API_VERSION
  kind: 'NestriRoom'
  metadata: NestriRoomMetadata
  spec: NestriRoomSpec
  status?: NestriRoomStatus
}

/** NestriRoom as a user writes it. */
export interface NestriRoomInput {
  apiVersion: typeof NESTRI_ROOM_API_VERSION
  kind: 'NestriRoom'
  metadata: NestriRoomMetadata
  spec: NestriRoomSpecInput
}

/** What the room is. Written by the operator alone. */
export interface NestriRoomStatus {
  /** Generation of the spec that this status describes; -1 until the operator has seen the room. Range: at least -1. */
  observedGeneration?: number
  /** Summary of the conditions, for people; programs read the conditions. */
  phase?: 'Pending' | 'Queued' | 'Scheduling' | 'Starting' | 'Ready' | 'Streaming' | 'Idle' | 'Suspending' | 'Suspended' | 'Draining' | 'Failed' | 'Terminating'
  /** Number of the runner. Each new one has a higher number, and the relay refuses older ones. Range: at least 0. */
  epoch?: number
  /** ULID of the room's life on its relay. Range: at most 26 characters. */
  roomID?: string
  /** Address of the room's page, without a token. The links that admit people are in the Secret inviteSecretName. Range: at most 2048 characters. */
  joinURL?: string
  /** Secret with the links for players and spectators. Range: at most 253 characters. */
  inviteSecretName?: string
  /** The relay pod that carries the room. */
  relay?: RoomStatusRelay
  /** The relay whose key signs the room's links. It stays while the room sleeps, and only that relay can wake it. */
  access?: RoomStatusAccess
  /** The runner pod, once it has a node. */
  pod?: RoomStatusPod
  /** Node of the runner. Range: at most 253 characters. */
  nodeName?: string
  /** Digest of the image that the runner's container was started from. Range: at most 200 characters. */
  imageDigest?: string
  /** The build of the game that the session's last runner got from storage.library.image. */
  gameImage?: RoomStatusGameImage
  /** The GPU that was asked for and how. */
  gpu?: RoomStatusGpu
  /** The encoder that was really taken. */
  encoder?: RoomStatusEncoder
  /** For a library's session: whether the game has shown its first window, or none is waited for. The condition Ready does not depend on it. */
  gameStarted?: boolean
  /** The game is paused with its state on a volume, so the runner may be evicted. */
  savedPause?: boolean
  /** The last lines of a game whose failure ended the runner. Range: at most 16 items. */
  gameOutput?: string[]
  /** Crashes of the game in this session; absent if there was none. */
  gameCrashes?: RoomStatusGameCrashes
  /** Viewers in the room. */
  participants?: RoomStatusParticipants
  /** Place among the rooms that wait for the same GPU; absent where the room does not wait. */
  queue?: RoomStatusQueue
  /** When the session reached its steps. */
  timestamps?: RoomStatusTimestamps
  /** Runners of this session that were replaced. Range: at least 0. */
  restarts?: number
  /** Added to spec.session.accessGeneration, so that the links of an earlier room of this name do not open this one. Range: at least 0. */
  accessGenerationOffset?: number
  /** Last value of the annotation nestri.io/resume that started a session. Range: at most 63 characters. */
  resume?: string
  /** Runner pods: 1, or 0 while there is none. Range: 0 to 1. */
  replicas?: number
  /** Label selector of the runner pod. Range: at most 512 characters. */
  selector?: string
  /** Facts about the room, one per type. Range: at most 16 items. */
  conditions?: RoomStatusConditionsItem[]
}

export interface RoomStatusConditionsItem {
  /** What it is about. Range: at most 316 characters. */
  type: string
  /** Whether it is true. */
  status: 'True' | 'False' | 'Unknown'
  /** Why, as one word for programs. Range: at most 1024 characters. */
  reason: string
  /** Why, for people. Range: at most 32768 characters. */
  message?: string
  /** When the status last changed. */
  lastTransitionTime: string
  /** Generation of the spec that it describes. Range: at least 0. */
  observedGeneration?: number
}

/** When the session reached its steps. */
export interface RoomStatusTimestamps {
  /** Since when the room waits for a node, if it has changed to another vendor's GPU or to the CPU meanwhile. */
  queuedAt?: string
  /** When the runner got its node. */
  scheduledAt?: string
  /** When the runner's container started. */
  startedAt?: string
  /** When players could first join. */
  readyAt?: string
  /** When a viewer was last there. */
  lastActivityAt?: string
  /** Since when there are spectators but no player, if spectatorTimeoutSeconds is set. */
  spectatorsOnlyAt?: string
  /** When a node that may hold the room's volume was found lost. The start timeout begins six minutes later. */
  nodeLostAt?: string
  /** When the room was suspended. */
  suspendedAt?: string
}

/** Place among the rooms that wait for the same GPU; absent where the room does not wait. */
export interface RoomStatusQueue {
  /** 1 is next. Range: at least 1. */
  position?: number
  /** Rooms that wait. Range: at least 1. */
  length?: number
  /** When the wait began. */
  since?: string
}

/** Viewers in the room. */
export interface RoomStatusParticipants {
  /** Viewers now. Range: at least 0. */
  count?: number
  /** Viewers that the room allows. Range: at least 0. */
  max?: number
}

/** Crashes of the game in this session; absent if there was none. */
export interface RoomStatusGameCrashes {
  /** Crashes under all runners of the session. Range: at least 0. */
  count?: number
  /** Those of them under the present runner. Range: at least 0. */
  underRunner?: number
  /** When the operator learned of the last one. */
  lastAt?: string
  /** Its exit code or signal. Range: at most 500 characters. */
  lastExit?: string
  /** The game's last lines before it. Range: at most 16 items. */
  lastOutput?: string[]
}

/** The encoder that was really taken. */
export interface RoomStatusEncoder {
  /** GStreamer element. Range: at most 64 characters. */
  name?: string
  /** Codec. Range: at most 16 characters. */
  codec?: string
  /** For H.264: baseline or high. Range: at most 16 characters. */
  h264Profile?: string
  /** Whether no frame was copied by the CPU on its way. */
  zeroCopy?: boolean
  /** Why frames are copied although the room asks for zero copy. Range: at most 500 characters. */
  copyReason?: string
  /** True while the game hands its frames directly to the encoder, and not through Xvfb; otherwise absent. An interruption shows only after 15 s. */
  directFrames?: boolean
  /** Stages in which the CPU copies every frame. Range: at most 8 items. */
  copies?: string[]
  /** Where the video comes from. Range: at most 16 characters. */
  capture?: string
  /** What draws the desktop: a GPU in the words of its driver, or software. Range: at most 500 characters. */
  renderer?: string
  /** For the flavor windows: whether DXVK, WineD3D, vkd3d or Proton draws Direct3D, and on what or why. Range: at most 500 characters. */
  direct3d?: string
  /** Which kinds of games the GPU draws, by a trial frame of each. Kinds whose shared libraries the image lacks are left out. Range: at most 6 items. */
  drawing?: RoomStatusEncoderDrawingItem[]
  /** Why the CPU draws although the room may use a GPU. Range: at most 500 characters. */
  rendererReason?: string
  /** Whether a GPU or the CPU encodes. */
  type?: 'hardware' | 'software'
  /** Why the CPU draws or encodes, also if that is intended; absent if the GPU does both. Range: at most 1024 characters. */
  cpuReason?: string
  /** Why the wanted encoder was not used. Range: at most 500 characters. */
  fallbackReason?: string
}

export interface RoomStatusEncoderDrawingItem {
  /** OpenGL (through GLX), EGL or Vulkan. Range: at most 16 characters. */
  api: string
  /** The word size of the program: 64 or 32. */
  bits: number
  /** Whether the GPU drew the frame. */
  onGPU: boolean
  /** The GPU as this API names it, or what draws instead and why. Range: at most 100 characters. */
  detail?: string
}

/** The GPU that was asked for and how. */
export interface RoomStatusGpu {
  /** Maker of the GPU. Range: at most 64 characters. */
  vendor?: string
  /** Extended resource or device class. Range: at most 253 characters. */
  resource?: string
  /** What hands the GPU out. */
  allocation?: 'extendedResource' | 'resourceClaim'
  /** Resource claim of the pod. Range: at most 253 characters. */
  claimName?: string
}

/** The build of the game that the session's last runner got from storage.library.image. */
export interface RoomStatusGameImage {
  /** The image as the runner's pod names it. Range: at most 512 characters. */
  reference?: string
  /** Its digest. For a tag in a pod of release 0.4.0, the image's id on its node. Range: at most 200 characters. */
  digest?: string
}

/** The runner pod, once it has a node. */
export interface RoomStatusPod {
  /** Name of the pod. Range: at most 253 characters. */
  name?: string
  /** Its uid; tells it from an earlier pod of the same name. Range: at most 64 characters. */
  uid?: string
}

/** The relay whose key signs the room's links. It stays while the room sleeps, and only that relay can wake it. */
export interface RoomStatusAccess {
  /** NestriRelay. Range: at most 253 characters. */
  relay?: string
  /** Its namespace. Range: at most 63 characters. */
  namespace?: string
  /** The relay pod whose address is in the links. Range: at most 253 characters. */
  pod?: string
  /** Links of removed viewers. An entry is dropped when the access generation passes it. Range: at most 64 items. */
  removedLinks?: RoomStatusAccessRemovedLinksItem[]
}

export interface RoomStatusAccessRemovedLinksItem {
  /** Hash of the link's token. Range: at most 11 characters. */
  id: string
  /** Access generation of the link. Range: at least 0. */
  generation: number
}

/** The relay pod that carries the room. */
export interface RoomStatusRelay {
  /** NestriRelay; empty for a relay outside the cluster. Range: at most 253 characters. */
  name?: string
  /** Its namespace. Range: at most 63 characters. */
  namespace?: string
  /** Its pod. Range: at most 253 characters. */
  pod?: string
  /** RELAY_URL of the runner. Range: at most 512 characters. */
  url?: string
}

/** What the room should be. */
export interface NestriRoomSpecInput {
  /** Always 1, because a room is one runner. The field lets a PodDisruptionBudget count rooms. To end the runner, set suspend. Default: 1. */
  replicas?: 1
  /** True ends the runner and keeps the saved games; false starts it again. Default: false. */
  suspend?: boolean
  /** The operator deletes the room once it has been suspended for this long, counted at the earliest from when it first saw this field. Retained saved games stay. Range: at least 60. */
  ttlSecondsAfterSuspended?: number
  /** What the room runs. auto is custom if runner.launchCommand is set, and demo otherwise; demo is a free game that needs neither GPU nor account; custom runs runner.launchCommand; windows runs it with a Wine prefix for that game alone, and with DXVK. Default: "auto". */
  flavor?: 'auto' | 'demo' | 'custom' | 'steam' | 'heroic' | 'lutris' | 'retroarch' | 'windows'
  /** Where the video comes from. auto uses the best that the runner has; test is a moving test pattern without a game; pipewire means wayland. Default: "auto". */
  capture?: 'auto' | 'test' | 'x11' | 'wayland' | 'pipewire'
  /** The program and its container. */
  runner?: RoomRunnerInput
  /** Size and rate of the picture. */
  display?: RoomDisplayInput
  /** How the picture is encoded. */
  video?: RoomVideoInput
  /** How the sound is captured and encoded. */
  audio?: RoomAudioInput
  /** Memory paths between renderer and encoder. */
  pipeline?: RoomPipelineInput
  /** The GPU that the room asks for. */
  gpu?: RoomGpuInput
  /** The NestriRelay that carries the room. */
  relayRef?: RoomRelayRefInput
  /** Which NestriRelays may carry the room. */
  relaySelector?: RoomRelaySelectorInput
  /** Address of a relay outside the cluster, e.g. wss://relay.example.org. Range: at most 512 characters. Default: "". */
  relayURL?: string
  /** Runner token for the relay of relayURL. */
  relayTokenSecret?: RoomRelayTokenSecretInput
  /** Who may take part, and for how long. */
  session?: RoomSessionInput
  /** What the cluster may do to a running room. */
  disruption?: RoomDisruptionInput
  /** Volumes of the room. Without a cluster only home and folders matter. */
  storage?: RoomStorageInput
  /** What service meshes, policies and cost tools need to see on the runner pod. A change applies to the next runner. */
  pod?: RoomPodInput
  /** Where the runner pod may run on a cluster. */
  scheduling?: RoomSchedulingInput
  /** What the game can reach. On one machine, a room with this field runs in the sandbox. On a cluster, every game is confined, and the condition Confined says what cannot be enforced. */
  sandbox?: RoomSandbox
  /** CPU and memory of the runner's container on a cluster. A limit of memory that the file sets also applies in the sandbox of npm start. */
  resources?: RoomResourcesInput
  /** How input reaches the game. */
  input?: RoomInputInput
}

/** How input reaches the game. */
export interface RoomInputInput {
  /** How many gamepads are plugged in before the game starts, for games that look for them only once. Players' gamepads take them over; further ones are plugged in as they come. Range: 0 to 16. Default: 1. */
  gamepads?: number
  /** Turns gamepads into keys and pointer, for games that read no gamepad. One entry for each seat; the last also serves all further seats. The game does not see a mapped gamepad. Range: at most 16 items. */
  gamepadMapping?: RoomInputGamepadMappingItem[]
  /** Whether the pod asks for the cluster's input device, if there is one. Keyboard and mouse also work without it. Default: true. */
  uinput?: boolean
  /** Layout of the game's keyboard, as XKB names it, with a variant in brackets, e.g. de, fr or us(intl). Keys are sent by their position, so choose the layout of the players. Range: at most 64 characters. Default: "us". */
  keyboardLayout?: string
  /** Whether players can paste text into the room's programs and copy text out of them. Default: true. */
  clipboard?: boolean
}

/** CPU and memory of the runner's container on a cluster. A limit of memory that the file sets also applies in the sandbox of npm start. */
export interface RoomResourcesInput {
  /** What is reserved. Requests that leave memory out keep its default, unless its limit is changed. */
  requests?: Record<string, number | string>
  /** What the pod must not exceed. Limits that leave memory out keep its default, if the request for memory fits into that. */
  limits?: Record<string, number | string>
}

/** Where the runner pod may run on a cluster. */
export interface RoomSchedulingInput {
  /** Labels that the node must have. */
  nodeSelector?: Record<string, string>
  /** Taints that the pod tolerates, as in a pod's spec. Range: at most 32 items. Default: []. */
  tolerations?: RoomSchedulingTolerationsItem[]
  /** Affinity of the pod, as in a pod's spec. */
  affinity?: Record<string, unknown>
  /** PriorityClass of the pod. Range: at most 253 characters. Default: "". */
  priorityClassName?: string
  /** Kueue LocalQueue that the pod waits in. Range: at most 253 characters. Default: "". */
  queueName?: string
  /** Scheduler of the pod. Empty uses the cluster's. Range: at most 253 characters. Default: "". */
  schedulerName?: string
}

/** What service meshes, policies and cost tools need to see on the runner pod. A change applies to the next runner. */
export interface RoomPodInput {
  /** More labels. They replace none of the operator's, and names that begin with nestri.io/ are left out. */
  labels?: Record<string, string>
  /** More annotations, by the same rules. */
  annotations?: Record<string, string>
  /** Service account, whose token is not mounted. Empty uses the namespace's default. Range: at most 253 characters. Default: "". */
  serviceAccountName?: string
}

/** Volumes of the room. Without a cluster only home and folders matter. */
export interface RoomStorageInput {
  /** Folders and files that the game sees besides its own folder. On a cluster, they are paths below storage.library.mountPath, and hide the rest of the games volume. Range: at most 512 items. */
  folders?: RoomStorageFoldersItemInput[]
  /** Keys of ConfigMaps and Secrets of the namespace, as read-only files in /etc/game. Players may be able to read them. Those of the operator and the chart are refused. Not possible without a cluster. Range: at most 16 items. */
  files?: RoomStorageFilesItem[]
  /** Home folder of the game, kept over suspension. */
  saves?: RoomStorageSavesInput
  /** Home folder of a person, which several rooms use one after another. It takes the place of saves. */
  home?: RoomStorageHomeInput
  /** The games volume, with installed games that rooms share, or an image with one game's files. */
  library?: RoomStorageLibraryInput
}

/** The games volume, with installed games that rooms share, or an image with one game's files. */
export interface RoomStorageLibraryInput {
  /** PersistentVolumeClaim with the files. Empty mounts none. Range: at most 253 characters. Default: "". */
  existingClaim?: string
  /** Container image with the game's files, as nestri push makes it, in place of existingClaim. Each new runner pulls it, with runner.imagePullSecrets. It needs Kubernetes 1.35, or the feature gate ImageVolume. Not possible without a cluster. Range: at most 512 characters. */
  image?: string
  /** How much of the game's folder is copied into the home for a session, so that the game can change those files. If it is not set, 256; with the flavor windows, up to 512 by the game's size. With 0, the game cannot save beside its files. Unit: MiB. Range: 0 to 65536. */
  mirrorMiB?: number
  /** Whether the game can only read it. Default: true. */
  readOnly?: boolean
  /** Where it is mounted. Range: at most 256 characters. Default: "/games". */
  mountPath?: string
}

/** Home folder of a person, which several rooms use one after another. It takes the place of saves. */
export interface RoomStorageHomeInput {
  /** Whose home it is, e.g. ada. Rooms of the namespace that give the same name share it. Range: at most 63 characters. */
  name: string
  /** Size of the volume. It grows to the largest size that a room asks for, and never shrinks. Range: at most 32 characters. Default: "20Gi". */
  size?: string
  /** Storage class of the volume, used when it is made. If it is missing, the cluster's default is used. Range: at most 253 characters. */
  storageClassName?: string
}

/** Home folder of the game, kept over suspension. */
export interface RoomStorageSavesInput {
  /** Whether the home folder is kept on a volume. Default: true. */
  enabled?: boolean
  /** PersistentVolumeClaim to use. Empty makes one. Range: at most 253 characters. Default: "". */
  existingClaim?: string
  /** Size of the new volume. Range: at most 32 characters. Default: "10Gi". */
  size?: string
  /** Storage class of the volume. If it is missing, the cluster's default is used. Range: at most 253 characters. */
  storageClassName?: string
  /** Whether the volume outlives the room. Switching it on keeps an existing volume; switching it off affects only a volume that is created later. Default: true. */
  retain?: boolean
  /** Where it is mounted, or home in its place. Range: at most 256 characters. Default: "/home/nestri". */
  mountPath?: string
}

export interface RoomStorageFoldersItemInput {
  /** An absolute path, or one that starts with ~/ for your home directory. Range: at most 1024 characters. */
  path: string
  /** Whether the game can only read it. Default: true. */
  readOnly?: boolean
}

/** What the cluster may do to a running room. */
export interface RoomDisruptionInput {
  /** When the runner may be evicted. With Never, a drain waits while people are in the room, see docs/maintenance.md. Autoscalers evict it only with Always. A drain may always evict a paused ROM whose state is on a volume. Default: "Never". */
  evictionSafe?: 'Never' | 'OnUpgrade' | 'Always'
}

/** Who may take part, and for how long. */
export interface RoomSessionInput {
  /** Maximum number of viewers at the same time, including players. Range: 1 to 10000. Default: 64. */
  maxParticipants?: number
  /** Maximum number of players who send input at the same time. Range: 1 to 16. Default: 1. */
  seats?: number
  /** Whether the relay's room list shows the room to callers without a link. Joining needs a link in both cases. Default: "private". */
  visibility?: 'private' | 'public'
  /** Raising it revokes all earlier links and disconnects their viewers. On a cluster, a new room needs no higher value than a deleted one of the same name, whose links never open it. Range: 0 to 2147483647. Default: 0. */
  accessGeneration?: number
  /** Whether the game's processes are stopped while no player is in a seat. Leave it off for online games and downloads. Default: false. */
  pauseWithoutPlayers?: boolean
  /** How long a room on a cluster may have no viewers, or no video, before it is suspended; 0 never suspends it. In a library, a value other than 0 is also how long a paused game waits, which is one hour if the game sets none. Unit: s. Range: 0 to 604800. Default: 900. */
  idleTimeoutSeconds?: number
  /** How long a room on a cluster may have spectators but no player before it is suspended; 0 sets no limit. Unit: s. Range: 0 to 604800. Default: 0. */
  spectatorTimeoutSeconds?: number
  /** Maximum length of one session, at least 60; 0 sets no limit. Unit: s. Range: 0 to 604800. Default: 0. */
  maxDurationSeconds?: number
  /** How long the room may take to become ready once its pod has a node. Unit: s. Range: 10 to 3600. Default: 300. */
  startTimeoutSeconds?: number
  /** How long the pod may wait for a node, for example until a GPU is free; 0 waits forever. Unit: s. Range: 0 to 604800. Default: 0. */
  maxQueueSeconds?: number
  /** How long the game has to save and end. Unit: s. Range: 0 to 3600. Default: 30. */
  terminationGracePeriodSeconds?: number
  /** When a failed runner pod is replaced. Default: "BeforeReady". */
  restartPolicy?: 'Never' | 'BeforeReady' | 'Always'
}

/** Runner token for the relay of relayURL. */
export interface RoomRelayTokenSecretInput {
  /** Secret in the room's namespace with the token. Empty if the relay is open and needs none. Range: at most 253 characters. Default: "". */
  name?: string
  /** Key in the Secret. Range: at most 253 characters. Default: "token". */
  key?: string
}

/** Which NestriRelays may carry the room. */
export interface RoomRelaySelectorInput {
  /** Labels that the relay must have. */
  matchLabels?: Record<string, string>
}

/** The NestriRelay that carries the room. */
export interface RoomRelayRefInput {
  /** Name of a NestriRelay. Empty uses the one on the runner's node or the least loaded. Range: at most 253 characters. Default: "". */
  name?: string
  /** Its namespace. Empty is the room's own; another one works if the relay's allowedNamespaces is all. Range: at most 63 characters. Default: "". */
  namespace?: string
}

/** The GPU that the room asks for. */
export interface RoomGpuInput {
  /** Whether the room gets a GPU of its own, a share of one, or none and encodes on the CPU. auto takes a GPU if one is free at the start, and the CPU otherwise. Without a cluster all but none mean that a GPU is used if there is one. Default: "exclusive". */
  mode?: 'exclusive' | 'shared' | 'none' | 'auto'
  /** Maker of the GPU. On a cluster, auto takes one that has a free GPU. Default: "auto". */
  vendor?: 'auto' | 'nvidia' | 'amd' | 'intel'
  /** Part of the GPU's model name, in upper or lower case. Empty accepts any. Range: at most 128 characters. Default: "". */
  name?: string
  /** Index among the GPUs that fit vendor and name; -1 prefers a discrete card. Range: -1 to 15. Default: -1. */
  index?: number
  /** Device node of the GPU, e.g. /dev/dri/renderD128. Empty chooses by vendor, name and index. Range: at most 64 characters. Default: "". */
  cardPath?: string
  /** How many GPUs the room gets on a cluster. Range: 0 to 8. Default: 1. */
  count?: number
  /** Minimum memory of the GPU in MiB; 0 accepts any. With mode shared and a DRA driver, the room books this much of its card. If the driver shares cards by memory, 0 books 4096. Unit: MiB. Range: 0 to 1048576. Default: 0. */
  minMemoryMiB?: number
  /** How the cluster hands out the GPU, by a device plugin's resource or by a resource claim (DRA). Default: "auto". */
  allocation?: 'auto' | 'extendedResource' | 'resourceClaim'
  /** Extended resource to ask for, e.g. nvidia.com/gpu.shared. Empty uses the vendor's. Range: at most 253 characters. Default: "". */
  resourceName?: string
  /** ResourceClaimTemplate of the namespace to use. Empty makes one. Range: at most 253 characters. Default: "". */
  resourceClaimTemplateName?: string
  /** RuntimeClass of the pod. Empty uses the vendor's from the operator's configuration. Range: at most 253 characters. Default: "". */
  runtimeClassName?: string
}

/** Memory paths between renderer and encoder. */
export interface RoomPipelineInput {
  /** Hands frames from the GPU's renderer to its encoder without a copy. Needs a hardware encoder. Default: false. */
  zeroCopy?: boolean
  /** Uses zero copy if the GPU passes a trial of it, and copies frames otherwise. It is on by default, unless the file sets zeroCopy to false. Does nothing without a hardware encoder, or with zeroCopy. */
  autoZeroCopy?: boolean
  /** Renders the desktop on the CPU even if there is a GPU. Default: false. */
  softwareRender?: boolean
}

/** How the sound is captured and encoded. */
export interface RoomAudioInput {
  /** The room's own sound server. alsa is pulseaudio for games that use ALSA; none streams no sound. Default: "pipewire". */
  captureMethod?: 'pipewire' | 'pulseaudio' | 'alsa' | 'none'
  /** Whether the room's programs can hear players' microphones. Browsers allow this only on pages with HTTPS. Default: false. */
  microphone?: boolean
  /** Audio codec. Default: "opus". */
  codec?: 'opus'
  /** Constant or variable bitrate. Default: "cbr". */
  rateControl?: 'cbr' | 'vbr'
  /** Audio bitrate. Unit: kbit/s. Range: 6 to 510. Default: 128. */
  bitrateKbps?: number
  /** Peak bitrate with rateControl vbr. At least bitrateKbps. Unit: kbit/s. Range: 6 to 510. Default: 192. */
  maxBitrateKbps?: number
  /** Audio channels; 6 is 5.1 sound. Default: 2. */
  channels?: 1 | 2 | 6
  /** Length of an Opus frame. A library with a Moonlight gateway always uses 5, with rateControl cbr. With both, libopus 1.3 (Debian 12) separates left and right poorly. Default: 10. */
  frameMs?: 5 | 10
}

/** How the picture is encoded. */
export interface RoomVideoInput {
  /** Video codec. Most browsers decode h264; h265 needs nestri view or a browser with a hardware decoder. Default: "h264". */
  codec?: 'h264' | 'h265' | 'av1' | 'vp8'
  /** Which encoder is used. */
  encoder?: RoomVideoEncoderInput
  /** Constant bitrate, variable bitrate up to maxBitrateKbps, or constant quality. Default: "cbr". */
  rateControl?: 'cbr' | 'vbr' | 'cqp'
  /** Quantizer, used only with rateControl cqp. Lower is better and larger. Range: 1 to 51. Default: 26. */
  cqp?: number
  /** Bits per colour sample. 10 needs codec h265 or av1, and gives smoother gradients. Default: 8. */
  bitDepth?: 8 | 10
  /** Profile of a GPU's H.264. high is sharper at the same bitrate, but Firefox and Safari refuse it. A change applies from the next runner. Default: "baseline". */
  h264Profile?: 'baseline' | 'high'
  /** The room starts with codec, and moves to this format when its players can decode it and the GPU encodes it. A library sets it if the device that starts a session lacks the game's codec. */
  preferredFormat?: 'h264' | 'h264-high' | 'h265' | 'av1' | 'vp8'
  /** Sends AV1, H.265 or H.264 High instead of codec if the GPU passes a trial of it and the players' devices decode it in hardware. In a NestriGame, it also sets each session's hardwareMode from the player's screen, but keeps the values that the game sets. It is on by default, but then keeps a codec or h264Profile that the file sets. Does nothing without a hardware encoder. */
  matchDevice?: boolean
  /** Replaces the size and frame rate of display, and the bitrates, if a hardware encoder passes its trial. */
  hardwareMode?: RoomVideoHardwareMode
  /** Scales the video down while the connection is too slow for its size. The desktop keeps its size. A change applies from the next runner. Default: true. */
  adaptiveResolution?: boolean
  /** Largest video that a Moonlight app can ask for, and that matchDevice chooses in a library, e.g. 1920x1080. Only the number of pixels counts. By default it is the desktop's size, which limits matchDevice only if the game sets it. Range: at most 9 characters. */
  maxSize?: string
  /** Runs a second encoder while a viewer's connection is too slow for the first seat's stream. If false, the one stream follows the slowest seated player. A change applies from the next runner. Default: true. */
  secondRendition?: boolean
  /** Bitrate at which the encoder starts. Changed bitrates apply from the next runner. Unit: kbit/s. Range: 100 to 200000. Default: 6000. */
  bitrateKbps?: number
  /** Highest bitrate, used when the player's link allows it. Unit: kbit/s. Range: 100 to 200000. Default: 8000. */
  maxBitrateKbps?: number
  /** Lowest bitrate, used when the player's link is slow. Unit: kbit/s. Range: 100 to 200000. Default: 500. */
  minBitrateKbps?: number
  /** What the encoder is optimised for. Default: "lowest-latency". */
  latencyControl?: 'lowest-latency' | 'highest-quality'
  /** Time between periodic key frames. 0 makes them only on demand, when a viewer joins or loses a frame. Unit: s. Range: 0 to 60. Default: 0. */
  keyframeIntervalSeconds?: number
}

/** Which encoder is used. */
export interface RoomVideoEncoderInput {
  /** Kind of encoder to try first. Default: "hardware". */
  type?: 'hardware' | 'software'
  /** GStreamer element to use, e.g. nvh264enc or x264enc. Empty chooses the best one that works. Range: at most 64 characters. Default: "". */
  name?: string
  /** Whether to use another encoder if the wanted one does not work. deny fails the room instead. The status has the reason in both cases. Default: "allow". */
  fallback?: 'allow' | 'deny'
}

/** Size and rate of the picture. */
export interface RoomDisplayInput {
  /** Width of the desktop and of the video; even, because 4:2:0 video halves it. Unit: px. Range: 320 to 7680, a multiple of 2. Default: 1280. */
  widthPixels?: number
  /** Height of the desktop and of the video; even, because 4:2:0 video halves it. Unit: px. Range: 240 to 4320, a multiple of 2. Default: 720. */
  heightPixels?: number
  /** Frames per second. Unit: frames/s. Range: 5 to 240. Default: 60. */
  framerate?: number
  /** Refresh rate of the desktop, and so the frame rate of games with vertical sync. 0 means 60, or framerate if that is higher. Range: 0 to 500. Default: 0. */
  refreshRateHz?: number
  /** The most frames a second that the game may draw, also without vertical sync. 0 lifts the limit. If it is not set, the limit is 125, or the refresh rate if that is higher. Range: 0 to 1000. */
  maxGameFps?: number
  /** Whether desktop and video take the size and shape of the first player's window, with at most widthPixels times heightPixels pixels. Default: false. */
  followPlayer?: boolean
  /** Whether the video is enlarged without smoothing. Give such a game twice its own width and height. */
  pixelArt?: boolean
  /** Shape to which the desktop is stretched if the game's pixels are not square, e.g. "4:3". The video then keeps its size on a slow connection. Ignored with followPlayer. Range: at most 5 characters. */
  aspectRatio?: string
}

/** The program and its container. */
export interface RoomRunnerInput {
  /** Container image. It must be built FROM a Nestri runner image and keep its ENTRYPOINT; name the game in launchCommand. Empty uses the flavor's image from the operator's configuration. Not used without a cluster. Range: at most 512 characters. Default: "". */
  image?: string
  /** When the image is pulled. A tag that moves, such as latest, needs Always. Not used without a cluster. Default: "IfNotPresent". */
  imagePullPolicy?: 'IfNotPresent' | 'Always' | 'Never'
  /** Secrets of the room's namespace with registry credentials, in addition to images.pullSecrets of the chart. Not used without a cluster. Range: at most 8 items. */
  imagePullSecrets?: RoomRunnerImagePullSecretsItem[]
  /** Program and arguments, without a shell. Empty uses the flavor's own command. Range: at most 32 items. Default: []. */
  launchCommand?: string[]
  /** Folder in which the game starts, for games that open their files by relative paths. A program such as ./game is looked for there. ~ is the home folder. Empty is the home folder too, or the folder of storage.library.image if neither launchCommand nor env names that folder. Range: at most 1024 characters. Default: "". */
  workingDirectory?: string
  /** What happens when the game quits. end ends the room; on a cluster it sleeps until a player presses Play. Default: "restart". */
  onExit?: 'restart' | 'end'
  /** Whether the game's output goes into the runner's log, as text and at most 50 lines a second. */
  logGameOutput?: boolean
  /** Whether the game may build a sandbox of its own, as Proton does in Heroic and Lutris. Such a pod does not pass Pod Security restricted. The flavor steam always may. Default: false. */
  allowSandbox?: boolean
  /** Whether you accept Steam's licence, so that its installer does not ask in the room. Default: false. */
  acceptSteamLicense?: boolean
  /** Environment of the game. Range: at most 64 items. Default: []. */
  env?: RoomRunnerEnvItem[]
}

/** What the room should be. */
export interface NestriRoomSpec {
  /** Always 1, because a room is one runner. The field lets a PodDisruptionBudget count rooms. To end the runner, set suspend. Default: 1. */
  replicas: 1
  /** True ends the runner and keeps the saved games; false starts it again. Default: false. */
  suspend: boolean
  /** The operator deletes the room once it has been suspended for this long, counted at the earliest from when it first saw this field. Retained saved games stay. Range: at least 60. */
  ttlSecondsAfterSuspended?: number
  /** What the room runs. auto is custom if runner.launchCommand is set, and demo otherwise; demo is a free game that needs neither GPU nor account; custom runs runner.launchCommand; windows runs it with a Wine prefix for that game alone, and with DXVK. Default: "auto". */
  flavor: 'auto' | 'demo' | 'custom' | 'steam' | 'heroic' | 'lutris' | 'retroarch' | 'windows'
  /** Where the video comes from. auto uses the best that the runner has; test is a moving test pattern without a game; pipewire means wayland. Default: "auto". */
  capture: 'auto' | 'test' | 'x11' | 'wayland' | 'pipewire'
  /** The program and its container. */
  runner: RoomRunner
  /** Size and rate of the picture. */
  display: RoomDisplay
  /** How the picture is encoded. */
  video: RoomVideo
  /** How the sound is captured and encoded. */
  audio: RoomAudio
  /** Memory paths between renderer and encoder. */
  pipeline: RoomPipeline
  /** The GPU that the room asks for. */
  gpu: RoomGpu
  /** The NestriRelay that carries the room. */
  relayRef: RoomRelayRef
  /** Which NestriRelays may carry the room. */
  relaySelector: RoomRelaySelector
  /** Address of a relay outside the cluster, e.g. wss://relay.example.org. Range: at most 512 characters. Default: "". */
  relayURL: string
  /** Runner token for the relay of relayURL. */
  relayTokenSecret: RoomRelayTokenSecret
  /** Who may take part, and for how long. */
  session: RoomSession
  /** What the cluster may do to a running room. */
  disruption: RoomDisruption
  /** Volumes of the room. Without a cluster only home and folders matter. */
  storage: RoomStorage
  /** What service meshes, policies and cost tools need to see on the runner pod. A change applies to the next runner. */
  pod?: RoomPod
  /** Where the runner pod may run on a cluster. */
  scheduling: RoomScheduling
  /** What the game can reach. On one machine, a room with this field runs in the sandbox. On a cluster, every game is confined, and the condition Confined says what cannot be enforced. */
  sandbox?: RoomSandbox
  /** CPU and memory of the runner's container on a cluster. A limit of memory that the file sets also applies in the sandbox of npm start. */
  resources: RoomResources
  /** How input reaches the game. */
  input: RoomInput
}

/** How input reaches the game. */
export interface RoomInput {
  /** How many gamepads are plugged in before the game starts, for games that look for them only once. Players' gamepads take them over; further ones are plugged in as they come. Range: 0 to 16. Default: 1. */
  gamepads: number
  /** Turns gamepads into keys and pointer, for games that read no gamepad. One entry for each seat; the last also serves all further seats. The game does not see a mapped gamepad. Range: at most 16 items. */
  gamepadMapping?: RoomInputGamepadMappingItem[]
  /** Whether the pod asks for the cluster's input device, if there is one. Keyboard and mouse also work without it. Default: true. */
  uinput: boolean
  /** Layout of the game's keyboard, as XKB names it, with a variant in brackets, e.g. de, fr or us(intl). Keys are sent by their position, so choose the layout of the players. Range: at most 64 characters. Default: "us". */
  keyboardLayout: string
  /** Whether players can paste text into the room's programs and copy text out of them. Default: true. */
  clipboard: boolean
}

/** The mapping of one seat. If it binds nothing, the game gets that seat's gamepads. */
export interface RoomInputGamepadMappingItem {
  /** Ready-made bindings to start from (docs/gamepads.md). */
  preset?: 'none' | 'arrows' | 'wasd' | 'mouse' | 'two-players'
  /** They replace what the preset binds to the same controls. Range: at most 64 items. */
  bindings?: RoomInputGamepadMappingItemBindingsItem[]
}

/** What one control does. */
export interface RoomInputGamepadMappingItemBindingsItem {
  /** A button, a trigger, or a direction of a stick. On an Xbox gamepad, south is A, east B, west X and north Y. */
  control: 'south' | 'east' | 'west' | 'north' | 'leftShoulder' | 'rightShoulder' | 'back' | 'start' | 'guide' | 'leftStick' | 'rightStick' | 'up' | 'down' | 'left' | 'right' | 'leftTrigger' | 'rightTrigger' | 'leftStickUp' | 'leftStickDown' | 'leftStickLeft' | 'leftStickRight' | 'rightStickUp' | 'rightStickDown' | 'rightStickLeft' | 'rightStickRight'
  /** Keys by their position, as KeyboardEvent.code names them, mouse buttons, or directions of wheel and pointer. All are held together. An empty list unbinds the control. Range: at most 4 items. */
  to: ('KeyA' | 'KeyB' | 'KeyC' | 'KeyD' | 'KeyE' | 'KeyF' | 'KeyG' | 'KeyH' | 'KeyI' | 'KeyJ' | 'KeyK' | 'KeyL' | 'KeyM' | 'KeyN' | 'KeyO' | 'KeyP' | 'KeyQ' | 'KeyR' | 'KeyS' | 'KeyT' | 'KeyU' | 'KeyV' | 'KeyW' | 'KeyX' | 'KeyY' | 'KeyZ' | 'Digit0' | 'Digit1' | 'Digit2' | 'Digit3' | 'Digit4' | 'Digit5' | 'Digit6' | 'Digit7' | 'Digit8' | 'Digit9' | 'F1' | 'F2' | 'F3' | 'F4' | 'F5' | 'F6' | 'F7' | 'F8' | 'F9' | 'F10' | 'F11' | 'F12' | 'ArrowUp' | 'ArrowDown' | 'ArrowLeft' | 'ArrowRight' | 'Enter' | 'Escape' | 'Space' | 'Tab' | 'Backspace' | 'ShiftLeft' | 'ShiftRight' | 'ControlLeft' | 'ControlRight' | 'AltLeft' | 'AltRight' | 'Insert' | 'Delete' | 'Home' | 'End' | 'PageUp' | 'PageDown' | 'Pause' | 'Backquote' | 'Minus' | 'Equal' | 'BracketLeft' | 'BracketRight' | 'Backslash' | 'IntlBackslash' | 'Semicolon' | 'Quote' | 'Comma' | 'Period' | 'Slash' | 'Numpad0' | 'Numpad1' | 'Numpad2' | 'Numpad3' | 'Numpad4' | 'Numpad5' | 'Numpad6' | 'Numpad7' | 'Numpad8' | 'Numpad9' | 'NumpadAdd' | 'NumpadSubtract' | 'NumpadMultiply' | 'NumpadDivide' | 'NumpadDecimal' | 'NumpadEnter' | 'MouseLeft' | 'MouseRight' | 'MouseMiddle' | 'WheelUp' | 'WheelDown' | 'PointerUp' | 'PointerDown' | 'PointerLeft' | 'PointerRight')[]
}

/** CPU and memory of the runner's container on a cluster. A limit of memory that the file sets also applies in the sandbox of npm start. */
export interface RoomResources {
  /** What is reserved. Requests that leave memory out keep its default, unless its limit is changed. */
  requests: Record<string, number | string>
  /** What the pod must not exceed. Limits that leave memory out keep its default, if the request for memory fits into that. */
  limits: Record<string, number | string>
}

/** What the game can reach. On one machine, a room with this field runs in the sandbox. On a cluster, every game is confined, and the condition Confined says what cannot be enforced. */
export interface RoomSandbox {
  /** Has no effect, because a cluster always applies network and storage.folders. */
  enforce?: boolean
  /** What the game can connect to. internet leaves out the LAN and this machine; host includes them. If it is not set, it is internet, or on one machine what --network says. */
  network?: 'none' | 'internet' | 'host'
}

/** Where the runner pod may run on a cluster. */
export interface RoomScheduling {
  /** Labels that the node must have. */
  nodeSelector: Record<string, string>
  /** Taints that the pod tolerates, as in a pod's spec. Range: at most 32 items. Default: []. */
  tolerations: RoomSchedulingTolerationsItem[]
  /** Affinity of the pod, as in a pod's spec. */
  affinity?: Record<string, unknown>
  /** PriorityClass of the pod. Range: at most 253 characters. Default: "". */
  priorityClassName: string
  /** Kueue LocalQueue that the pod waits in. Range: at most 253 characters. Default: "". */
  queueName: string
  /** Scheduler of the pod. Empty uses the cluster's. Range: at most 253 characters. Default: "". */
  schedulerName: string
}

export interface RoomSchedulingTolerationsItem {
  /** Key of the taint. Range: at most 316 characters. */
  key?: string
  /** How the value is compared. */
  operator?: 'Exists' | 'Equal'
  /** Value of the taint. Range: at most 63 characters. */
  value?: string
  /** Effect of the taint. */
  effect?: 'NoSchedule' | 'PreferNoSchedule' | 'NoExecute'
  /** Seconds for which a NoExecute taint is tolerated. Unit: s. */
  tolerationSeconds?: number
}

/** What service meshes, policies and cost tools need to see on the runner pod. A change applies to the next runner. */
export interface RoomPod {
  /** More labels. They replace none of the operator's, and names that begin with nestri.io/ are left out. */
  labels: Record<string, string>
  /** More annotations, by the same rules. */
  annotations: Record<string, string>
  /** Service account, whose token is not mounted. Empty uses the namespace's default. Range: at most 253 characters. Default: "". */
  serviceAccountName: string
}

/** Volumes of the room. Without a cluster only home and folders matter. */
export interface RoomStorage {
  /** Folders and files that the game sees besides its own folder. On a cluster, they are paths below storage.library.mountPath, and hide the rest of the games volume. Range: at most 512 items. */
  folders?: RoomStorageFoldersItem[]
  /** Keys of ConfigMaps and Secrets of the namespace, as read-only files in /etc/game. Players may be able to read them. Those of the operator and the chart are refused. Not possible without a cluster. Range: at most 16 items. */
  files?: RoomStorageFilesItem[]
  /** Home folder of the game, kept over suspension. */
  saves: RoomStorageSaves
  /** Home folder of a person, which several rooms use one after another. It takes the place of saves. */
  home?: RoomStorageHome
  /** The games volume, with installed games that rooms share, or an image with one game's files. */
  library: RoomStorageLibrary
}

/** The games volume, with installed games that rooms share, or an image with one game's files. */
export interface RoomStorageLibrary {
  /** PersistentVolumeClaim with the files. Empty mounts none. Range: at most 253 characters. Default: "". */
  existingClaim: string
  /** Container image with the game's files, as nestri push makes it, in place of existingClaim. Each new runner pulls it, with runner.imagePullSecrets. It needs Kubernetes 1.35, or the feature gate ImageVolume. Not possible without a cluster. Range: at most 512 characters. */
  image?: string
  /** How much of the game's folder is copied into the home for a session, so that the game can change those files. If it is not set, 256; with the flavor windows, up to 512 by the game's size. With 0, the game cannot save beside its files. Unit: MiB. Range: 0 to 65536. */
  mirrorMiB?: number
  /** Whether the game can only read it. Default: true. */
  readOnly: boolean
  /** Where it is mounted. Range: at most 256 characters. Default: "/games". */
  mountPath: string
}

/** Home folder of a person, which several rooms use one after another. It takes the place of saves. */
export interface RoomStorageHome {
  /** Whose home it is, e.g. ada. Rooms of the namespace that give the same name share it. Range: at most 63 characters. */
  name: string
  /** Size of the volume. It grows to the largest size that a room asks for, and never shrinks. Range: at most 32 characters. Default: "20Gi". */
  size: string
  /** Storage class of the volume, used when it is made. If it is missing, the cluster's default is used. Range: at most 253 characters. */
  storageClassName?: string
}

/** Home folder of the game, kept over suspension. */
export interface RoomStorageSaves {
  /** Whether the home folder is kept on a volume. Default: true. */
  enabled: boolean
  /** PersistentVolumeClaim to use. Empty makes one. Range: at most 253 characters. Default: "". */
  existingClaim: string
  /** Size of the new volume. Range: at most 32 characters. Default: "10Gi". */
  size: string
  /** Storage class of the volume. If it is missing, the cluster's default is used. Range: at most 253 characters. */
  storageClassName?: string
  /** Whether the volume outlives the room. Switching it on keeps an existing volume; switching it off affects only a volume that is created later. Default: true. */
  retain: boolean
  /** Where it is mounted, or home in its place. Range: at most 256 characters. Default: "/home/nestri". */
  mountPath: string
}

export interface RoomStorageFilesItem {
  /** Name of the file. Range: at most 253 characters. */
  name: string
  /** A key of a ConfigMap. */
  configMapKeyRef?: RoomStorageFilesItemConfigMapKeyRef
  /** A key of a Secret. */
  secretKeyRef?: RoomStorageFilesItemSecretKeyRef
}

/** A key of a Secret. */
export interface RoomStorageFilesItemSecretKeyRef {
  /** Name of the Secret. Range: at most 253 characters. */
  name: string
  /** Key in it. Range: at most 253 characters. */
  key: string
}

/** A key of a ConfigMap. */
export interface RoomStorageFilesItemConfigMapKeyRef {
  /** Name of the ConfigMap. Range: at most 253 characters. */
  name: string
  /** Key in it. Range: at most 253 characters. */
  key: string
}

export interface RoomStorageFoldersItem {
  /** An absolute path, or one that starts with ~/ for your home directory. Range: at most 1024 characters. */
  path: string
  /** Whether the game can only read it. Default: true. */
  readOnly: boolean
}

/** What the cluster may do to a running room. */
export interface RoomDisruption {
  /** When the runner may be evicted. With Never, a drain waits while people are in the room, see docs/maintenance.md. Autoscalers evict it only with Always. A drain may always evict a paused ROM whose state is on a volume. Default: "Never". */
  evictionSafe: 'Never' | 'OnUpgrade' | 'Always'
}

/** Who may take part, and for how long. */
export interface RoomSession {
  /** Maximum number of viewers at the same time, including players. Range: 1 to 10000. Default: 64. */
  maxParticipants: number
  /** Maximum number of players who send input at the same time. Range: 1 to 16. Default: 1. */
  seats: number
  /** Whether the relay's room list shows the room to callers without a link. Joining needs a link in both cases. Default: "private". */
  visibility: 'private' | 'public'
  /** Raising it revokes all earlier links and disconnects their viewers. On a cluster, a new room needs no higher value than a deleted one of the same name, whose links never open it. Range: 0 to 2147483647. Default: 0. */
  accessGeneration: number
  /** Whether the game's processes are stopped while no player is in a seat. Leave it off for online games and downloads. Default: false. */
  pauseWithoutPlayers: boolean
  /** How long a room on a cluster may have no viewers, or no video, before it is suspended; 0 never suspends it. In a library, a value other than 0 is also how long a paused game waits, which is one hour if the game sets none. Unit: s. Range: 0 to 604800. Default: 900. */
  idleTimeoutSeconds: number
  /** How long a room on a cluster may have spectators but no player before it is suspended; 0 sets no limit. Unit: s. Range: 0 to 604800. Default: 0. */
  spectatorTimeoutSeconds: number
  /** Maximum length of one session, at least 60; 0 sets no limit. Unit: s. Range: 0 to 604800. Default: 0. */
  maxDurationSeconds: number
  /** How long the room may take to become ready once its pod has a node. Unit: s. Range: 10 to 3600. Default: 300. */
  startTimeoutSeconds: number
  /** How long the pod may wait for a node, for example until a GPU is free; 0 waits forever. Unit: s. Range: 0 to 604800. Default: 0. */
  maxQueueSeconds: number
  /** How long the game has to save and end. Unit: s. Range: 0 to 3600. Default: 30. */
  terminationGracePeriodSeconds: number
  /** When a failed runner pod is replaced. Default: "BeforeReady". */
  restartPolicy: 'Never' | 'BeforeReady' | 'Always'
}

/** Runner token for the relay of relayURL. */
export interface RoomRelayTokenSecret {
  /** Secret in the room's namespace with the token. Empty if the relay is open and needs none. Range: at most 253 characters. Default: "". */
  name: string
  /** Key in the Secret. Range: at most 253 characters. Default: "token". */
  key: string
}

/** Which NestriRelays may carry the room. */
export interface RoomRelaySelector {
  /** Labels that the relay must have. */
  matchLabels: Record<string, string>
}

/** The NestriRelay that carries the room. */
export interface RoomRelayRef {
  /** Name of a NestriRelay. Empty uses the one on the runner's node or the least loaded. Range: at most 253 characters. Default: "". */
  name: string
  /** Its namespace. Empty is the room's own; another one works if the relay's allowedNamespaces is all. Range: at most 63 characters. Default: "". */
  namespace: string
}

/** The GPU that the room asks for. */
export interface RoomGpu {
  /** Whether the room gets a GPU of its own, a share of one, or none and encodes on the CPU. auto takes a GPU if one is free at the start, and the CPU otherwise. Without a cluster all but none mean that a GPU is used if there is one. Default: "exclusive". */
  mode: 'exclusive' | 'shared' | 'none' | 'auto'
  /** Maker of the GPU. On a cluster, auto takes one that has a free GPU. Default: "auto". */
  vendor: 'auto' | 'nvidia' | 'amd' | 'intel'
  /** Part of the GPU's model name, in upper or lower case. Empty accepts any. Range: at most 128 characters. Default: "". */
  name: string
  /** Index among the GPUs that fit vendor and name; -1 prefers a discrete card. Range: -1 to 15. Default: -1. */
  index: number
  /** Device node of the GPU, e.g. /dev/dri/renderD128. Empty chooses by vendor, name and index. Range: at most 64 characters. Default: "". */
  cardPath: string
  /** How many GPUs the room gets on a cluster. Range: 0 to 8. Default: 1. */
  count: number
  /** Minimum memory of the GPU in MiB; 0 accepts any. With mode shared and a DRA driver, the room books this much of its card. If the driver shares cards by memory, 0 books 4096. Unit: MiB. Range: 0 to 1048576. Default: 0. */
  minMemoryMiB: number
  /** How the cluster hands out the GPU, by a device plugin's resource or by a resource claim (DRA). Default: "auto". */
  allocation: 'auto' | 'extendedResource' | 'resourceClaim'
  /** Extended resource to ask for, e.g. nvidia.com/gpu.shared. Empty uses the vendor's. Range: at most 253 characters. Default: "". */
  resourceName: string
  /** ResourceClaimTemplate of the namespace to use. Empty makes one. Range: at most 253 characters. Default: "". */
  resourceClaimTemplateName: string
  /** RuntimeClass of the pod. Empty uses the vendor's from the operator's configuration. Range: at most 253 characters. Default: "". */
  runtimeClassName: string
}

/** Memory paths between renderer and encoder. */
export interface RoomPipeline {
  /** Hands frames from the GPU's renderer to its encoder without a copy. Needs a hardware encoder. Default: false. */
  zeroCopy: boolean
  /** Uses zero copy if the GPU passes a trial of it, and copies frames otherwise. It is on by default, unless the file sets zeroCopy to false. Does nothing without a hardware encoder, or with zeroCopy. */
  autoZeroCopy?: boolean
  /** Renders the desktop on the CPU even if there is a GPU. Default: false. */
  softwareRender: boolean
}

/** How the sound is captured and encoded. */
export interface RoomAudio {
  /** The room's own sound server. alsa is pulseaudio for games that use ALSA; none streams no sound. Default: "pipewire". */
  captureMethod: 'pipewire' | 'pulseaudio' | 'alsa' | 'none'
  /** Whether the room's programs can hear players' microphones. Browsers allow this only on pages with HTTPS. Default: false. */
  microphone: boolean
  /** Audio codec. Default: "opus". */
  codec: 'opus'
  /** Constant or variable bitrate. Default: "cbr". */
  rateControl: 'cbr' | 'vbr'
  /** Audio bitrate. Unit: kbit/s. Range: 6 to 510. Default: 128. */
  bitrateKbps: number
  /** Peak bitrate with rateControl vbr. At least bitrateKbps. Unit: kbit/s. Range: 6 to 510. Default: 192. */
  maxBitrateKbps: number
  /** Audio channels; 6 is 5.1 sound. Default: 2. */
  channels: 1 | 2 | 6
  /** Length of an Opus frame. A library with a Moonlight gateway always uses 5, with rateControl cbr. With both, libopus 1.3 (Debian 12) separates left and right poorly. Default: 10. */
  frameMs: 5 | 10
}

/** How the picture is encoded. */
export interface RoomVideo {
  /** Video codec. Most browsers decode h264; h265 needs nestri view or a browser with a hardware decoder. Default: "h264". */
  codec: 'h264' | 'h265' | 'av1' | 'vp8'
  /** Which encoder is used. */
  encoder: RoomVideoEncoder
  /** Constant bitrate, variable bitrate up to maxBitrateKbps, or constant quality. Default: "cbr". */
  rateControl: 'cbr' | 'vbr' | 'cqp'
  /** Quantizer, used only with rateControl cqp. Lower is better and larger. Range: 1 to 51. Default: 26. */
  cqp: number
  /** Bits per colour sample. 10 needs codec h265 or av1, and gives smoother gradients. Default: 8. */
  bitDepth: 8 | 10
  /** Profile of a GPU's H.264. high is sharper at the same bitrate, but Firefox and Safari refuse it. A change applies from the next runner. Default: "baseline". */
  h264Profile: 'baseline' | 'high'
  /** The room starts with codec, and moves to this format when its players can decode it and the GPU encodes it. A library sets it if the device that starts a session lacks the game's codec. */
  preferredFormat?: 'h264' | 'h264-high' | 'h265' | 'av1' | 'vp8'
  /** Sends AV1, H.265 or H.264 High instead of codec if the GPU passes a trial of it and the players' devices decode it in hardware. In a NestriGame, it also sets each session's hardwareMode from the player's screen, but keeps the values that the game sets. It is on by default, but then keeps a codec or h264Profile that the file sets. Does nothing without a hardware encoder. */
  matchDevice?: boolean
  /** Replaces the size and frame rate of display, and the bitrates, if a hardware encoder passes its trial. */
  hardwareMode?: RoomVideoHardwareMode
  /** Scales the video down while the connection is too slow for its size. The desktop keeps its size. A change applies from the next runner. Default: true. */
  adaptiveResolution: boolean
  /** Largest video that a Moonlight app can ask for, and that matchDevice chooses in a library, e.g. 1920x1080. Only the number of pixels counts. By default it is the desktop's size, which limits matchDevice only if the game sets it. Range: at most 9 characters. */
  maxSize?: string
  /** Runs a second encoder while a viewer's connection is too slow for the first seat's stream. If false, the one stream follows the slowest seated player. A change applies from the next runner. Default: true. */
  secondRendition: boolean
  /** Bitrate at which the encoder starts. Changed bitrates apply from the next runner. Unit: kbit/s. Range: 100 to 200000. Default: 6000. */
  bitrateKbps: number
  /** Highest bitrate, used when the player's link allows it. Unit: kbit/s. Range: 100 to 200000. Default: 8000. */
  maxBitrateKbps: number
  /** Lowest bitrate, used when the player's link is slow. Unit: kbit/s. Range: 100 to 200000. Default: 500. */
  minBitrateKbps: number
  /** What the encoder is optimised for. Default: "lowest-latency". */
  latencyControl: 'lowest-latency' | 'highest-quality'
  /** Time between periodic key frames. 0 makes them only on demand, when a viewer joins or loses a frame. Unit: s. Range: 0 to 60. Default: 0. */
  keyframeIntervalSeconds: number
}

/** Replaces the size and frame rate of display, and the bitrates, if a hardware encoder passes its trial. */
export interface RoomVideoHardwareMode {
  /** Width of the desktop and of the video. Unit: px. Range: 320 to 7680, a multiple of 2. */
  widthPixels: number
  /** Height of the desktop and of the video. Unit: px. Range: 240 to 4320, a multiple of 2. */
  heightPixels: number
  /** Frames per second. Unit: frames/s. Range: 5 to 240. */
  framerate: number
  /** Bitrate at which the encoder starts. Unit: kbit/s. Range: 100 to 200000. */
  bitrateKbps: number
  /** Highest bitrate. Unit: kbit/s. Range: 100 to 200000. */
  maxBitrateKbps: number
}

/** Which encoder is used. */
export interface RoomVideoEncoder {
  /** Kind of encoder to try first. Default: "hardware". */
  type: 'hardware' | 'software'
  /** GStreamer element to use, e.g. nvh264enc or x264enc. Empty chooses the best one that works. Range: at most 64 characters. Default: "". */
  name: string
  /** Whether to use another encoder if the wanted one does not work. deny fails the room instead. The status has the reason in both cases. Default: "allow". */
  fallback: 'allow' | 'deny'
}

/** Size and rate of the picture. */
export interface RoomDisplay {
  /** Width of the desktop and of the video; even, because 4:2:0 video halves it. Unit: px. Range: 320 to 7680, a multiple of 2. Default: 1280. */
  widthPixels: number
  /** Height of the desktop and of the video; even, because 4:2:0 video halves it. Unit: px. Range: 240 to 4320, a multiple of 2. Default: 720. */
  heightPixels: number
  /** Frames per second. Unit: frames/s. Range: 5 to 240. Default: 60. */
  framerate: number
  /** Refresh rate of the desktop, and so the frame rate of games with vertical sync. 0 means 60, or framerate if that is higher. Range: 0 to 500. Default: 0. */
  refreshRateHz: number
  /** The most frames a second that the game may draw, also without vertical sync. 0 lifts the limit. If it is not set, the limit is 125, or the refresh rate if that is higher. Range: 0 to 1000. */
  maxGameFps?: number
  /** Whether desktop and video take the size and shape of the first player's window, with at most widthPixels times heightPixels pixels. Default: false. */
  followPlayer: boolean
  /** Whether the video is enlarged without smoothing. Give such a game twice its own width and height. */
  pixelArt?: boolean
  /** Shape to which the desktop is stretched if the game's pixels are not square, e.g. "4:3". The video then keeps its size on a slow connection. Ignored with followPlayer. Range: at most 5 characters. */
  aspectRatio?: string
}

/** The program and its container. */
export interface RoomRunner {
  /** Container image. It must be built FROM a Nestri runner image and keep its ENTRYPOINT; name the game in launchCommand. Empty uses the flavor's image from the operator's configuration. Not used without a cluster. Range: at most 512 characters. Default: "". */
  image: string
  /** When the image is pulled. A tag that moves, such as latest, needs Always. Not used without a cluster. Default: "IfNotPresent". */
  imagePullPolicy: 'IfNotPresent' | 'Always' | 'Never'
  /** Secrets of the room's namespace with registry credentials, in addition to images.pullSecrets of the chart. Not used without a cluster. Range: at most 8 items. */
  imagePullSecrets?: RoomRunnerImagePullSecretsItem[]
  /** Program and arguments, without a shell. Empty uses the flavor's own command. Range: at most 32 items. Default: []. */
  launchCommand: string[]
  /** Folder in which the game starts, for games that open their files by relative paths. A program such as ./game is looked for there. ~ is the home folder. Empty is the home folder too, or the folder of storage.library.image if neither launchCommand nor env names that folder. Range: at most 1024 characters. Default: "". */
  workingDirectory: string
  /** What happens when the game quits. end ends the room; on a cluster it sleeps until a player presses Play. Default: "restart". */
  onExit: 'restart' | 'end'
  /** Whether the game's output goes into the runner's log, as text and at most 50 lines a second. */
  logGameOutput?: boolean
  /** Whether the game may build a sandbox of its own, as Proton does in Heroic and Lutris. Such a pod does not pass Pod Security restricted. The flavor steam always may. Default: false. */
  allowSandbox: boolean
  /** Whether you accept Steam's licence, so that its installer does not ask in the room. Default: false. */
  acceptSteamLicense: boolean
  /** Environment of the game. Range: at most 64 items. Default: []. */
  env: RoomRunnerEnvItem[]
}

export interface RoomRunnerEnvItem {
  /** Name of the variable. Range: at most 128 characters. */
  name: string
  /** Its value. Range: at most 4096 characters. */
  value?: string
  /** Takes the value from a Secret or ConfigMap of the namespace, as in a pod's spec. Not possible without a cluster. */
  valueFrom?: RoomRunnerEnvItemValueFrom
}

/** Takes the value from a Secret or ConfigMap of the namespace, as in a pod's spec. Not possible without a cluster. */
export interface RoomRunnerEnvItemValueFrom {
  /** A key of a Secret. */
  secretKeyRef?: RoomRunnerEnvItemValueFromSecretKeyRef
  /** A key of a ConfigMap. */
  configMapKeyRef?: RoomRunnerEnvItemValueFromConfigMapKeyRef
}

/** A key of a ConfigMap. */
export interface RoomRunnerEnvItemValueFromConfigMapKeyRef {
  /** Name of the ConfigMap. Range: at most 253 characters. */
  name: string
  /** Key in it. Range: at most 253 characters. */
  key: string
  /** Whether it may be absent. */
  optional?: boolean
}

/** A key of a Secret. */
export interface RoomRunnerEnvItemValueFromSecretKeyRef {
  /** Name of the Secret. Range: at most 253 characters. */
  name: string
  /** Key in it. Range: at most 253 characters. */
  key: string
  /** Whether it may be absent. */
  optional?: boolean
}

export interface RoomRunnerImagePullSecretsItem {
  /** Name of the Secret. Range: at most 253 characters. */
  name: string
}

/** The spec that results when nothing is given. */
export const NESTRI_ROOM_DEFAULT_SPEC: NestriRoomSpec = {
  "replicas": 1,
  "suspend": false,
  "flavor": "auto",
  "capture": "auto",
  "runner": {
    "image": "",
    "imagePullPolicy": "IfNotPresent",
    "launchCommand": [],
    "workingDirectory": "",
    "onExit": "restart",
    "allowSandbox": false,
    "acceptSteamLicense": false,
    "env": []
  },
  "display": {
    "widthPixels": 1280,
    "heightPixels": 720,
    "framerate": 60,
    "refreshRateHz": 0,
    "followPlayer": false
  },
  "video": {
    "codec": "h264",
    "encoder": {
      "type": "hardware",
      "name": "",
      "fallback": "allow"
    },
    "rateControl": "cbr",
    "cqp": 26,
    "bitDepth": 8,
    "h264Profile": "baseline",
    "adaptiveResolution": true,
    "secondRendition": true,
    "bitrateKbps": 6000,
    "maxBitrateKbps": 8000,
    "minBitrateKbps": 500,
    "latencyControl": "lowest-latency",
    "keyframeIntervalSeconds": 0
  },
  "audio": {
    "captureMethod": "pipewire",
    "microphone": false,
    "codec": "opus",
    "rateControl": "cbr",
    "bitrateKbps": 128,
    "maxBitrateKbps": 192,
    "channels": 2,
    "frameMs": 10
  },
  "pipeline": {
    "zeroCopy": false,
    "softwareRender": false
  },
  "gpu": {
    "mode": "exclusive",
    "vendor": "auto",
    "name": "",
    "index": -1,
    "cardPath": "",
    "count": 1,
    "minMemoryMiB": 0,
    "allocation": "auto",
    "resourceName": "",
    "resourceClaimTemplateName": "",
    "runtimeClassName": ""
  },
  "relayRef": {
    "name": "",
    "namespace": ""
  },
  "relaySelector": {
    "matchLabels": {}
  },
  "relayURL": "",
  "relayTokenSecret": {
    "name": "",
    "key": "token"
  },
  "session": {
    "maxParticipants": 64,
    "seats": 1,
    "visibility": "private",
    "accessGeneration": 0,
    "pauseWithoutPlayers": false,
    "idleTimeoutSeconds": 900,
    "spectatorTimeoutSeconds": 0,
    "maxDurationSeconds": 0,
    "startTimeoutSeconds": 300,
    "maxQueueSeconds": 0,
    "terminationGracePeriodSeconds": 30,
    "restartPolicy": "BeforeReady"
  },
  "disruption": {
    "evictionSafe": "Never"
  },
  "storage": {
    "saves": {
      "enabled": true,
      "existingClaim": "",
      "size": "10Gi",
      "retain": true,
      "mountPath": "/home/nestri"
    },
    "library": {
      "existingClaim": "",
      "readOnly": true,
      "mountPath": "/games"
    }
  },
  "scheduling": {
    "nodeSelector": {},
    "tolerations": [],
    "priorityClassName": "",
    "queueName": "",
    "schedulerName": ""
  },
  "resources": {
    "requests": {
      "cpu": "2",
      "memory": "4Gi"
    },
    "limits": {
      "memory": "8Gi"
    }
  },
  "input": {
    "gamepads": 1,
    "uinput": true,
    "keyboardLayout": "us",
    "clipboard": true
  }
}
