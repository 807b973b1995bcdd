// SPDX-License-Identifier: Apache-2.0
// Says in one sentence why a room did not get the encoder that it asked for. Pure.

import { encoderRecord } from './encoders.ts'
import type { EncoderPreference, Rejection } from './settings.ts'

/**
 * Names the first encoder that failed. If none was even tried, it gives the reasons that concern the room's GPU.
 * @param failed those that failed in use or in a probe, in that order
 * @param rejected all that were not taken
 */
export function fallbackReason(
  preference: EncoderPreference,
  failed: readonly Rejection[],
  rejected: readonly Rejection[],
): string {
  const { element, type, codec, gpu } = preference
  const isRelevant = ({ name }: Rejection): boolean => {
    const [own = ''] = name.split(' ')
    if (element !== '') return own === element
    const record = encoderRecord(own)
    return (
      record?.type === type && (type === 'software' || gpu.vendor === 'auto' || record.vendors.includes(gpu.vendor))
    )
  }
  const wanted = element === '' ? `no ${type} encoder for ${codec} works here` : `${element} does not work here`
  const first = failed.find(isRelevant)
  if (first !== undefined) return `${wanted}: ${first.name}: ${withoutDebugText(first.reason)}`
  const reasons = rejected.filter(isRelevant).map(({ reason }) => reason)
  if (element === '' && reasons.every((reason) => reason.endsWith(' is not registered')))
    return `${wanted}: no driver offers one`
  return `${wanted}: ${[...new Set(reasons)].join('; ')}`
}

/** GStreamer appends its source file, function and element path to an error. The list of rejections keeps them. */
export function withoutDebugText(message: string): string {
  return message.replace(/\.? \([^\s()]+\(\d+\): .*/s, '').replace(/\n.*/s, '')
}
