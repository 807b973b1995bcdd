// SPDX-License-Identifier: Apache-2.0
// Gives claims of the default storage class a folder of the node each: a volume is made once a pod that uses the claim has
// been given a node, and its folder is removed when the volume is released and to be deleted.

import { chmod, mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { ApiClient } from '../../api-server/client.ts'
import { accepted, apply, list } from './api.ts'
import type { Metadata } from './api.ts'

/** The default class of an own cluster. */
export const STORAGE_CLASS = 'nestri-local'
const PROVISIONER = 'nestri.io/node-folder'
/** Inside of the node, so on the disk of the host under the cluster's folder. */
const VOLUMES = '/var/lib/nestri-volumes'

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

interface Volume {
  metadata: Metadata
  spec: { storageClassName?: string; persistentVolumeReclaimPolicy?: string; local?: { path: string } }
  status?: { phase?: string }
}

/** Makes the storage class. */
export async function applyStorageClass(api: ApiClient): Promise<void> {
  await apply(api, `/apis/storage.k8s.io/v1/storageclasses/${STORAGE_CLASS}`, {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: STORAGE_CLASS, annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: PROVISIONER,
    volumeBindingMode: 'WaitForFirstConsumer',
    reclaimPolicy: 'Delete',
  })
}

/** Makes the volumes that are wanted and removes those that are not wanted any more. */
export async function reconcileVolumes(api: ApiClient): Promise<void> {
  const [claims, volumes] = await Promise.all([list<Claim>(api, CLAIMS), list<Volume>(api, PERSISTENT_VOLUMES)])
  const names = new Set(volumes.map(({ metadata }) => metadata.name))
  for (const claim of claims) {
    const node = claim.metadata.annotations?.['volume.kubernetes.io/selected-node']
    const ours = claim.spec.storageClassName === STORAGE_CLASS && (claim.spec.volumeName ?? '') === ''
    if (!ours || node === undefined || claim.metadata.deletionTimestamp !== undefined) continue
    if (!names.has(volumeName(claim))) await provision(api, claim, node)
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

async function provision(api: ApiClient, claim: Claim, node: string): Promise<void> {
  const path = join(VOLUMES, volumeName(claim))
  await mkdir(path, { recursive: true })
  // Whichever user a pod runs as; the umask does not apply to chmod.
  await chmod(path, 0o777)
  const created = await api.request('POST', PERSISTENT_VOLUMES, { body: volumeFor(claim, node, path) })
  // 409: another pass was faster than the list.
  if (created.status !== 409) accepted(created, `volume for ${claim.metadata.namespace}/${claim.metadata.name}`)
}

/** The volume for a claim. Pure. */
export function volumeFor(claim: Claim, node: string, path: string): object {
  const { namespace = 'default', name, uid } = claim.metadata
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: volumeName(claim), annotations: { 'pv.kubernetes.io/provisioned-by': PROVISIONER } },
    spec: {
      capacity: { storage: claim.spec.resources?.requests?.['storage'] ?? '1Gi' },
      accessModes: claim.spec.accessModes ?? ['ReadWriteOnce'],
      volumeMode: 'Filesystem',
      persistentVolumeReclaimPolicy: 'Delete',
      storageClassName: STORAGE_CLASS,
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid },
      // Unlike hostPath, local volumes are given to the pod's fsGroup.
      local: { path },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] },
          ],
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
