// SPDX-License-Identifier: Apache-2.0
// Records who created each invite and device, and revokes them with their creator. A record lists the whole chain, people
// as `@HANDLE` and devices by id, so signing out a device in the middle hides nothing.

import type { Removal } from '@nestri/protocol/library'
import { deviceId, isValid } from './devices.ts'
import type { Caller } from './devices.ts'
import type { Accounts, Device, Person, State, TestLink, TestToken } from './documents.ts'

/** A person, or only one of their devices. */
export interface Creator {
  person: Person
  device?: Device
}

/** The record for something that the caller creates. Creators that no longer exist are left out, which bounds its size. */
export function creatorsOf({ people }: Accounts, { person, device }: Caller): string[] {
  const existing = new Set(people.flatMap((one) => [keyOf({ person: one }), ...one.devices.map(deviceId)]))
  const inherited = (device.creators ?? []).filter((key) => existing.has(key))
  return [...new Set([keyOf({ person }), deviceId(device), ...inherited])]
}

/** The fields of a play-only device that the caller confirms. It goes with the caller's device. */
export function confirmedBy(
  accounts: Accounts,
  caller: Caller,
): Pick<Device, 'by' | 'creators' | 'isCreatorRemoved' | 'until'> {
  const { isCreatorRemoved, until } = caller.device
  return {
    by: 'code',
    creators: creatorsOf(accounts, caller),
    ...(isCreatorRemoved === true && { isCreatorRemoved }),
    ...(until !== undefined && { until }),
  }
}

/** Lists what goes with a creator, besides the creator itself. Changes nothing. */
export function previewRemoval({ accounts, play }: State, creator: Creator, nowMs: number): Removal {
  const devices = revokedDevices(accounts, creator)
  const ids = new Set(devices.map(({ device }) => deviceId(device)))
  const guestLinks = [...play.sessions, ...play.queue].flatMap(({ person, visitors }) => {
    const endsWhole = creator.device === undefined && person === creator.person.handle
    return visitors.filter(
      ({ hash, phone, device = '' }) => (hash ?? phone) !== undefined && (endsWhole || ids.has(device)),
    )
  })
  const [testLinks, testTokens] = [testLinksOf(accounts, creator).length, testTokensOf(accounts, creator).length]
  return {
    devices: devices
      .filter(({ device }) => device.hash !== creator.device?.hash && isValid(device, nowMs))
      .map(({ person, device }) => ({ id: deviceId(device), name: device.name, owner: person.name })),
    invites: invitedBy(accounts, creator)
      .filter(({ invite }) => (invite?.until ?? 0) > nowMs)
      .map(({ name }) => name),
    guestLinks: guestLinks.length + accounts.people.filter(({ party }) => ids.has(party?.device ?? '')).length,
    ...(testLinks > 0 && { testLinks }),
    ...(testTokens > 0 && { testTokens }),
  }
}

/**
 * Signs out the device, or all devices of the person, with their unused invites, their links and tokens for playtests, and the devices
 * that they admitted as that person or as a host. Invited players stay. `decide` then drops the guest links.
 */
export function revoke(accounts: Accounts, creator: Creator): void {
  for (const { person, device } of revokedDevices(accounts, creator))
    person.devices = person.devices.filter(({ hash }) => hash !== device.hash)
  revokeInvites(accounts, creator)
  for (const device of accounts.people.flatMap(({ devices }) => devices))
    if (device.creators?.includes(keyOf(creator))) device.isCreatorRemoved = true
}

/** Before a person becomes a host. A removed creator may have opened that person's invite themselves. */
export function revokeAtPromotion(person: Person): void {
  person.devices = person.devices.filter(({ isCreatorRemoved }) => isCreatorRemoved !== true)
}

/**
 * Takes from a former host their unused invites, and the devices that they admitted as another host. A host who has no other
 * device keeps them, so that handing a library over locks nobody out.
 */
export function revokeAtDemotion(accounts: Accounts, person: Person): void {
  revokeInvites(accounts, { person })
  for (const host of accounts.people.filter(({ role, handle }) => role === 'host' && handle !== person.handle)) {
    const others = host.devices.filter(({ creators }) => !creators?.includes(keyOf({ person })))
    if (others.some(({ by }) => by !== 'code')) host.devices = others
  }
}

function revokeInvites(accounts: Accounts, creator: Creator): void {
  for (const person of invitedBy(accounts, creator)) delete person.invite
  for (const link of testLinksOf(accounts, creator)) link.ended = 'revoked'
  for (const token of testTokensOf(accounts, creator))
    accounts.testTokens?.splice(accounts.testTokens.indexOf(token), 1)
}

function testTokensOf({ testTokens = [] }: Accounts, creator: Creator): TestToken[] {
  return testTokens.filter(({ creators }) => creators.includes(keyOf(creator)))
}

function testLinksOf({ testLinks = [] }: Accounts, creator: Creator): TestLink[] {
  return testLinks.filter(({ ended, creators }) => ended === undefined && creators?.includes(keyOf(creator)))
}

function revokedDevices({ people }: Accounts, creator: Creator): Caller[] {
  const key = keyOf(creator)
  return people
    .filter(({ handle, role }) => role === 'host' || handle === creator.person.handle)
    .flatMap((person) => person.devices.map((device) => ({ person, device })))
    .filter(({ person, device }) => [keyOf({ person }), deviceId(device), ...(device.creators ?? [])].includes(key))
}

function invitedBy({ people }: Accounts, creator: Creator): Person[] {
  return people.filter(({ invite }) => invite?.creators?.includes(keyOf(creator)))
}

function keyOf({ person, device }: Creator): string {
  return device === undefined ? `@${person.handle}` : deviceId(device)
}
