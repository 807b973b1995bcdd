// SPDX-License-Identifier: Apache-2.0
// Writes an image of one layer as a docker archive (the format of `docker save`), for images that hold a single program.
// Pure.

import { createHash } from 'node:crypto'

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
    return [header(path, mode, content.length), content, padding]
  })
  return Buffer.concat([...parts, Buffer.alloc(2 * BLOCK)])
}

function header(path: string, mode: number, size: number): Buffer {
  const block = Buffer.alloc(BLOCK)
  const octal = (value: number, digits: number): string => `${value.toString(8).padStart(digits, '0')}\0`
  block.write(path, 0)
  block.write(octal(mode, 7), 100)
  block.write(octal(0, 7), 108)
  block.write(octal(0, 7), 116)
  block.write(octal(size, 11), 124)
  block.write(octal(0, 11), 136)
  // The checksum counts its own field as spaces.
  block.write('        ', 148)
  block.write('0', 156)
  block.write('ustar\x0000', 257)
  const sum = block.reduce((total, byte) => total + byte, 0)
  block.write(`${sum.toString(8).padStart(6, '0')}\0 `, 148)
  return block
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
