// SPDX-License-Identifier: Apache-2.0
// Two Moonlight apps with one address play a library on a cluster, through a node port and under network policies.

import assert from 'node:assert/strict'
import { after } from 'node:test'
import { Client } from '@nestri/cluster'
import { buildImages, loadBuilt } from '@nestri/deploy'
import { enforcePolicies } from '../support/cluster/policies.ts'
import { openSuite, step } from '../support/cluster/suite.ts'
import { MoonlightApp, ROOT } from '../support/index.ts'
import { LIBRARY_NAMESPACE, openClusterSite } from '../support/library/cluster.ts'
import { plays, playTogether, SMALL } from '../support/library/moonlight-journey.ts'
import { signIn, until } from '../support/library/pages.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'

const HERE = ['-n', LIBRARY_NAMESPACE]
const GATEWAY = ['pods', '-l', 'app.kubernetes.io/name=nestri-moonlight']
const VALUES = [
  'moonlight.enabled=true',
  'moonlight.service.type=NodePort',
  'moonlight.resources.requests.cpu=20m',
  'networkPolicy.rooms=true',
]

const suite = await openSuite()
const { kubectl, cluster } = suite
assert.ok(cluster, "this journey changes the node's firewall, so it needs a cluster of its own")
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const built = await buildImages(`${ROOT}scripts/images.mjs`, ['gateway'], () => undefined)
const { gateway } = await loadBuilt({ cluster, loadImages: async (files) => await cluster.loadImages(files) }, built)
stack.use(await enforcePolicies(cluster, suite.kubeconfig))
const site = stack.use(await openClusterSite(suite, [], [...VALUES, `images.gateway=${gateway}`]))
const place = { address: suite.nodeAddress, port: 30_989, network: stack.use(await Client.attach(cluster, 1)) }
const apps = [stack.use(await MoonlightApp.start(place)), stack.use(await MoonlightApp.start(place))] as const

async function untilReady(): Promise<void> {
  await kubectl.run(['wait', ...HERE, ...GATEWAY, '--for=condition=Ready', '--timeout=50s'])
}

async function metrics(): Promise<string> {
  const [pod] = await kubectl.list(LIBRARY_NAMESPACE, GATEWAY)
  const path = `/api/v1/namespaces/${LIBRARY_NAMESPACE}/pods/${pod?.metadata.name}:8080/proxy/metrics`
  return await kubectl.run(['get', '--raw', path])
}

step('the gateway reaches its relay, but not the API server', async () => {
  await untilReady()
  const reaches = async (target: string): Promise<boolean> => {
    const connect = ['timeout', '3', 'bash', '-c', `: </dev/tcp/${target}`]
    return (await kubectl.call(['exec', ...HERE, 'deploy/nestri-moonlight', '--', ...connect])).status === 0
  }
  await until('the relay', async () => await reaches('nestri/8088'))
  await until('the policy', async () => !(await reaches('kubernetes.default/443')))
})

step('two people pair and play, show in the metrics, and resume after the pod is deleted', async () => {
  await kubectl.run(['apply', ...HERE, '-k', `${ROOT}examples/games`])
  const host = await signIn(site.browser, site.hostLink)
  await until('four covers', async () => (await host.locator('.tile [data-fit="fill"]').count()) === 4)
  const killGateway = async (): Promise<void> => {
    const text = await metrics()
    assert.match(text, /^nestri_gateway_streams 2$/m)
    assert.match(text, /^nestri_gateway_pairings_total\{result="ok"\} 2$/m)
    assert.match(text, /^nestri_gateway_frames_total [1-9]/m)
    await kubectl.run(['delete', ...HERE, ...GATEWAY, '--grace-period=1'])
    await untilReady()
  }
  await playTogether({ site, host, apps, killGateway })
  assert.match(await metrics(), /^nestri_gateway_streams 0$/m)
})

step('an app stays paired after an upgrade and a new pod', async () => {
  await site.restart()
  await kubectl.run(['delete', ...HERE, ...GATEWAY])
  await until('the list of games', async () => (await apps[1].apps().catch(() => [])).length === 4)
})

step("an app decodes AV1, which the runner's image can encode", async () => {
  const [, app] = apps
  const room = { ...SMALL_ROOM, capture: 'test', video: { codec: 'av1' } }
  await kubectl.applyObjects(LIBRARY_NAMESPACE, gameObject('av1', 'AV1', { home: { of: 'none' }, room }))
  await until('the end of all rooms', async () => (await site.countRooms()) === 0)
  const { id } = await until('the game', async () => (await app.apps()).find(({ title }) => title.startsWith('AV1')))
  await app.launch(id, { ...SMALL, codecs: ['h264', 'av1'] })
  assert.equal((await plays(app)).video.codec, 'av1')
  await app.quit()
})
