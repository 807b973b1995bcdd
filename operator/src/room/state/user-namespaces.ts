// SPDX-License-Identifier: Apache-2.0
// Which runner pods get a user namespace of their own where nobody said: those that can have one wherever they land. Pure.

import type { Room } from '../../api/room.ts'
import type { Node } from '../../kube/objects.ts'
import type { RoomConfig } from './config.ts'
import type { GpuChoice } from './gpu.ts'

/** The nodes of a cluster, as far as user namespaces go. */
export interface UserNamespaceNodes {
  /** Whether there is a node that can give a pod one. */
  some: boolean
  /** Those that cannot. */
  without: readonly Node[]
}

interface Taint {
  key: string
  value?: string
  effect: string
}

interface Toleration {
  key?: string
  operator?: string
  value?: string
  effect?: string
}

/** The first kernel that maps the ids of a tmpfs, which every runner mounts. */
const KERNEL = { major: 6, minor: 3 }
/** Taints for a state that passes. */
const STATE_TAINT = /^node(\.cloudprovider)?\.kubernetes\.io\//

/** Whether runners can run there at all. */
export function isRunnerNode({ status }: Node): boolean {
  return status?.nodeInfo?.operatingSystem !== 'windows'
}

/** Whether kubelet, container runtime and kernel can run a pod in a user namespace of its own. */
export function hasUserNamespaces({ status }: Node): boolean {
  // The default handler has no name; the kubelet knows of the runtime what it can, but not what the kernel cannot.
  const runtime = status?.runtimeHandlers?.find(({ name = '' }) => name === '')
  const [major = 0, minor = 0] = (status?.nodeInfo?.kernelVersion ?? '')
    .split('.')
    .map((part) => Number.parseInt(part, 10))
  const isNewEnough = major > KERNEL.major || (major === KERNEL.major && minor >= KERNEL.minor)
  return isNewEnough && runtime?.features?.userNamespaces === true
}

/**
 * Whether a runner pod gets a user namespace of its own. Without being told to, none with a GPU does: NVIDIA's container
 * runtime fails in one, and no group of such a pod may open the devices of AMD and Intel. Nor does one with a volume that
 * somebody else made: it may be on NFS, whose ids cannot be mapped. Nor does one with an image volume, which
 * containerd could not mount in a user namespace before February 2026.
 */
export function getsUserNamespace(
  { userNamespaces }: Pick<RoomConfig, 'userNamespaces'>,
  { spec }: Room,
  { gpu, nodes }: { gpu: GpuChoice; nodes: UserNamespaceNodes },
): boolean {
  if (userNamespaces !== 'auto') return userNamespaces === 'true'
  const { saves, library } = spec.storage
  if (gpu.kind !== 'none' || saves.existingClaim !== '' || library.existingClaim !== '') return false
  if (library.image !== undefined) return false
  return nodes.some && !nodes.without.some((node) => mayLandOn(spec.scheduling, node))
}

/** Whether the scheduler could choose that node, as far as selector and taints say. */
export function mayLandOn(
  { nodeSelector, tolerations }: Room['spec']['scheduling'],
  { metadata, spec }: Node,
): boolean {
  const isSelected = Object.entries(nodeSelector).every(([name, value]) => metadata.labels?.[name] === value)
  const taints = (spec?.taints ?? []) as Taint[]
  return isSelected && taints.every((taint) => isHarmless(taint) || tolerations.some((one) => tolerates(one, taint)))
}

function isHarmless({ key, effect }: Taint): boolean {
  return effect === 'PreferNoSchedule' || STATE_TAINT.test(key)
}

/** By the rules of core/v1 Toleration. */
function tolerates({ key = '', operator = 'Equal', value = '', effect = '' }: Toleration, taint: Taint): boolean {
  if (effect !== '' && effect !== taint.effect) return false
  if (key !== '' && key !== taint.key) return false
  return operator === 'Exists' || (key !== '' && value === (taint.value ?? ''))
}
