// SPDX-License-Identifier: Apache-2.0
// A folder of the node as a NAS, and playing its test ROMs, whose screens have one colour.

import type { Page } from 'playwright-core'
import { look } from '../game-picture.ts'
import { command, showsGame, until, urlOf } from './pages.ts'

/** The static volume `name` on a folder that all nodes have, its claim `nas`, and the collection `roms` of it. */
export function collectionObjects(name: string, path: string): object[] {
  const common = { accessModes: ['ReadWriteMany'], storageClassName: '' }
  const anyNode = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] }
  const nodeAffinity = { required: { nodeSelectorTerms: [anyNode] } }
  const volume = { ...common, capacity: { storage: '1Gi' }, local: { path }, nodeAffinity }
  const claim = { ...common, volumeName: name, resources: { requests: { storage: '1Gi' } } }
  return [
    { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec: volume },
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'nas' }, spec: claim },
    {
      apiVersion: 'nestri.io/v1alpha1',
      kind: 'NestriCollection',
      metadata: { name: 'roms' },
      spec: { existingClaim: 'nas' },
    },
  ]
}

/** With `fresh`, it starts without the automatic state, so that only the battery save carries over. */
export async function play(page: Page, game: string, fresh = true): Promise<void> {
  await page.goto(urlOf(page))
  await until('a session', async () => (await command(page, 'play', { game, fresh })).code === undefined)
  await page.goto(urlOf(page, '?play'))
  await showsGame(page)
}

export async function colour(page: Page): Promise<string> {
  const [red = 0, green = 0] = await look(page, [0.5, 0.4, 0.1, 0.1])
  return green > 150 ? 'light' : red > 150 ? 'red' : green > 40 ? 'grey' : 'black'
}

export async function shows(page: Page, wanted: string): Promise<void> {
  await until(`a ${wanted} screen`, async () => (await colour(page)) === wanted)
}
