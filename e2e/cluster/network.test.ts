// SPDX-License-Identifier: Apache-2.0
// What a game reaches where network policies are enforced, here by kube-router, as in k3s. The internet is a network
// namespace behind the node with an address for documentation (RFC 5737); no packet leaves the cluster's namespaces.

import assert from 'node:assert/strict'
import { after, before, describe } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { Client } from '@nestri/cluster'
import type { Cluster } from '@nestri/cluster'
import { RELEASE } from '@nestri/deploy'
import { spawnChild, waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import {
  inRunner,
  linksOf,
  receive,
  relayIs,
  relayObject,
  roomIs,
  roomObject,
  setSuspended,
} from '../support/cluster/rooms.ts'
import { enforcePolicies } from '../support/cluster/policies.ts'
import { install, openNamespace, openSuite, OPERATOR_NAMESPACE, runLocal, step } from '../support/cluster/suite.ts'
import type { Suite } from '../support/cluster/suite.ts'

const NAMESPACE = 'e2e-network'
const INTERNET = '198.51.100.7'
const PORT = 8000

describe('a game behind its network policy', () => {
  const stack = new AsyncDisposableStack()
  let suite: Suite
  /** `host/port` by what is there. */
  let places: Record<string, string>
  /** What `helm test` said before anything enforced policies. */
  let unenforced: string

  const keep = (name: string, [command, args]: [string, string[]]): void => {
    const child = spawnChild({ name, command, args, env: { PATH: '/usr/sbin:/usr/bin' } })
    stack.defer(async () => void (await child.stop()))
  }

  /** Runs `helm test` and returns its verdict with the log of its pod. */
  const helmTest = async (): Promise<string> => {
    await suite.kubectl.applyObjects(OPERATOR_NAMESPACE, relayObject('tested'))
    await relayIs(suite, OPERATOR_NAMESPACE, 'tested')
    const args = ['test', RELEASE, '--namespace', OPERATOR_NAMESPACE, '--timeout', '240s']
    const verdict = await suite.helm.run(args, { timeoutMs: 250_000 }).then(
      () => 'passed',
      () => 'failed',
    )
    await suite.kubectl.run(['delete', 'nrl', 'tested', '--namespace', OPERATOR_NAMESPACE])
    return `${verdict}: ${await suite.kubectl.run(['logs', `${RELEASE}-test`, '--namespace', OPERATOR_NAMESPACE])}`
  }

  /** Starts what enforces policies, and a machine with a private and a public address; returns the private one. */
  const openNetwork = async (cluster: Cluster): Promise<string> => {
    const onNode = [`--net=/proc/${await cluster.initPid()}/ns/net`, '--']
    const client = stack.use(await Client.attach(cluster))
    await runLocal(...client.command('ip', ['address', 'add', INTERNET, 'dev', 'lo']))
    await runLocal('nsenter', [...onNode, 'ip', 'route', 'add', INTERNET, 'via', client.address])
    keep(
      'server',
      client.command(process.execPath, [
        '-e',
        `for (const port of [${PORT}, 53]) net.createServer((s) => s.destroy()).listen(port)`,
      ]),
    )
    stack.use(await enforcePolicies(cluster, suite.kubeconfig))
    return client.address
  }

  const reaches = async (wanted: readonly string[]): Promise<void> => {
    const tries = Object.entries(places).map(([name, at]) => `timeout 2 bash -c ': </dev/tcp/${at}' && echo ${name};`)
    let reached: string[] = []
    const isSo = async (): Promise<boolean> => {
      reached = (await inRunner(suite, NAMESPACE, 'doom', `${tries.join(' ')} :`)).split('\n')
      return isDeepStrictEqual(reached, wanted)
    }
    await waitFor(isSo, { what: wanted.join(), deadlineMs: 90_000, everyMs: 1_000 }).catch((cause: unknown) => {
      throw new Error(`the game reaches ${reached.join()}`, { cause })
    })
  }

  before(async () => {
    suite = await openSuite()
    assert.ok(suite.cluster, "this journey changes the node's firewall, so it needs a cluster of its own")
    await install(suite)
    stack.defer(async () => await install(suite))
    await install(suite, ['networkPolicy.rooms=true'])
    unenforced = await helmTest()
    await install(suite)
    const neighbour = await openNetwork(suite.cluster)
    stack.use(await openNamespace(suite, NAMESPACE))
    const room = roomObject('doom', { relayRef: { name: 'own' } })
    await suite.kubectl.applyObjects(NAMESPACE, relayObject('own'), relayObject('other'), room)
    await relayIs(suite, NAMESPACE, 'other')
    await roomIs(suite, NAMESPACE, 'doom', 'Streaming')
    places = {
      relay: `own.${NAMESPACE}.svc/8088`,
      internet: `${INTERNET}/${PORT}`,
      otherRelay: `other.${NAMESPACE}.svc/8088`,
      apiServer: 'kubernetes.default.svc/443',
      neighbour: `${neighbour}/${PORT}`,
    }
  })
  after(async () => await stack.disposeAsync())

  step(
    'loses all but its relay and the internet when policies are switched on, and its viewer loses nothing',
    async () => {
      await reaches(Object.keys(places))
      using viewer = receive((await linksOf(suite, NAMESPACE, 'doom')).player)
      await viewer.playing()
      await install(suite, ['networkPolicy.rooms=true', 'networkPolicy.enabled=true'])
      await reaches(['relay', 'internet'])
      const { videoPackets } = viewer.received
      await waitFor(() => viewer.received.videoPackets > videoPackets + 100, { what: 'packets', deadlineMs: 30_000 })
      assert.equal(viewer.received.lost, 0)
    },
  )

  step('is checked by `helm test`, which fails on a cluster that enforces no policies', async () => {
    assert.match(unenforced, /^failed: .*the game reached a closed port/s)
    assert.match(await helmTest(), /^passed: .*the network policy of the room is enforced/s)
  })

  step('starts and streams behind it', async () => {
    await setSuspended(suite, NAMESPACE, 'doom', true)
    await setSuspended(suite, NAMESPACE, 'doom', false)
    await reaches(['relay', 'internet'])
  })

  step('does not reach public networks that the administrator has closed', async () => {
    await install(suite, ['networkPolicy.rooms=true', `networkPolicy.closedNetworks={${INTERNET}/32}`])
    await reaches(['relay'])
  })

  step('gets the network that its sandbox names, once the chart enforces that', async () => {
    const setNetwork = async (network: string): Promise<void> => {
      const patch = JSON.stringify({ spec: { sandbox: { network } } })
      await suite.kubectl.run(['patch', 'nr', 'doom', '--namespace', NAMESPACE, '--type=merge', '-p', patch])
    }
    places['publicDns'] = `${INTERNET}/53`
    await setNetwork('none')
    await install(suite, ['sandbox.enforce=true'])
    await reaches(['relay'])
    await setSuspended(suite, NAMESPACE, 'doom', true)
    await setSuspended(suite, NAMESPACE, 'doom', false)
    using viewer = receive((await linksOf(suite, NAMESPACE, 'doom')).player)
    await viewer.playing()
    await reaches(['relay'])
    await setNetwork('internet')
    await reaches(['relay', 'internet', 'publicDns'])
    await setNetwork('host')
    await reaches(Object.keys(places))
  })
})
