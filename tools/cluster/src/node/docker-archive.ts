// SPDX-License-Identifier: Apache-2.0
// Writes an image of one layer as a docker archive (the format of `docker save`), for images that hold a single program.
// Pure.

import { createHash } from 'node:crypto'
import { Header } from 'tar'

export interface ImageFile {
  /** Path inside of the image, without a leading slash. */
  path: string
  mode: number
  content: Buffer
}

export interface ImageOptions {
  /** `name:tag`. */
  reference: string
  architecture: 'amd64' | 'arm64'
  files: readonly ImageFile[]
  entrypoint: readonly string[]
}

const BLOCK = 512

/** A tar archive (ustar) of regular files, the same for the same files. */
export function tar(files: readonly ImageFile[]): Buffer {
  const parts = files.flatMap(({ path, mode, content }) => {
    const padding = Buffer.alloc((BLOCK - (content.length % BLOCK)) % BLOCK)
    const header = Buffer.alloc(BLOCK)
    new Header({ type: 'File', path, mode, size: content.length, uid: 0, gid: 0, mtime: new Date(0) }).encode(header)
    return [header, content, padding]
  })
  return Buffer.concat([...parts, Buffer.alloc(2 * BLOCK)])
}

/** The archive of an image. */
export function dockerArchive({ reference, architecture, files, entrypoint }: ImageOptions): Buffer {
  const layer = tar(files)
  const digest = (content: Buffer): string => createHash('sha256').update(content).digest('hex')
  const config = Buffer.from(
    JSON.stringify({
      architecture,
      os: 'linux',
      config: { Entrypoint: entrypoint },
      rootfs: { type: 'layers', diff_ids: [`sha256:${digest(layer)}`] },
    }),
  )
  const configName = `${digest(config)}.json`
  const layerName = `${digest(layer)}/layer.tar`
  const manifest = [{ Config: configName, RepoTags: [reference], Layers: [layerName] }]
  const file = (path: string, content: Buffer): ImageFile => ({ path, mode: 0o644, content })
  return tar([
    file(configName, config),
    file(layerName, layer),
    file('manifest.json', Buffer.from(JSON.stringify(manifest))),
  ])
}
