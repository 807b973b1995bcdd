// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { LimitRange } from '../kube/objects.ts'
import { fittedResources } from './resources.ts'

const USUAL = { requests: { cpu: '10m', memory: '32Mi' }, limits: { cpu: '1', memory: '512Mi' } }
const range = (...limits: object[]) => ({ spec: { limits } }) as LimitRange

test('keeps the usual resources in a namespace without limits for pods', () => {
  assert.deepEqual(fittedResources(USUAL, {}, [range({ type: 'PersistentVolumeClaim', min: { cpu: '3' } })]), USUAL)
})

test("the administrator's values replace single fields, and no request exceeds its limit", () => {
  assert.deepEqual(fittedResources(USUAL, { 'requests.memory': '2Gi', 'limits.cpu': '5m' }, []), {
    requests: { cpu: '5m', memory: '2Gi' },
    limits: { cpu: '5m', memory: '2Gi' },
  })
})

test('fits every set of LimitRanges that admits any pod', async () => {
  const rule = fc.record({
    type: fc.constantFrom('Container', 'Pod'),
    min: fc.integer({ min: 1, max: 2_000 }),
    max: fc.integer({ min: 1, max: 8_000 }),
    ratio: fc.integer({ min: 10, max: 500 }),
  })
  const millis = (text = '') => (text.endsWith('m') ? Number.parseInt(text, 10) : Number(text) * 1_000)
  const mebibytes = (text = '') => Number.parseInt(text, 10)
  await fc.assert(
    fc.property(fc.array(rule, { maxLength: 3 }), (rules) => {
      fc.pre(rules.every(({ min }) => rules.every(({ max }) => min <= max)))
      const both = (amount: number) => ({ cpu: `${amount}m`, memory: `${amount}Mi` })
      const ranges = rules.map(({ type, min, max, ratio }) =>
        range({
          type,
          min: both(min),
          max: both(max),
          maxLimitRequestRatio: { cpu: String(ratio / 10), memory: String(ratio / 10) },
        }),
      )
      const { requests, limits } = fittedResources(USUAL, {}, ranges)
      for (const [name, read] of Object.entries({ cpu: millis, memory: mebibytes })) {
        const [request, limit] = [read(requests[name]), read(limits[name])]
        assert.ok(request <= limit)
        for (const { min, max, ratio } of rules)
          assert.ok(min <= request && limit <= max && limit * 10 <= request * ratio, `${name}: ${request}, ${limit}`)
      }
    }),
    { seed: 79, numRuns: 300 },
  )
})
