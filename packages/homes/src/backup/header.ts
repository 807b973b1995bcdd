// SPDX-License-Identifier: Apache-2.0
// The global pax header of a backup: its label names the format, and its comment the sizes of the parts.

import { labelHeader } from './members.ts'
import type { Filter } from './reserve.ts'

/** Raise it when an earlier release would misread the data folder. */
const FORMAT = 1
const LABEL = 'nestri backup format'
/** Earlier releases do not take it for a machine's. */
const CLUSTER_LABEL = 'nestri cluster backup format'
const SIZES = 'comment=nestri sizes '
/** The label is in the archive's first two blocks. */
const LABEL_WITHIN_BYTES = 1024
/** The sizes are one argument of tar, which Linux limits. The smallest parts are left out to fit. */
const MAX_SIZES_BYTES = 60 * 1024
const HEAD_BYTES = LABEL_WITHIN_BYTES + MAX_SIZES_BYTES

/** Bytes on the disk, by the path of a part. */
export type Sizes = ReadonlyMap<string, number>

export interface BackupHeader {
  /** Empty for a cluster, and in backups of earlier releases. */
  sizes: Sizes
  isCluster: boolean
}

/** The first bytes of a cluster's backup, before compression. */
export function clusterHeader(): Buffer {
  return labelHeader(`${CLUSTER_LABEL} ${FORMAT}`)
}

/** The options that make tar write the header. */
export function headerOptions(sizes: Sizes): string[] {
  const list = [...sizes]
    .toSorted(([, a], [, b]) => b - a)
    .map(([path, bytes]) => `${encodeURIComponent(path)}=${bytes}&`)
    .join('')
  const fitting = list.slice(0, list.lastIndexOf('&', MAX_SIZES_BYTES) + 1)
  return ['--format=posix', `--label=${LABEL} ${FORMAT}`, `--pax-option=${SIZES}${fitting}`]
}

/**
 * Passes a tar stream on, once its header is accepted.
 * @param admit may throw
 */
export function checkHeader(admit: (header: BackupHeader) => void): Filter {
  return async function* (chunks) {
    let head = Buffer.alloc(0)
    const accepted = (): Buffer => {
      admit(parseHeader(head.toString('latin1')))
      return head
    }
    for await (const chunk of chunks) {
      if (head.length >= HEAD_BYTES) {
        yield chunk
        continue
      }
      head = Buffer.concat([head, chunk])
      if (head.length >= HEAD_BYTES) yield accepted()
    }
    if (head.length < HEAD_BYTES) yield accepted()
  }
}

function parseHeader(head: string): BackupHeader {
  const found = new RegExp(`(${LABEL}|${CLUSTER_LABEL}) (\\d+)(?:\n\\d+ ${SIZES}(.*))?`).exec(head)
  if (found === null || found.index > LABEL_WITHIN_BYTES)
    throw new Error('nestri backup has not written it, or it is damaged')
  const [, label, format, list] = found
  if (Number(format) > FORMAT)
    throw new Error(`a newer release has written it (format ${format}), so upgrade nestri first`)
  const sizes = new Map([...new URLSearchParams(list)].map(([path, bytes]) => [path, Number(bytes) || 0]))
  return { sizes, isCluster: label === CLUSTER_LABEL }
}
