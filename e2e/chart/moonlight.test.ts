// SPDX-License-Identifier: Apache-2.0
// The chart's Moonlight gateway: what it renders, and what becomes of its keys and ports on a real API server.

import assert from 'node:assert/strict'
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { test } from 'node:test'
import { startApiServer } from '@nestri/cluster'
import { CHART } from '@nestri/deploy'
import { LONG } from '../support/config.ts'
import { applyStrictly, helmFor, HELMS, refusal, render } from './helm.ts'
import type { Rendered } from './helm.ts'

const NAME = 'nestri-moonlight'
const ON = ['portal.enabled=true', 'moonlight.enabled=true']
const helm = await helmFor()

const find = (objects: Rendered[], kind: string, name = NAME): Rendered =>
  objects.find((one) => one.kind === kind && one.metadata.name === name) ?? assert.fail(`no ${kind} ${name}`)

test('is off by default, and needs the portal', async () => {
  const objects = await render(helm, { set: ['portal.enabled=true', 'crds.install=false'] })
  assert.doesNotMatch(JSON.stringify(objects), /moonlight|GATEWAY/)
  assert.match(await refusal(helm, ['moonlight.enabled=true']), /needs portal\.enabled/)
})

test('makes an RSA certificate for decades, and one Service for TCP and UDP', async () => {
  const objects = await render(helm, { set: ON })
  const read = (key: string): string => atob((find(objects, 'Secret')['data'] as Record<string, string>)[key] ?? '')
  const certificate = new X509Certificate(read('tls.crt'))
  assert.ok(certificate.checkPrivateKey(createPrivateKey(read('tls.key'))))
  assert.equal(certificate.publicKey.asymmetricKeyDetails?.modulusLength, 2048)
  assert.ok(certificate.validToDate.getUTCFullYear() > 2080)
  assert.match(read('secret'), /^\w{43}$/)
  const ports = ['TCP', 'UDP'].map((protocol) => ({ protocol, port: 47_989 }))
  assert.partialDeepStrictEqual(find(objects, 'Service')['spec'], { externalTrafficPolicy: 'Local', ports })
})

test('the Service can answer on every node', async () => {
  const objects = await render(helm, { set: [...ON, 'moonlight.service.externalTrafficPolicy=Cluster'] })
  assert.partialDeepStrictEqual(find(objects, 'Service')['spec'], { externalTrafficPolicy: 'Cluster' })
})

test('with an existing Secret, gateway and portal share it, and every rendering is the same', async () => {
  const set = [
    ...ON,
    'moonlight.existingSecret=own',
    'networkPolicy.enabled=true',
    'metrics.relayPodMonitor.enabled=true',
  ]
  const objects = await render(helm, { set })
  const kinds = objects.filter(({ metadata }) => metadata.name === NAME).map(({ kind }) => kind)
  assert.deepEqual(kinds.sort(), ['Deployment', 'NetworkPolicy', 'PodMonitor', 'Service'])
  assert.match(JSON.stringify(find(objects, 'Deployment')), /"secretName":"own"/)
  assert.match(JSON.stringify(find(objects, 'Deployment', 'nestri-portal')), /GATEWAY_SECRET[^}]*"name":"own"/)
  assert.deepEqual(await render(helm, { set }), objects)
})

for (const program of HELMS) {
  test(`${program} keeps the keys, and never separates TCP from UDP`, {
    skip: !LONG && 'npm run verify:long runs it',
  }, async () => {
    await using api = await startApiServer()
    const client = await helmFor(api, program)
    const install = async (...more: string[]): Promise<string> =>
      await client.run([
        'upgrade',
        '--install',
        'nestri',
        CHART,
        '--set',
        [...ON, 'crds.install=false', ...more].join(),
      ])
    const get = async (resource: string): Promise<Rendered> =>
      (await api.request<Rendered>('GET', `/api/v1/namespaces/default/${resource}/${NAME}`)).json
    const hasPorts = async (numbers: object): Promise<void> => {
      const { ports } = (await get('services'))['spec'] as { ports: object[] }
      assert.partialDeepStrictEqual(
        ports,
        ['TCP', 'UDP'].map((protocol) => ({ protocol, ...numbers })),
      )
    }
    assert.match(await install('networkPolicy.enabled=true'), /add the host EXTERNAL-IP:47989/)
    const { data } = await get('secrets')
    for (const [value, numbers] of [
      ['moonlight.service.port=48000', { port: 48_000 }],
      ['moonlight.service.type=NodePort', { nodePort: 30_989 }],
    ] as const) {
      await assert.rejects(install(value), /first run: kubectl delete service nestri-moonlight/)
      await api.request('DELETE', `/api/v1/namespaces/default/services/${NAME}`)
      await install(value)
      await install(value, 'moonlight.name=Attic')
      await hasPorts(numbers)
    }
    await install()
    await hasPorts({ port: 47_989 })
    await client.run(['uninstall', 'nestri'])
    await install()
    assert.deepEqual((await get('secrets'))['data'], data)

    const drawnAgain = find(await render(helm, { set: ON, namespace: 'default' }), 'Secret')
    assert.match(await applyStrictly(api, drawnAgain), /field is immutable/)
  })
}
