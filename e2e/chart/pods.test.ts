// SPDX-License-Identifier: Apache-2.0
// Every pod that the chart or the operator makes passes the strictest Pod Security level of a real API server, and a list
// of rules of our own that a linter of manifests would apply.

import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { ROOT } from '../support/config.ts'
import { createNamespace, helmFor, objectsIn, render } from './helm.ts'
import { podProblems } from './pod-rules.ts'
import type { Exceptions, PodSpec, PodTemplate } from './pod-rules.ts'

const RESTRICTED = { 'pod-security.kubernetes.io/enforce': 'restricted' }
const ROOM_PODS = 'operator/src/room/golden'
const RELAY_PODS = 'operator/src/relay/golden'

interface Found extends PodTemplate {
  /** Where it comes from. */
  source: string
  exceptions?: Exceptions
  /** The one thing for which it is not admitted. */
  refusedFor?: string
}

interface StatefulSetSpec {
  template: PodTemplate
  volumeClaimTemplates?: { metadata: { name: string } }[]
}

/** The pods that helm renders, with everything that adds to a pod switched on. */
async function chartPods(): Promise<Found[]> {
  const set = [
    'images.pullSecrets={registry}',
    'operator.podAnnotations.a=b',
    'operator.podLabels.a=b',
    'portal.enabled=true',
    'moonlight.enabled=true',
    'prepull.flavors={demo}',
  ]
  const objects = await render(await helmFor(), { set })
  const found: Found[] = []
  for (const { kind, metadata, spec } of objects) {
    const source = `the chart's ${kind} ${metadata.name}`
    // The operator, the portal and the test are clients of the API. The DaemonSet only sleeps.
    const exceptions = {
      token: kind !== 'DaemonSet' && metadata.name !== 'nestri-moonlight',
      probes: kind !== 'Deployment',
    }
    if (kind === 'Pod') found.push({ source, metadata, spec: spec as PodSpec, exceptions })
    else if (isTemplated(spec)) found.push({ source, ...spec.template, exceptions })
  }
  return found
}

/** A pod of a StatefulSet, whose controller adds a volume for each of its claims. */
function withClaims({ template, volumeClaimTemplates = [] }: StatefulSetSpec): PodTemplate {
  const claims = volumeClaimTemplates.map(({ metadata: { name } }) => ({
    name,
    persistentVolumeClaim: { claimName: `${name}-one` },
  }))
  return { ...template, spec: { ...template.spec, volumes: [...(template.spec.volumes ?? []), ...claims] } }
}

function isTemplated(spec: unknown): spec is StatefulSetSpec {
  return typeof spec === 'object' && spec !== null && 'template' in spec
}

/** The pods that the operator makes, of the files that its own tests compare with. */
async function operatorPods(folder: string): Promise<Found[]> {
  const files = (await readdir(join(ROOT, folder))).filter((file) => file.endsWith('.yaml'))
  const found: Found[] = []
  for (const file of files) {
    for (const { kind, metadata, spec } of await objectsIn(join(ROOT, folder, file))) {
      const source = `${folder}/${file}`
      // A runner is not probed: it tells the relay itself, and what is not right is seen there.
      if (kind === 'Pod') {
        const pod = { source, metadata, spec: spec as PodSpec, exceptions: { probes: true } }
        // That of a launcher with a sandbox of its own, where the operator was told of a seccomp profile for it.
        found.push(file === 'everything.yaml' ? { ...pod, refusedFor: 'forbidden AppArmor profile, procMount' } : pod)
      } else if (kind === 'StatefulSet' && isTemplated(spec)) {
        const pod = { source, ...withClaims(spec) }
        found.push(file === 'host-port.yaml' ? { ...pod, refusedFor: 'hostPort' } : pod)
      }
    }
  }
  return found
}

describe('every pod', () => {
  let api: ApiServer
  let pods: Found[]

  before(async () => {
    api = await startApiServer()
    await createNamespace(api, 'strict', RESTRICTED)
    pods = [...(await chartPods()), ...(await operatorPods(ROOM_PODS)), ...(await operatorPods(RELAY_PODS))]
  })
  after(async () => await api.stop())

  test('is among those that are looked at', () => {
    const count = (start: string): number => pods.filter(({ source }) => source.startsWith(start)).length
    assert.equal(count("the chart's"), 5)
    assert.ok(count(ROOM_PODS) >= 10, `${count(ROOM_PODS)} runners`)
    assert.ok(count(RELAY_PODS) >= 4, `${count(RELAY_PODS)} relays`)
  })

  test('is admitted where restricted pods alone are, but for relays with host ports and for sandboxes in a sandbox', async () => {
    for (const { source, metadata, spec, refusedFor } of pods) {
      const body = {
        metadata: { name: 'one', labels: metadata?.labels, annotations: metadata?.annotations },
        // What the API server looks up elsewhere.
        spec: { ...spec, priorityClassName: undefined, runtimeClassName: undefined },
      }
      const path = '/api/v1/namespaces/strict/pods?dryRun=All&fieldValidation=Strict'
      const { status, json, text } = await api.request<{ message?: string }>('POST', path, { body })
      if (refusedFor !== undefined) {
        const { message = '' } = json
        const [, why = ''] = /violates PodSecurity "restricted:latest": (.*)$/.exec(message) ?? []
        assert.equal(why.replaceAll(/ \([^)]*\)/g, ''), refusedFor, `${source}: ${message}`)
      } else assert.equal(status, 201, `${source}: ${text}`)
    }
  })

  test('keeps the rules for pods', () => {
    const problems = pods.flatMap(({ source, exceptions, metadata, spec }) =>
      podProblems({ ...(metadata && { metadata }), spec }, exceptions).map((problem) => `${source}: ${problem}`),
    )
    assert.deepEqual(problems, [])
  })
})

test('the rules for pods find what is wrong', () => {
  const bad: PodTemplate = {
    metadata: {},
    spec: {
      hostNetwork: true,
      containers: [{ name: 'one', image: 'registry.example.org:5000/game', env: [{ name: 'API_TOKEN', value: 'x' }] }],
      volumes: [{ name: 'root', hostPath: { path: '/' } }],
    },
  }
  assert.deepEqual(podProblems(bad), [
    'it is in a namespace of the node: hostNetwork',
    'it mounts a token of the API',
    'it is told of every Service by its environment',
    'volume root is a folder of the node',
    'it has no label app.kubernetes.io/name',
    'container one may run as root',
    'container one has no seccomp profile',
    'container one may gain privileges',
    'container one has capabilities',
    'container one may write to its root file system',
    'container one requests no cpu',
    'container one requests no memory',
    'container one has no limit of memory',
    'container one has an image without a fixed version: registry.example.org:5000/game',
    'container one has a secret in its environment: API_TOKEN',
    'container one has no readinessProbe',
    'container one has no livenessProbe',
  ])
})
