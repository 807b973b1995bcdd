// SPDX-License-Identifier: Apache-2.0
// The whole operator, as its program runs it, with no more rights than the chart gives it.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import type { ApiServer } from '@nestri/cluster'
import { createLogger, systemClock } from '@nestri/runtime'
import { parse } from 'yaml'
import { makeConfig } from '../../src/config.ts'
import { fromKubeConfigFiles } from '../../src/kube/kube-config.ts'
import { runOperator } from '../../src/operator.ts'
import { running } from '../kube/support.ts'

const TEMPLATES = new URL('../../../charts/nestri/templates/', import.meta.url)
const USER = 'nestri-operator'

/** Rules that the templates hold as plain YAML: those of the whole cluster, and those where rooms are. */
async function chartRules(): Promise<object[]> {
  const cluster = /rules:\n([\s\S]*?)\{\{-/.exec(await readFile(new URL('rbac.yaml', TEMPLATES), 'utf8'))?.[1]
  const rooms = /define "nestri\.roomRules" -\}\}\n([\s\S]*?)\{\{- end/.exec(
    await readFile(new URL('_helpers.tpl', TEMPLATES), 'utf8'),
  )?.[1]
  return [cluster, rooms].flatMap((text) => {
    const rules = parse(text ?? '') as unknown
    assert.ok(Array.isArray(rules) && rules.length > 0, 'the templates have no rules where they are looked for')
    return rules as object[]
  })
}

/** The rules that the chart adds on OpenShift. */
export async function ownerRules(): Promise<object[]> {
  const helpers = await readFile(new URL('_helpers.tpl', TEMPLATES), 'utf8')
  return parse(/define "nestri\.ownerRules".*?\n(- .*?)\{\{- end/s.exec(helpers)?.[1] ?? '') as object[]
}

/** Gives the operator its rights in the whole cluster. */
export async function grantChartRights(server: ApiServer, more: readonly object[] = []): Promise<void> {
  const apiGroup = 'rbac.authorization.k8s.io'
  const metadata = { name: USER }
  const subjects = [{ apiGroup, kind: 'User', name: USER }]
  for (const [plural, body] of [
    ['clusterroles', { metadata, rules: [...(await chartRules()), ...more] }],
    ['clusterrolebindings', { metadata, subjects, roleRef: { apiGroup, kind: 'ClusterRole', name: USER } }],
  ] as const) {
    const { status, text } = await server.request('POST', `/apis/${apiGroup}/v1/${plural}`, { body })
    assert.equal(status, 201, text)
  }
}

/** Runs the operator until it is disposed of. */
export async function runWholeOperator(server: ApiServer, more: Record<string, string> = {}): Promise<AsyncDisposable> {
  const env = { NESTRI_LEADER_ELECTION: 'false', METRICS_PORT: '0', NESTRI_PROBE_PORT: '0', ...more }
  const config = makeConfig(env, 'test')
  const access = await fromKubeConfigFiles([await server.kubeconfigFor(USER)])
  const log = createLogger('operator', process.env['NESTRI_TEST_LOG'] === '1' ? 'debug' : 'silent')
  const options = { config, access, log, clock: systemClock, address: '127.0.0.1' }
  return running(async (signal) => await runOperator(options, signal))
}
