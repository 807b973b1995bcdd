// SPDX-License-Identifier: Apache-2.0
// The objects that a backup stands for. A machine's backup has none, so they are made from its accounts and homes. Pure.

import { MANIFEST_FILE } from '@nestri/homes/backup'
import { annotatedOffset, GENERATION_OFFSET_ANNOTATION } from '@nestri/operator/api/access-generation'
import { LIBRARY_LABEL, PORTAL_FILES } from '@nestri/operator/api/game'
import { MANAGED_BY } from '@nestri/operator/api/labels'
import { relayNames, RELAYS } from '@nestri/operator/api/relay'
import { ROOMS } from '@nestri/operator/api/room'
import { moveRecord } from '@nestri/operator/collection/moved-games'
import type { MovedGame } from '@nestri/operator/collection/moved-games'
import { resources } from '@nestri/operator/kube/objects'
import { homeRoom } from '@nestri/operator/library/home-room'
import type { Library } from '@nestri/operator/library/home-room'
import { newClaim } from '@nestri/operator/room/children/saves'
import { homeName } from '@nestri/protocol/library'
import * as v from 'valibot'
import { manifestSchema, OBJECTS_FOLDER, partOf } from '../backup/format.ts'
import type { Manifest } from '../backup/format.ts'
import { CLAIMS, gamesIn, isMoonlightSecret, KINDS, ofType, typeOf } from '../backup/kinds.ts'
import type { Saved } from '../backup/kinds.ts'
import { portable } from '../backup/portable.ts'
import { namesOf, sentence } from '../backup/report.ts'
import type { Outcome } from '../backup/report.ts'
import type { Archive } from './archive.ts'
import { machineGames } from './machine-games.ts'

/** Of the chart's `portal.relay`. */
const DEFAULT_RELAY = 'nestri'
const IN_USE =
  'These were in use during the backup, so a save may be incomplete until its player goes back to the last copy'
const RESTRICTED =
  'These games were hidden or had groups. Collections hold them back until you restrict or release them, but a NestriGame of your own needs spec.groups'
const MAX_NAMED_GAMES = 20
const MOONLIGHT_FILES = ['secret', 'tls.crt', 'tls.key']
const objectSchema = v.looseObject({
  apiVersion: v.string(),
  kind: v.string(),
  metadata: v.looseObject({ name: v.string() }),
})

export interface Backup extends Outcome {
  /** In the order of KINDS. */
  objects: Saved[]
  manifest: Manifest
}

type Source = Pick<Archive, 'isCluster' | 'documents' | 'volumes' | 'cut'> & Partial<Pick<Archive, 'homesInUse'>>

/** @throws if the backup cannot be used for this namespace, whose objects are `live` */
export function contentsOf(archive: Source, namespace: string, live: readonly Saved[]): Backup {
  return archive.isCluster ? ofCluster(archive) : ofMachine(archive, namespace, live)
}

function ofCluster({ documents, cut }: Source): Backup {
  const read = <T>(schema: v.GenericSchema<unknown, T>, path: string): T =>
    v.parse(v.pipe(v.string(), v.parseJson(), schema), documents.get(path)?.toString(), {
      message: `its ${path} is damaged`,
    })
  const manifest = read(manifestSchema, MANIFEST_FILE)
  const paths = [...documents.keys()].filter((path) => path.startsWith(`${OBJECTS_FOLDER}/`))
  const byType = Map.groupBy(
    paths.map((path): Saved => withOffset(read(objectSchema, path))),
    typeOf,
  )
  const damaged = namesOf(byType.get(CLAIMS) ?? []).filter((claim) => cut.includes(partOf(claim)))
  return {
    objects: KINDS.flatMap((type) => byType.get(type) ?? []),
    // A damaged volume is treated like an unread one: its present files stay, and no empty one takes its name.
    manifest: { ...manifest, unread: [...manifest.unread, ...damaged] },
    lines: sentence(IN_USE, manifest.inUse),
    warnings: [
      ...sentence('The backup could not read these volumes, so they are not restored', manifest.unread),
      ...sentence('These volumes are damaged in the backup, so they are not restored', damaged),
    ],
  }
}

/** A room from before 0.5.0 may have no offset. It would then count as new, and lose its links. */
function withOffset(object: Saved): Saved {
  if (object.kind !== ROOMS.kind || annotatedOffset(object) !== undefined) return object
  const annotations = { ...object.metadata.annotations, [GENERATION_OFFSET_ANNOTATION]: '0' }
  return { ...object, metadata: { ...object.metadata, annotations } }
}

function ofMachine({ documents, volumes, homesInUse = [] }: Source, namespace: string, live: readonly Saved[]): Backup {
  const accounts = documents.get(`library/${PORTAL_FILES.people}`)
  const names = [...volumes.keys()]
    .filter((part) => part.startsWith('homes/'))
    .map((part) => part.slice('homes/'.length))
  const homes = names.filter((name) => v.is(homeName, name))
  if (accounts === undefined && homes.length === 0) throw new Error('it has neither accounts nor homes')
  const library = libraryIn(live)
  const { name } = library.metadata
  const games = gamesIn(live)
  const claims = homes.map((home) => {
    const game = games.find(({ spec }) => (spec.home.name ?? '') === (home.split('--')[1] ?? ''))
    return newClaim(homeRoom(library, home, game))
  })
  const inUse = homesInUse.map((part) => `${part.slice('homes/'.length)}-home`)
  const moved = accounts ? machineGames(accounts, documents.get('library/found.json')) : []
  // The record comes first, so that the people never arrive without it.
  const ofLibrary = accounts ? [moveRecord(moved), librarySecret(name, 'people', accounts)] : []
  const results = documents.get(`library/${PORTAL_FILES.results}`)
  if (results !== undefined) ofLibrary.push(librarySecret(name, 'results', results))
  return {
    objects: [...ofLibrary, ...moonlightSecrets(documents, live), ...claims],
    manifest: { namespace, labels: {}, inUse, unread: [] },
    lines: [
      `The machine's people and homes now belong to the library of NestriRelay ${name}. Disable the library on the machine.`,
      'Browsers stay signed in if the library keeps its host name. Games, and who may play them, are set on the cluster.',
      'Collections hold back the games that the machine did not share, until you release them: see nestri status.',
      ...sentence(IN_USE, inUse),
    ],
    warnings: [
      ...sentence(RESTRICTED, restrictedNames(moved)),
      ...sentence(
        'No home can have the name of these folders, so they are left out',
        names.filter((one) => !homes.includes(one)),
      ),
    ],
  }
}

/** Those with groups come first. */
function restrictedNames(games: readonly MovedGame[]): string[] {
  const names = [
    ...games.flatMap(({ path, audience }) => (audience?.length ? `${path} (${audience.join(' or ')})` : [])),
    ...games.flatMap(({ path, audience }) => (audience === null ? `${path} (hidden)` : [])),
  ]
  const more = names.length - MAX_NAMED_GAMES
  return more > 0 ? [...names.slice(0, MAX_NAMED_GAMES), `and ${more} more`] : names
}

/** The relay need not exist yet. */
function libraryIn(live: readonly Saved[]): Library {
  const relays = ofType(RELAYS, live).filter(({ spec }) => spec.portal !== undefined)
  if (relays.length > 1) throw new Error(`the namespace has several libraries: ${namesOf(relays).join(', ')}`)
  const [, name = DEFAULT_RELAY] =
    ofType(resources.deployments, live)
      .map(({ spec }) => spec?.template.spec?.containers.find(({ name }) => name === 'portal')?.args)
      .find((args) => args?.[0] === 'portal') ?? []
  return relays[0] ?? { metadata: { name }, spec: {} }
}

function librarySecret(library: string, document: 'people' | 'results', text: Buffer): Saved {
  const labels = { 'app.kubernetes.io/managed-by': MANAGED_BY, [LIBRARY_LABEL]: library }
  const metadata = { name: relayNames[document === 'people' ? 'portalPeople' : 'portalResults'](library), labels }
  return { apiVersion: 'v1', kind: 'Secret', metadata, data: { [PORTAL_FILES[document]]: text.toString('base64') } }
}

/** Apps stay paired if the chart's gateway gets the machine's keys. */
function moonlightSecrets(documents: Source['documents'], live: readonly Saved[]): Saved[] {
  const data = Object.fromEntries(
    MOONLIGHT_FILES.map((name) => [name, documents.get(`moonlight/${name}`)?.toString('base64') ?? '']),
  )
  return Object.values(data).includes('')
    ? []
    : live.filter(isMoonlightSecret).map((secret) => ({ ...portable(secret), data }))
}
