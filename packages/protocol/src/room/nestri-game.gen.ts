// SPDX-License-Identifier: Apache-2.0
// Generated from crds/nestrigame.yaml by scripts/generate.ts; do not edit. NestriGame is a resource as the API server stores it, with
// all defaults filled in; NestriGameInput is what a user may write.

/** `apiVersion` of the resource. */
export const NESTRI_GAME_API_VERSION = 'nestri.io/v1alpha1'

/** The part of a resource's metadata that our programs read. */
export interface NestriGameMetadata {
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

/** A game of a library. Each person who presses Play gets a NestriRoom that is made from it. Its cover is the ConfigMap NAME-cover, or on one machine NAME.jpg, .png or .webp beside the file. */
export interface NestriGame {
  apiVersion: typeof NESTRI_GAME_API_VERSION
  kind: 'NestriGame'
  metadata: NestriGameMetadata
  spec: NestriGameSpec
  status?: NestriGameStatus
}

/** NestriGame as a user writes it. */
export interface NestriGameInput {
  apiVersion: typeof NESTRI_GAME_API_VERSION
  kind: 'NestriGame'
  metadata: NestriGameMetadata
  spec: NestriGameSpecInput
}

/** What the operator has found. */
export interface NestriGameStatus {
  /** Generation of the spec that this status is about; -1 until the operator has seen the game. Range: at least -1. */
  observedGeneration?: number
  /** Rooms of this game. Range: at least 0. */
  sessions?: number
  /** Accepted says whether a room can be made of it, and Ready whether a library also offers it. Stalled appears when Accepted is false. Obstacle is there while the cluster lacks something for it, or its last start has failed. Confined says whether its sandbox fields are enforced. Range: at most 16 items. */
  conditions?: GameStatusConditionsItem[]
}

export interface GameStatusConditionsItem {
  /** Accepted, Stalled, Confined, Obstacle or Ready. Range: at most 316 characters. */
  type: string
  /** Whether it holds. */
  status: 'True' | 'False' | 'Unknown'
  /** Accepted, Listed, NoLibrary, HostHome, InvalidSpec, MissingFile or NoSandboxProfile. Confined and Obstacle have the reasons of rooms. Range: at most 1024 characters. */
  reason: string
  /** The cause, and what to do. Range: at most 32768 characters. */
  message?: string
  /** When the status last changed. */
  lastTransitionTime: string
  /** Generation of the spec that it is about. Range: at least 0. */
  observedGeneration?: number
}

/** What the game is. */
export interface NestriGameSpecInput {
  /** What the library calls it. Range: at most 120 characters. */
  title: string
  /** What it was made for, e.g. Game Boy. The library filters by it. Range: at most 40 characters. */
  system?: string
  /** Plain text for the game's page. Range: at most 2000 characters. */
  description?: string
  /** Whether the library warns that a gamepad is not enough to play it. */
  needsKeyboard?: boolean
  /** Files that a tester's session hands to the host when it ends, such as logs and dumps. A path begins in the game's folder, with ~/ in its home, or with C:/ in a Windows game's drive. * and ? match within a name, and ** any folders. Range: at most 16 items. */
  collect?: string[]
  /** Who sees it, beside hosts. Empty means everybody who is signed in. Case does not count. An entry like adults + family asks for both groups. Range: at most 16 items. Default: []. */
  groups?: string[]
  /** Where its saved games are. */
  home?: GameHomeInput
  /** The spec of a NestriRoom, without suspend, ttlSecondsAfterSuspended, storage.home and the choice of a relay. Here runner.onExit is end by default, video.codec is the host's choice for the library (at first h264), input.keyboardLayout is that of the player's device, and a session has no saves volume of its own. A size, frame rate or bitrate that is set does not follow the player's screen. */
  room: Record<string, unknown>
}

/** Where its saved games are. */
export interface GameHomeInput {
  /** person gives each player one home for all games; none keeps nothing; host runs in the host's home directory without a sandbox, on one machine only. Default: "person". */
  of?: 'person' | 'none' | 'host'
  /** Gives each player a second home, HANDLE--NAME, for the games that name it. Range: at most 14 characters. */
  name?: string
  /** Size of the home's volume. Range: at most 32 characters. Default: "20Gi". */
  size?: string
  /** Storage class of the home's volume, used when it is made. Range: at most 253 characters. */
  storageClassName?: string
}

/** What the game is. */
export interface NestriGameSpec {
  /** What the library calls it. Range: at most 120 characters. */
  title: string
  /** What it was made for, e.g. Game Boy. The library filters by it. Range: at most 40 characters. */
  system?: string
  /** Plain text for the game's page. Range: at most 2000 characters. */
  description?: string
  /** Whether the library warns that a gamepad is not enough to play it. */
  needsKeyboard?: boolean
  /** Files that a tester's session hands to the host when it ends, such as logs and dumps. A path begins in the game's folder, with ~/ in its home, or with C:/ in a Windows game's drive. * and ? match within a name, and ** any folders. Range: at most 16 items. */
  collect?: string[]
  /** Who sees it, beside hosts. Empty means everybody who is signed in. Case does not count. An entry like adults + family asks for both groups. Range: at most 16 items. Default: []. */
  groups: string[]
  /** Where its saved games are. */
  home: GameHome
  /** The spec of a NestriRoom, without suspend, ttlSecondsAfterSuspended, storage.home and the choice of a relay. Here runner.onExit is end by default, video.codec is the host's choice for the library (at first h264), input.keyboardLayout is that of the player's device, and a session has no saves volume of its own. A size, frame rate or bitrate that is set does not follow the player's screen. */
  room: Record<string, unknown>
}

/** Where its saved games are. */
export interface GameHome {
  /** person gives each player one home for all games; none keeps nothing; host runs in the host's home directory without a sandbox, on one machine only. Default: "person". */
  of: 'person' | 'none' | 'host'
  /** Gives each player a second home, HANDLE--NAME, for the games that name it. Range: at most 14 characters. */
  name?: string
  /** Size of the home's volume. Range: at most 32 characters. Default: "20Gi". */
  size: string
  /** Storage class of the home's volume, used when it is made. Range: at most 253 characters. */
  storageClassName?: string
}

/** The spec that results when nothing is given. */
export const NESTRI_GAME_DEFAULT_SPEC: Omit<NestriGameSpec, 'title' | 'room'> = {
  "groups": [],
  "home": {
    "of": "person",
    "size": "20Gi"
  }
}
