// SPDX-License-Identifier: Apache-2.0
// Uploads a build as an OCI image: its layers, its configuration, and last of all the manifest that moves the tag.

import { createHash, hash } from 'node:crypto'
import { Readable } from 'node:stream'
import { formatBytes } from '@nestri/protocol/library'
import { messageOf } from '@nestri/runtime'
import { assertUnchanged } from './build-folder.ts'
import type { Entry, Listing } from './build-folder.ts'
import { layerArchive } from './layer-archive.ts'
import type { Blob, Registry } from './registry.ts'
import { splitLayers } from './split-layers.ts'

const MANIFEST = 'application/vnd.oci.image.manifest.v1+json'
const CONFIG = 'application/vnd.oci.image.config.v1+json'
/** Not compressed, because the output of zlib differs between versions and CPUs (ADR 63). */
const LAYER = 'application/vnd.oci.image.layer.v1.tar'
const LAYERS_AT_ONCE = 3

/** Returns the digest of the manifest. Layers that an earlier or interrupted push has uploaded are not sent again. */
export async function pushImage(
  build: Listing & { program: string },
  registry: Registry,
  { report, signal }: { report: (line: string) => void; signal: AbortSignal },
): Promise<string> {
  const groups = splitLayers(build.entries, build.program)
  for (const group of groups) registry.assertFits(nameOf(group), bytesIn(group))
  await registry.connect()
  const uploaded: Blob[] = []
  const pushLayer = async (group: readonly Entry[]): Promise<Blob> => {
    const layer = await measure(nameOf(group), () => layerArchive(build.root, group), signal)
    if (await registry.putBlob(layer)) {
      uploaded.push(layer)
      report(
        `Uploaded layer ${groups.findIndex((one) => one === group) + 1} of ${groups.length} (${formatBytes(layer.size)}).`,
      )
    }
    return layer
  }
  const layers = (await Readable.from(groups)
    .map(pushLayer, { concurrency: LAYERS_AT_ONCE, signal })
    .toArray()
    .catch(async (error: unknown) => {
      // The registry knows only that the bytes differ from their digest, and the listing knows which file has changed.
      if (messageOf(error).includes('DIGEST_INVALID')) await assertUnchanged(build, signal)
      throw error
    })) as Blob[]
  // The scanner accepts only programs for this machine's CPU.
  const platform = { architecture: process.arch === 'x64' ? 'amd64' : process.arch, os: 'linux' }
  const settings = { ...platform, config: {}, rootfs: { type: 'layers', diff_ids: layers.map(({ digest }) => digest) } }
  const config = await measure(
    "the image's configuration",
    () => Readable.from([Buffer.from(JSON.stringify(settings))]),
    signal,
  )
  await registry.putBlob(config)
  const manifest = JSON.stringify({
    schemaVersion: 2,
    mediaType: MANIFEST,
    config: { mediaType: CONFIG, digest: config.digest, size: config.size },
    layers: layers.map(({ digest, size }) => ({ mediaType: LAYER, digest, size })),
  })
  // Otherwise a build that was rewritten meanwhile could be published half old and half new.
  await assertUnchanged(build, signal)
  await registry.putManifest(MANIFEST, manifest)
  const bytesOf = (blobs: readonly Blob[]): string => formatBytes(blobs.reduce((sum, { size }) => sum + size, 0))
  report(`Uploaded ${uploaded.length} of ${layers.length} layers, ${bytesOf(uploaded)} of ${bytesOf(layers)}.`)
  return `sha256:${hash('sha256', manifest)}`
}

function bytesIn(group: readonly Entry[]): number {
  return group.reduce((sum, { bytes }) => sum + bytes, 0)
}

/** A layer is known by its largest file. */
function nameOf(group: readonly Entry[]): string {
  const { path } = group.reduce((largest, entry) => (entry.bytes > largest.bytes ? entry : largest))
  const others = group.length > 1 ? ` and ${group.length - 1} more` : ''
  return `${path}${others} (${formatBytes(bytesIn(group))})`
}

/** Reads a blob once for its digest, by which the registry says whether it has to be read again. */
async function measure(name: string, read: Blob['read'], signal: AbortSignal): Promise<Blob> {
  const digest = createHash('sha256')
  let size = 0
  for await (const chunk of read()) {
    signal.throwIfAborted()
    digest.update(chunk)
    size += chunk.length
  }
  return { name, digest: `sha256:${digest.digest('hex')}`, size, read }
}
