// SPDX-License-Identifier: Apache-2.0
// The rendered chart before checkers that people have in their pipelines. They are compiled for `npm run verify:long`.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { ensureTools, startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { stringify } from 'yaml'
import { LONG } from '../support/config.ts'
import { helmFor, render } from './helm.ts'
import type { Rendered } from './helm.ts'

interface Schema {
  properties?: object
  additionalProperties?: unknown
  'x-kubernetes-group-version-kind'?: { kind: string }[]
}

const textOf = (objects: readonly object[]): string => objects.map((object) => stringify(object)).join('---\n')

/** What a checker says of a text. */
async function check(name: string, args: readonly string[], input: string): Promise<string> {
  const { stdout, stderr } = spawnSync((await ensureTools([name])).bin(name), args, { input, encoding: 'utf8' })
  return stdout + stderr
}

/** Opinions of kube-score that the chart does not share. */
const MEANT = [
  // That of the images. podSecurity.platformIds leaves it to the platform.
  /running with a low (user|group) ID/,
  // A policy cannot name the API server.
  /does not have a matching egress NetworkPolicy/,
  // topologySpreadConstraints do the same.
  /does not have a host podAntiAffinity/,
]

/** Writes the server's schema of a kind into its folder, closed to unknown fields. */
async function writeSchema(api: ApiServer, { apiVersion, kind }: Rendered): Promise<void> {
  const path = `/openapi/v3/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}`
  const { components } = (await api.request<{ components: { schemas: Record<string, Schema> } }>('GET', path)).json
  const schemas = Object.entries(components.schemas)
  for (const [, schema] of schemas) if (schema.properties !== undefined) schema.additionalProperties = false
  const [name] = schemas.find(([, schema]) => schema['x-kubernetes-group-version-kind']?.[0]?.kind === kind) ?? []
  const whole = { allOf: [{ $ref: `#/components/schemas/${name}` }], components }
  await writeFile(join(api.folder, `${kind.toLowerCase()}.json`), JSON.stringify(whole))
}

describe('checkers of manifests', { skip: !LONG && 'they are compiled for npm run verify:long' }, () => {
  test("kubeconform finds nothing with the API server's own schemas, and would find a misspelt field", async () => {
    await using api = await startApiServer()
    const set = [
      'networkPolicy.enabled=true',
      'dashboards.enabled=true',
      'ingress.enabled=true',
      'ingress.host=a.example',
    ]
    const objects = await render(await helmFor(), { set })
    for (const object of objects) await writeSchema(api, object)
    const args = ['-strict', '-summary', '-schema-location', join(api.folder, '{{.ResourceKind}}.json')]
    const text = textOf(objects)
    assert.match(
      await check('kubeconform', args, text),
      new RegExp(`Valid: ${objects.length}, Invalid: 0, Errors: 0, Skipped: 0`),
    )
    assert.match(await check('kubeconform', args, text.replace('livenessProbe', 'livelinessProbe')), /livelinessProbe/)
  })

  test('kube-linter finds nothing, and would find a root that can be written', async () => {
    const text = textOf(await render(await helmFor(), { set: ['networkPolicy.enabled=true'] }))
    assert.match(await check('kube-linter', ['lint', '-'], text), /No lint errors found/)
    const writable = text.replace('readOnlyRootFilesystem: true', 'readOnlyRootFilesystem: false')
    assert.match(await check('kube-linter', ['lint', '-'], writable), /no-read-only-root-fs/)
  })

  test('kube-score finds nothing but what is meant, with the values that its policy asks for', async () => {
    const resources = ['limits.cpu=1', 'limits.ephemeral-storage=1Gi', 'requests.ephemeral-storage=64Mi']
    const set = [
      'networkPolicy.enabled=true',
      'images.pullPolicy=Always',
      ...resources.map((one) => `operator.resources.${one}`),
    ]
    const said = await check('kube-score', ['score', '-o', 'ci', '-'], textOf(await render(await helmFor(), { set })))
    assert.match(said, /^\[OK\] nestri-operator/m)
    const found = said
      .trim()
      .split('\n')
      .filter((line) => !/^\[(OK|SKIPPED)\]/.test(line))
    assert.deepEqual(
      found.filter((line) => !MEANT.some((meant) => meant.test(line))),
      [],
    )
  })
})
