// SPDX-License-Identifier: Apache-2.0
// What the relay controller is told by the operator's configuration. Pure: the environment is read in src/config.ts.

export interface RelayConfig {
  /** Image of relays whose `spec.image` is empty. */
  image: string
  /** Pull policy of that image. */
  imagePullPolicy: 'Always' | 'IfNotPresent' | 'Never'
  /** Processor that this image is built for; empty = any. */
  imageArchitecture: string
  /** The same as a list; empty = any. */
  imageArchitectures: readonly string[]
  /** Secrets with registry credentials in the relay's namespace. */
  imagePullSecrets: readonly string[]
  /** Leaves user and group ids to the platform, which has a range of them for each namespace. */
  platformIds: boolean
  /** Shortest time between two writes that only say how many rooms and viewers there are, in ms. */
  softWriteMs: number
  /** Time without a watch on a ready relay pod before the relay says so, in ms. */
  unreachableMs: number
  /** Time that ready pods have to find each other before the relay says that they do not, in ms. */
  apartMs: number
  /** Time until something that the cluster refused is tried again, in ms. */
  refusedRetryMs: number
}

export const DEFAULT_RELAY_CONFIG: Omit<RelayConfig, 'image'> = {
  imagePullPolicy: 'IfNotPresent',
  imageArchitecture: '',
  imageArchitectures: [],
  imagePullSecrets: [],
  platformIds: false,
  softWriteMs: 5_000,
  unreachableMs: 30_000,
  apartMs: 30_000,
  refusedRetryMs: 30_000,
}
