// SPDX-License-Identifier: Apache-2.0
// The room of docs/cluster.md after `npm run up`, and the only relay pod is lost during play.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { startPrometheus } from '@nestri/cluster'
import { roomIs } from '../support/cluster/rooms.ts'
import { ROOT } from '../support/config.ts'
import { relayIsReplaced, relayNodeDies, report } from '../support/nodes/faults.ts'
import { NAMESPACE } from '../support/nodes/installation.ts'
import { assertWhole, startPlaying, threeNodes } from '../support/nodes/scene.ts'

const { scene, step } = threeNodes()

step("the manual's second room streams beside the demo, and all of it fits on two cores", async () => {
  const [, input = ''] =
    /```yaml\n(apiVersion: nestri[^`]*kind: NestriRoom[^`]*)```/.exec(
      await readFile(`${ROOT}docs/cluster.md`, 'utf8'),
    ) ?? []
  const [, room] = /\/(\S+) created$/.exec(await scene.kubectl.run(['apply', '-f', '-'], { input })) ?? []
  assert.ok(room, 'the room is not a new one')
  await roomIs(scene, NAMESPACE, room, 'Streaming')
  const requests = await scene.run(
    'get',
    'pods',
    '-A',
    '-o',
    'jsonpath={.items[*].spec.containers[*].resources.requests.cpu}',
  )
  const millicores = requests.split(' ').map((text) => Number.parseFloat(text) * (text.endsWith('m') ? 1 : 1000))
  assert.ok(millicores.reduce((sum, one) => sum + one) <= 2000, requests)
})

step('a friend plays and saves', async () => await startPlaying(scene))

step("the same game is back within 45 s after the relay's node turned NotReady", async (t) => {
  const hosts = await scene.run(
    'get',
    'pods',
    '-l',
    'app.kubernetes.io/name=nestri-operator',
    '-o',
    'jsonpath={.items[*].status.podIP}',
  )
  await using prometheus = await startPrometheus(hosts.split(' ').map((host) => ({ host, port: 8080, labels: {} })))
  report(t, await relayNodeDies(scene), 45)
  const alerts = await prometheus.query('last_over_time(ALERTS{relay="nestri"}[10m])')
  assert.deepEqual(alerts.map(({ metric }) => `${metric['alertname']} ${metric['alertstate']}`).sort(), [
    'NestriRelayDown pending',
    'NestriRelayNodeLost firing',
  ])
  await assertWhole(scene)
})

step('deleting or upgrading the relay pod pauses the video for at most 20 s, and a reload works', async (t) => {
  for (const isUpgrade of [false, true]) report(t, await relayIsReplaced(scene, isUpgrade), 20)
  await assertWhole(scene)
})
