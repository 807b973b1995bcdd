// SPDX-License-Identifier: Apache-2.0
// Gives claims of our storage classes a folder each: a volume is made once a pod that uses the claim has
// been given a node, and its folder is removed when the volume is released and to be deleted.

import { chmod, mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { ApiClient } from '../../api-server/client.ts'
import { accepted, apply, list } from './api.ts'
import type { Metadata } from './api.ts'

/** Its volumes are bound to one node. */
const LOCAL_CLASS = 'nestri-local'
/** All nodes reach its volumes, as with NFS. */
const SHARED_CLASS = 'nestri-shared'
const CLASSES = [LOCAL_CLASS, SHARED_CLASS]
const PROVISIONER = 'nestri.io/node-folder'
/** Inside of the node, so on the disk of the host under the cluster's folder. */
export const VOLUMES = '/var/lib/nestri-volumes'

const STORAGE_CLASSES = '/apis/storage.k8s.io/v1/storageclasses'
const CLAIMS = '/api/v1/persistentvolumeclaims'
const PERSISTENT_VOLUMES = '/api/v1/persistentvolumes'

/** What the controller watches. */
export const VOLUME_PATHS: readonly string[] = [CLAIMS, PERSISTENT_VOLUMES]

export interface Claim {
  metadata: Metadata
  spec: {
    storageClassName?: string
    volumeName?: string
    accessModes?: string[]
    volumeMode?: string
    resources?: { requests?: Record<string, string> }
  }
}

interface StorageClass {
  metadata: Metadata
  provisioner: string
  reclaimPolicy: string
}

interface Volume {
  metadata: Metadata
  spec: { storageClassName?: string; persistentVolumeReclaimPolicy?: string; local?: { path: string } }
  status?: { phase?: string }
}

/** Makes both storage classes. The shared one is the default if there are several nodes. */
export async function applyStorageClasses(api: ApiClient, nodes: number): Promise<void> {
  for (const name of CLASSES) {
    const isDefault = name === (nodes > 1 ? SHARED_CLASS : LOCAL_CLASS)
    await apply(api, `${STORAGE_CLASSES}/${name}`, {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name, annotations: { 'storageclass.kubernetes.io/is-default-class': String(isDefault) } },
      provisioner: PROVISIONER,
      volumeBindingMode: 'WaitForFirstConsumer',
      reclaimPolicy: 'Delete',
    })
  }
}

/** Makes the volumes that are wanted and removes those that are not wanted any more. */
export async function reconcileVolumes(api: ApiClient): Promise<void> {
  const [claims, volumes] = await Promise.all([list<Claim>(api, CLAIMS), list<Volume>(api, PERSISTENT_VOLUMES)])
  const names = new Set(volumes.map(({ metadata }) => metadata.name))
  const classes = (await list<StorageClass>(api, STORAGE_CLASSES)).filter((one) => one.provisioner === PROVISIONER)
  for (const claim of claims) {
    const node = claim.metadata.annotations?.['volume.kubernetes.io/selected-node']
    const ours = classes.find(({ metadata }) => metadata.name === claim.spec.storageClassName)
    if (!ours || claim.spec.volumeName || node === undefined || claim.metadata.deletionTimestamp !== undefined) continue
    if (!names.has(volumeName(claim))) await provision(api, claim, node, ours.reclaimPolicy)
  }
  for (const volume of volumes) if (isOver(volume)) await remove(api, volume)
}

function isOver({ metadata, spec, status }: Volume): boolean {
  return (
    metadata.annotations?.['pv.kubernetes.io/provisioned-by'] === PROVISIONER &&
    spec.persistentVolumeReclaimPolicy === 'Delete' &&
    status?.phase === 'Released' &&
    metadata.deletionTimestamp === undefined
  )
}

const volumeName = ({ metadata }: Claim): string => `pvc-${metadata.uid}`

async function provision(api: ApiClient, claim: Claim, node: string, reclaimPolicy: string): Promise<void> {
  const path = join(VOLUMES, volumeName(claim))
  await mkdir(path, { recursive: true })
  // Whichever user a pod runs as; the umask does not apply to chmod.
  await chmod(path, 0o777)
  const created = await api.request('POST', PERSISTENT_VOLUMES, { body: volumeFor(claim, node, path, reclaimPolicy) })
  // 409: another pass was faster than the list.
  if (created.status !== 409) accepted(created, `volume for ${claim.metadata.namespace}/${claim.metadata.name}`)
}

/** The volume for a claim. Pure. */
export function volumeFor(claim: Claim, node: string, path: string, reclaimPolicy: string): object {
  const { namespace = 'default', name, uid } = claim.metadata
  const { storageClassName } = claim.spec
  const nodes = storageClassName === SHARED_CLASS ? { operator: 'Exists' } : { operator: 'In', values: [node] }
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: volumeName(claim), annotations: { 'pv.kubernetes.io/provisioned-by': PROVISIONER } },
    spec: {
      capacity: { storage: claim.spec.resources?.requests?.['storage'] ?? '1Gi' },
      accessModes: claim.spec.accessModes ?? ['ReadWriteOnce'],
      volumeMode: 'Filesystem',
      persistentVolumeReclaimPolicy: reclaimPolicy,
      storageClassName,
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid },
      // Unlike hostPath, local volumes are given to the pod's fsGroup.
      local: { path },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', ...nodes }] }],
        },
      },
    },
  }
}

async function remove(api: ApiClient, { metadata, spec }: Volume): Promise<void> {
  const path = spec.local?.path
  if (path?.startsWith(`${VOLUMES}/`) === true) await rm(path, { recursive: true, force: true })
  const answer = await api.request('DELETE', `${PERSISTENT_VOLUMES}/${metadata.name}`)
  if (answer.status !== 404) accepted(answer, `removal of volume ${metadata.name}`)
}
