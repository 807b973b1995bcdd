// SPDX-License-Identifier: Apache-2.0
// The global pax header of a backup: its label names the format, and its comments give the sizes of the parts and
// announce their counts.

import { globalHeader } from './members.ts'
import type { Filter } from './reserve.ts'

/** Raise it when an earlier release would misread the data folder. */
const FORMAT = 1
const LABEL = 'nestri backup format'
/** Earlier releases do not take it for a machine's. */
const CLUSTER_LABEL = 'nestri cluster backup format'
const SIZES = 'comment=nestri sizes '
/** Says that each part has a count. It needs no new format, because earlier releases ignore comments. */
const COUNTED = 'nestri counted'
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
  /** False in backups of 0.2.0 and earlier. */
  isCounted: boolean
}

/** The first bytes of a cluster's backup, before compression. */
export function clusterHeader(): Buffer {
  return globalHeader({ 'GNU.volume.label': `${CLUSTER_LABEL} ${FORMAT}`, comment: COUNTED })
}

/** The options that make tar write the header. */
export function headerOptions(sizes: Sizes): string[] {
  const list = [...sizes]
    .toSorted(([, a], [, b]) => b - a)
    .map(([path, bytes]) => `${encodeURIComponent(path)}=${bytes}&`)
    .join('')
  const fitting = list.slice(0, list.lastIndexOf('&', MAX_SIZES_BYTES) + 1)
  // tar writes these in reverse order, and earlier releases look for the sizes right after the label.
  const comments = [`--pax-option=comment=${COUNTED}`, `--pax-option=${SIZES}${fitting}`]
  return ['--format=posix', `--label=${LABEL} ${FORMAT}`, ...comments]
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
  const comments = `(?:\n\\d+ ${SIZES}(.*))?(\n\\d+ comment=${COUNTED}\n)?`
  const found = new RegExp(`(${LABEL}|${CLUSTER_LABEL}) (\\d+)${comments}`).exec(head)
  if (found === null || found.index > LABEL_WITHIN_BYTES)
    throw new Error('nestri backup has not written it, or it is damaged')
  const [, label, format, list, counted] = found
  if (Number(format) > FORMAT)
    throw new Error(`a newer release has written it (format ${format}), so upgrade nestri first`)
  const sizes = new Map([...new URLSearchParams(list)].map(([path, bytes]) => [path, Number(bytes) || 0]))
  return { sizes, isCluster: label === CLUSTER_LABEL, isCounted: counted !== undefined }
}
