// SPDX-License-Identifier: Apache-2.0
// Signed-in devices. Each has a random token, which is its cookie or bearer token.

import { NestriError } from '@nestri/protocol'
import { MAX_DEVICES } from '@nestri/protocol/library'
import { hashOf } from '@nestri/runtime'
import type { Accounts, Device, Person } from './documents.ts'
import { DAY_MS, newSecret } from './facts.ts'
import type { Facts } from './facts.ts'

/** From the last use. */
export const DEVICE_MS = 90 * DAY_MS
/** How long a device of a provider's person lasts without a new sign-in there. */
export const VOUCHED_MS = 7 * DAY_MS

export interface Caller {
  person: Person
  device: Device
}

export function deviceId({ id, hash }: Device): string {
  return id ?? hash.slice(0, 11)
}

export function isHost({ person, device }: Caller): boolean {
  return person.role === 'host' && device.by !== 'code'
}

export function isValid({ usedAt, until = Infinity }: Device, nowMs: number): boolean {
  return nowMs < Math.min(until, usedAt + DEVICE_MS)
}

const indexes = new WeakMap<Person[], Map<string, Caller>>()

/** @param accounts stored ones, not a draft: the index is cached by their identity */
export function callerOf({ people }: Accounts, token: string, nowMs: number): Caller | undefined {
  const index =
    indexes.get(people) ??
    new Map(people.flatMap((person) => person.devices.map((device) => [device.hash, { person, device }])))
  indexes.set(people, index)
  const caller = index.get(hashOf(token))
  return caller !== undefined && isValid(caller.device, nowMs) ? caller : undefined
}

/** Returns the token. At the limit, a link or a provider replaces the oldest device, because the person may have lost all. */
export function addDevice(
  person: Person,
  device: Pick<Device, 'id' | 'name' | 'by' | 'until' | 'creators' | 'isCreatorRemoved' | 'lock'>,
  facts: Facts,
  token: string = newSecret(facts, 32),
): string {
  const others = person.devices.filter((other) => isValid(other, facts.nowMs)).sort((a, b) => a.usedAt - b.usedAt)
  if (device.by === 'code' && others.length >= MAX_DEVICES)
    throw new NestriError('ERR_LIBRARY_FULL', { limit: `${MAX_DEVICES} devices for one person` })
  person.devices = [...others, { ...device, hash: hashOf(token), usedAt: facts.nowMs }].slice(-MAX_DEVICES)
  return token
}

/** Removes the device with this token, whoever has it, also if it has expired. */
export function forgetToken({ people }: Accounts, token: string): void {
  const hash = hashOf(token)
  const owner = people.find(({ devices }) => devices.some((device) => device.hash === hash))
  if (owner !== undefined) owner.devices = owner.devices.filter((device) => device.hash !== hash)
}

/** Returns whether the person had it. */
export function removeDevice(person: Person, id: string): boolean {
  const at = person.devices.findIndex((device) => deviceId(device) === id)
  if (at >= 0) person.devices.splice(at, 1)
  return at >= 0
}
