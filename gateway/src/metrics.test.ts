// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { GatewayMetrics } from './metrics.ts'

test('docs/metrics.md lists every metric of the gateway with its type', async () => {
  const text = readFileSync(new URL('../../docs/metrics.md', import.meta.url), 'utf8')
  const metrics = await new GatewayMetrics().registry.getMetricsAsJSON()
  assert.deepEqual(
    text.match(/^\| `nestri_gateway_\w+` \| \w+/gm),
    metrics.map(({ name, type }) => `| \`${name}\` | ${String(type)}`),
  )
})
