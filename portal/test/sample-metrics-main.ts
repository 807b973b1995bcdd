// SPDX-License-Identifier: Apache-2.0
// Serves the metrics of a library in which sessions start and end, for the test of the dashboards. Prints its port.

import { openMetricsServer, pause } from '@nestri/runtime'
import { PortalMetrics } from '../src/state/metrics.ts'
import { World } from './world.ts'

const world = await World.with('ada', 'bob')
const metrics = new PortalMetrics()
metrics.relays.set(1)
world.library
  .on('session', (event) => metrics.onSession(event))
  .on('change', () => metrics.observe(world.state, world.library.facts()))
console.log(String((await openMetricsServer({ port: 0, address: '127.0.0.1', registry: metrics.registry })).port))
await world.press('bob')
for (let round = 0; ; round++) {
  await world.press('ada', round % 8 < 4 ? 'kart' : 'demo', true)
  await world.tick(1)
  await world.settle()
  await pause(100)
}
