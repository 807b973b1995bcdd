// SPDX-License-Identifier: Apache-2.0
// The life of a release: an older one with its definitions is upgraded, rolled back, uninstalled and installed again, and
// rooms and relays live through all of it. Against a real API server; nothing runs there, so nothing is waited for.

import assert from 'node:assert/strict'
import { copyFile, cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { startApiServer, waitEstablished } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { CHART } from '@nestri/deploy'
import type { Tool } from '@nestri/deploy'
import { waitFor } from '@nestri/runtime'
import { ROOT } from '../support/config.ts'
import { helmFor, HELMS, NAMESPACE } from './helm.ts'

const DEFINITIONS = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'
const ROOMS = '/apis/nestri.io/v1alpha1/namespaces/games/nestrirooms'
const RELAYS = '/apis/nestri.io/v1alpha1/namespaces/games/nestrirelays'
const DEPLOYMENT = `/apis/apps/v1/namespaces/${NAMESPACE}/deployments/nestri-operator`
const OLD_VERSION = '0.0.1'
const SOON_MS = 30_000

interface Definition {
  metadata: { uid: string; annotations: Record<string, string> }
  spec: { versions: { subresources?: { scale?: object } }[] }
}

interface Kept {
  metadata: { uid: string }
  spec: { flavor?: string }
}

/** A chart as it was when there were rooms alone, under an older version. */
async function olderChart(folder: string): Promise<string> {
  const chart = join(folder, 'nestri')
  await cp(CHART, chart, { recursive: true })
  const definitions = join(chart, 'files', 'crds')
  await copyFile(`${ROOT}operator/test/crds/previous/nestriroom.yaml`, join(definitions, 'nestriroom.yaml'))
  await rm(join(definitions, 'nestrirelay.yaml'))
  const text = await readFile(join(chart, 'Chart.yaml'), 'utf8')
  await writeFile(join(chart, 'Chart.yaml'), text.replaceAll(/^(version|appVersion): .*$/gm, `$1: ${OLD_VERSION}`))
  return chart
}

for (const program of HELMS) {
  describe(`a release by ${program}`, () => {
    let api: ApiServer
    let helm: Tool
    let folder: string
    let room: Kept
    let relay: Kept

    before(async () => {
      folder = await mkdtemp(join(tmpdir(), 'nestri-chart-'))
      api = await startApiServer()
      helm = await helmFor(api, program)
    })
    after(async () => {
      await api.stop()
      await rm(folder, { recursive: true, force: true })
    })

    const get = async <T>(path: string): Promise<{ status: number; json: T }> => await api.request<T>('GET', path)
    const upgrade = async (chart: string, ...more: string[]): Promise<string> =>
      await helm.run(['upgrade', '--install', 'nestri', chart, '-n', NAMESPACE, '--create-namespace', ...more])
    const image = async (): Promise<string> => {
      const { json } = await get<{ spec: { template: { spec: { containers: { image: string }[] } } } }>(DEPLOYMENT)
      return json.spec.template.spec.containers[0]?.image ?? ''
    }
    const hasScale = async (): Promise<boolean> => {
      const { json } = await get<Definition>(`${DEFINITIONS}/nestrirooms.nestri.io`)
      return json.spec.versions[0]?.subresources?.scale !== undefined
    }
    /** The very objects, not others of their names. */
    const areKept = async (): Promise<void> => {
      assert.equal((await get<Kept>(`${ROOMS}/doom`)).json.metadata.uid, room.metadata.uid)
      assert.equal((await get<Kept>(`${RELAYS}/main`)).json.metadata.uid, relay.metadata.uid)
    }

    test('of an older version has rooms', async () => {
      await upgrade(await olderChart(folder))
      await waitEstablished(api, 'nestrirooms.nestri.io')
      assert.equal(await image(), `localhost/nestri/operator:${OLD_VERSION}`)
      assert.equal(await hasScale(), false)
      await api.request('POST', '/api/v1/namespaces', { body: { metadata: { name: 'games' } } })
      const made = await api.request<Kept>('POST', ROOMS, {
        body: { apiVersion: 'nestri.io/v1alpha1', kind: 'NestriRoom', metadata: { name: 'doom' }, spec: {} },
      })
      assert.equal(made.status, 201, made.text)
      room = made.json
    })

    test('brings its new definitions when it is upgraded, and keeps the rooms', async () => {
      await upgrade(CHART)
      await waitEstablished(api, 'nestrirelays.nestri.io')
      await waitFor(hasScale, { what: 'the new definition', deadlineMs: SOON_MS })
      assert.notEqual(await image(), `localhost/nestri/operator:${OLD_VERSION}`)
      const made = await api.request<Kept>('POST', RELAYS, {
        body: { apiVersion: 'nestri.io/v1alpha1', kind: 'NestriRelay', metadata: { name: 'main' }, spec: {} },
      })
      assert.equal(made.status, 201, made.text)
      relay = made.json
      await areKept()
      const changed = await api.request('PATCH', `${ROOMS}/doom`, { body: { spec: { suspend: true } } })
      assert.equal(changed.status, 200, `a room of the older version cannot be changed: ${changed.text}`)
    })

    test('changes nothing when it is upgraded to what it is', async () => {
      const before = (await get<{ metadata: { generation: number } }>(DEPLOYMENT)).json.metadata.generation
      await upgrade(CHART)
      assert.equal((await get<{ metadata: { generation: number } }>(DEPLOYMENT)).json.metadata.generation, before)
      await areKept()
    })

    test('keeps rooms, relays and their definition when it is rolled back to the older version', async () => {
      await helm.run(['rollback', 'nestri', '1', '-n', NAMESPACE])
      assert.equal(await image(), `localhost/nestri/operator:${OLD_VERSION}`)
      await areKept()
      await upgrade(CHART)
      await waitFor(hasScale, { what: 'the new definition', deadlineMs: SOON_MS })
      await areKept()
    })

    test('leaves rooms, relays and definitions when it is uninstalled, and nothing else', async () => {
      const said = await helm.run(['uninstall', 'nestri', '-n', NAMESPACE])
      await areKept()
      assert.equal((await get(DEPLOYMENT)).status, 404)
      const { json } = await get<{ items: { metadata: { name: string } }[] }>(
        `/apis/rbac.authorization.k8s.io/v1/clusterroles`,
      )
      assert.deepEqual(
        json.items.map(({ metadata }) => metadata.name).filter((name) => name.includes('nestri')),
        [],
      )
      assert.match(said, /kept|uninstalled/)
    })

    test('takes the definitions over when it is installed again', async () => {
      await upgrade(CHART)
      await areKept()
    })

    test('under another name is told whose the definitions are, and needs none of its own', async () => {
      const args = ['install', 'second', CHART, '-n', 'second', '--create-namespace']
      const { status, stderr } = await helm.call(args)
      assert.notEqual(status, 0)
      assert.match(stderr, /nestri(collections|games|rooms|relays)\.nestri\.io.*release-name/s)
      await helm.run([...args, '--set', 'crds.install=false', '--set', 'operator.watchNamespaces={games}'])
      await areKept()
    })
  })
}
