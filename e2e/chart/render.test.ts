// SPDX-License-Identifier: Apache-2.0
// What helm makes of the chart: whatever is switched on, the API server takes every object as it is, and wrong values are
// refused with words that say what is wrong.

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { applyCrds, startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { CHART } from '@nestri/deploy'
import type { Tool } from '@nestri/deploy'
import { ROOT } from '../support/config.ts'
import { applyStrictly, createNamespace, helmFor, HELMS, KUBE_VERSION, NAMESPACE, refusal, render } from './helm.ts'
import type { Rendered, RenderOptions } from './helm.ts'
import { STRANGERS } from './strangers.ts'
import { WRONG } from './wrong-values.ts'

const MONITORING = ['ServiceMonitor', 'PodMonitor', 'PrometheusRule'].map((kind) => `monitoring.coreos.com/v1/${kind}`)
const MONITORS = [
  ...['metrics.serviceMonitor.enabled=true', 'metrics.relayPodMonitor.enabled=true'],
  'metrics.alerts.enabled=true',
]

interface Variant extends RenderOptions {
  title: string
  /** `kind name` of what it adds to the objects that are always there. */
  adds: readonly string[]
}

const VARIANTS: readonly Variant[] = [
  { title: 'as it comes', adds: [] },
  {
    title: 'for two namespaces',
    set: ['operator.watchNamespaces={team-a,team-b}'],
    adds: [
      'Role nestri-operator',
      'Role nestri-operator',
      'RoleBinding nestri-operator',
      'RoleBinding nestri-operator',
    ],
  },
  {
    title: 'with an Ingress',
    set: [
      ...['ingress.enabled=true', 'ingress.host=play.example.org', 'ingress.className=nginx'],
      ...['ingress.tlsSecretName=play-tls', 'ingress.annotations.a=b'],
    ],
    adds: ['Ingress nestri'],
  },
  {
    title: 'with a route of a Gateway',
    set: ['gateway.enabled=true', 'gateway.host=play.example.org', 'gateway.parentRefs[0].name=edge'],
    adds: ['HTTPRoute nestri'],
  },
  {
    title: 'with monitors',
    set: [...MONITORS, 'metrics.serviceMonitor.labels.team=games', 'metrics.relayPodMonitor.labels.team=games'],
    has: MONITORING,
    adds: ['PodMonitor nestri-relays', 'PrometheusRule nestri', 'ServiceMonitor nestri-operator'],
  },
  {
    title: 'with dashboards',
    set: ['dashboards.enabled=true', 'dashboards.annotations.grafana_folder=Games'],
    adds: ['library', 'operator', 'relay-mesh', 'rooms', 'stream-quality'].map(
      (name) => `ConfigMap nestri-dashboard-${name}`,
    ),
  },
  { title: 'with monitors that the cluster does not know', set: MONITORS, has: ['apps/v1/Deployment'], adds: [] },
  {
    title: 'with monitors and no cluster to ask',
    set: MONITORS,
    adds: ['PodMonitor nestri-relays', 'PrometheusRule nestri', 'ServiceMonitor nestri-operator'],
  },
  {
    title: 'with policies for rooms',
    set: ['networkPolicy.rooms=true'],
    adds: ['NetworkPolicy nestri-test-pod', 'NetworkPolicy nestri-test-room'],
  },
  {
    title: 'with the seccomp profile for sandboxes',
    set: ['sandboxProfile.install=true', 'sandboxProfile.namespace=team-a', 'sandboxProfile.nodeSelector.gpu=yes'],
    adds: ['ConfigMap nestri-sandbox-profile', 'DaemonSet nestri-sandbox-profile'],
  },
  { title: 'without definitions', set: ['crds.install=false'], adds: [] },
  {
    title: 'with everything of the operator set',
    set: [
      ...['images.registry=registry.example.org:5000/nestri/', 'images.tag=1.2.3', 'images.pullPolicy=Always'],
      ...['images.pullSecrets={one,two}', 'images.relay=example.org/relay@sha256:0123', 'images.runners.steam=a/b:c'],
      ...['operator.nodeSelector.zone=a', 'operator.tolerations[0].operator=Exists', 'operator.podLabels.team=games'],
      ...['operator.podAnnotations.note=x', 'operator.priorityClassName=high', 'operator.logLevel=debug'],
      ...['serviceAccount.name=own', 'serviceAccount.annotations.role=x', 'metrics.port=9000', 'test.relay=main'],
      'operator.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].key=zone',
      'operator.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].operator=Exists',
    ],
    adds: [],
  },
  {
    title: 'under a long name of another kind',
    release: 'games-of-the-third-floor-in-the-house-by-the-river',
    adds: [],
  },
]

for (const program of HELMS) {
  describe(`the chart by ${program}`, () => {
    let api: ApiServer
    let helm: Tool
    let always: string[]

    before(async () => {
      api = await startApiServer()
      helm = await helmFor(api, program)
      await applyCrds(api, `${ROOT}crds`)
      for (const name of [NAMESPACE, 'team-a', 'team-b']) await createNamespace(api, name)
      for (const definition of STRANGERS) assert.equal(await applyStrictly(api, definition, { dryRun: false }), '')
      always = namesOf(await render(helm))
    })
    after(async () => await api.stop())

    test("accepts an own runner image whose tag looks like an old release's", async () => {
      const objects = await render(helm, { set: ['images.runners.steam=acme/runner-steam:0.1.0'] })
      assert.match(JSON.stringify(objects), /steam=acme\/runner-steam:0\.1\.0/)
    })

    for (const { title, adds, ...options } of VARIANTS) {
      test(`${title} it passes helm's linter and the API server takes every object`, async () => {
        const settings = (options.set ?? []).flatMap((value) => ['--set', value])
        await helm.run(['lint', '--strict', '--kube-version', KUBE_VERSION, CHART, ...settings])
        const objects = await render(helm, options)
        const refused = await Promise.all(objects.map((object) => applyStrictly(api, object)))
        assert.deepEqual(
          refused.filter((words) => words !== ''),
          [],
        )
        if (options.release !== undefined || title === 'without definitions') return
        const more = namesOf(objects)
        for (const name of always) if (more.includes(name)) more.splice(more.indexOf(name), 1)
        const renamed = more.filter((name) => name !== 'ServiceAccount own')
        assert.deepEqual(renamed, adds)
      })
    }

    test('it writes no definitions where they are installed by somebody else', async () => {
      const objects = await render(helm, { set: ['crds.install=false'] })
      assert.ok(objects.every(({ kind }) => kind !== 'CustomResourceDefinition'))
    })

    test('dashboards are found by their label, and alerts link to the runbook as it is published', async () => {
      const set = [
        'dashboards.enabled=true',
        'metrics.alerts.enabled=true',
        'metrics.alerts.runbook=https://example.org/b/',
      ]
      const objects = await render(helm, { set, has: MONITORING })
      const dashboards = objects.filter(({ kind }) => kind === 'ConfigMap') as (Rendered & { data: Dashboard })[]
      for (const { metadata, data } of dashboards) {
        assert.equal(metadata.labels?.['grafana_dashboard'], '1')
        const [text = ''] = Object.values(data)
        assert.match((JSON.parse(text) as { title: string }).title, /^Nestri /)
      }
      const text = JSON.stringify(objects.find(({ kind }) => kind === 'PrometheusRule'))
      assert.match(text, /"runbook_url":"https:\/\/example\.org\/b\/alerts\.md#nestrinoleader"/)
      assert.ok(!text.includes('RUNBOOK'))
    })

    test('it says to the operator which images are to be used', async () => {
      const set = ['images.registry=example.org/n/', 'images.tag=v7', 'images.runners.steam=a/b@sha256:01']
      const objects = await render(helm, { set })
      assert.equal(operatorContainer(objects).image, 'example.org/n/operator:v7')
      const env = operatorEnv(objects)
      assert.equal(env.get('NESTRI_RELAY_IMAGE'), 'example.org/n/relay:v7')
      assert.deepEqual(env.get('NESTRI_RUNNER_IMAGES')?.split(',').toSorted(), [
        'custom=example.org/n/runner-common:v7',
        'demo=example.org/n/runner-demo:v7',
        'heroic=example.org/n/runner-heroic:v7',
        'lutris=example.org/n/runner-lutris:v7',
        'retroarch=example.org/n/runner-retroarch:v7',
        'steam=a/b@sha256:01',
        'windows=example.org/n/runner-windows:v7',
      ])
    })

    test('it names the seccomp profile that it installs to the operator, unless another one is named', async () => {
      const install = ['sandboxProfile.install=true', 'sandboxProfile.kubeletRoot=/var/lib/k0s/kubelet/']
      const profileOf = (objects: Rendered[]): string =>
        operatorEnv(objects).get('NESTRI_SANDBOX_SECCOMP_PROFILE') ?? ''
      const objects = await render(helm, { set: install })
      const { data } = objects.find(({ kind }) => kind === 'ConfigMap') as Rendered & { data: object }
      assert.equal(profileOf(objects), `nestri/${Object.keys(data).join()}`)
      assert.match(JSON.stringify(objects), /"path":"\/var\/lib\/k0s\/kubelet\/seccomp\/nestri"/)
      const own = await render(helm, { set: [...install, 'runners.sandboxSeccompProfile=own.json'] })
      assert.deepEqual([profileOf(own), profileOf(await render(helm))], ['own.json', ''])
    })

    test('it leaves ids to the platform where that is wanted, and says so to the operator', async () => {
      const ids = async (...set: string[]): Promise<unknown> => {
        const objects = await render(helm, { set })
        const pods = objects.filter(({ kind }) => kind === 'Deployment' || kind === 'Pod')
        return [
          /runAsUser|runAsGroup|fsGroup/.test(JSON.stringify(pods)),
          operatorEnv(objects).get('NESTRI_PLATFORM_IDS'),
        ]
      }
      assert.deepEqual(await ids(), [true, 'false'])
      assert.deepEqual(await ids('podSecurity.platformIds=true'), [false, 'true'])
    })

    test('values that were set for an older chart are enough', async () => {
      // What --reuse-values makes of them: groups that are newer are not there at all.
      const objects = await render(helm, { set: ['podSecurity=null', 'runners.userNamespaces=true'] })
      const env = operatorEnv(objects)
      assert.deepEqual([env.get('NESTRI_PLATFORM_IDS'), env.get('NESTRI_USER_NAMESPACES')], ['false', 'true'])
    })

    test("the operator's files keep no node from the cluster autoscaler, unless somebody says so", async () => {
      const annotation = 'cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes'
      const annotations = async (...set: string[]): Promise<unknown> => {
        const template = operatorTemplate(await render(helm, { set }))
        assert.deepEqual(template.spec.volumes, [{ name: 'tmp', emptyDir: {} }])
        return template.metadata.annotations
      }
      assert.deepEqual(await annotations(), { [annotation]: 'tmp' })
      const name = `operator.podAnnotations.${annotation.replaceAll('.', String.raw`\.`)}`
      assert.deepEqual(await annotations(`${name}=none`, 'operator.podAnnotations.a=b'), {
        a: 'b',
        [annotation]: 'none',
      })
    })

    test("the pod of `helm test` is none of the operator's", async () => {
      const objects = await render(helm)
      const labels = objects.find(({ kind }) => kind === 'Pod')?.metadata.labels ?? {}
      const selectors = objects.flatMap(({ kind, spec }) => {
        const { selector } = (spec ?? {}) as {
          selector?: { matchLabels?: Record<string, string> } & Record<string, string>
        }
        return ['Service', 'PodDisruptionBudget'].includes(kind) ? [selector?.matchLabels ?? selector ?? {}] : []
      })
      assert.equal(selectors.length, 2)
      for (const selector of selectors) {
        assert.ok(
          Object.entries(selector).some(([name, value]) => labels[name] !== value),
          JSON.stringify(selector),
        )
      }
    })

    test('lists that are emptied reach the operator as empty, and its two ports never collide', async () => {
      const classes = ['nvidia', 'amd', 'intel'].map((vendor) => `gpu.deviceClasses.${vendor}=`)
      const env = operatorEnv(
        await render(helm, { set: [...classes, 'gpu.sharedResources.nvidia=null', 'metrics.port=8081'] }),
      )
      const names = ['NESTRI_GPU_DEVICE_CLASSES', 'NESTRI_GPU_SHARED_RESOURCES', 'NESTRI_PROBE_PORT']
      assert.deepEqual(
        names.map((name) => env.get(name)),
        ['none', 'none', '8082'],
      )
    })

    test('test and routes are where the operator watches', async () => {
      const set = ['operator.watchNamespaces={team-a,team-b}', 'ingress.enabled=true', 'ingress.host=play.example.org']
      const objects = await render(helm, { set })
      const there = namesOf(objects.filter(({ metadata }) => metadata.namespace === 'team-a'))
      for (const name of ['Ingress nestri', 'Role nestri-test', 'RoleBinding nestri-test'])
        assert.ok(there.includes(name), name)
      assert.match(JSON.stringify(objects.find(({ kind }) => kind === 'Pod')), /"--namespace","team-a"/)
    })

    test("all pods keep to the images' architecture and have the labels of a mesh", async () => {
      const objects = await render(helm, { set: ['images.architecture=arm64', 'operator.podLabels.mesh=off'] })
      for (const pod of [operatorTemplate(objects), objects.find(({ kind }) => kind === 'Pod')]) {
        assert.match(JSON.stringify(pod), /"mesh":"off".*"nodeSelector":\{"kubernetes.io\/arch":"arm64"\}/)
      }
      assert.equal(operatorEnv(objects).get('NESTRI_IMAGE_ARCHITECTURE'), 'arm64')
    })

    test('every pod keeps to images.architectures, beside its own affinity', async () => {
      const term = 'operator.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms'
      const set = [
        'images.architectures={amd64,arm64},portal.enabled=true,moonlight.enabled=true,sandboxProfile.install=true',
        'prepull.flavors={demo},spare.replicas=1,spare.resources.cpu=1',
        ...[0, 1].map(
          (at) => `${term}[${at}].matchExpressions[0].key=own,${term}[${at}].matchExpressions[0].operator=Exists`,
        ),
      ]
      const objects = await render(helm, { set })
      const required = '{"key":"kubernetes.io/arch","operator":"In","values":["amd64","arm64"]}'
      const pods = objects.map((one) => JSON.stringify(one)).filter((text) => text.includes('"containers":'))
      assert.equal(pods.length, 7)
      for (const pod of pods) assert.ok(pod.includes(required), pod)
      const terms = JSON.stringify(operatorTemplate(objects)).split(`{"key":"own","operator":"Exists"},${required}`)
      assert.equal(terms.length - 1, 2)
      assert.equal(operatorEnv(objects).get('NESTRI_IMAGE_ARCHITECTURES'), 'amd64,arm64')
    })

    test("the ROM image, the helpers' resources, the name servers' port and the backups' claim reach the operator", async () => {
      const set = [
        'images.registry=example.org/n,images.tag=v1,images.roms=runner-roms,prepull.flavors={roms}',
        'prepull.games={example.org/racer:main}',
        'helperPods.resources.requests.cpu=50m,helperPods.resources.limits.cpu=1,networkPolicy.dnsPort=8053',
        'backup.existingClaim=vault,operator.watchNamespaces={games}',
      ]
      const objects = await render(helm, { set })
      assert.partialDeepStrictEqual(Object.fromEntries(operatorEnv(objects)), {
        NESTRI_ROM_IMAGE: 'example.org/n/runner-roms:v1',
        NESTRI_HELPER_RESOURCES: 'limits.cpu=1,requests.cpu=50m',
        NESTRI_DNS_PORT: '8053',
        NESTRI_BACKUP_CLAIM: 'games/vault',
      })
      const prepull = JSON.stringify(objects.find(({ kind }) => kind === 'DaemonSet'))
      assert.match(prepull, /runner-roms:v1".*"requests":\{"cpu":"50m","memory":"4Mi"\}/)
      assert.doesNotMatch(prepull, /Always/, 'the kubelet would ask the registry at every sync')
      const whole = await render(helm, { set: ['images.roms=example.org/mine:2'] })
      assert.equal(operatorEnv(whole).get('NESTRI_ROM_IMAGE'), 'example.org/mine:2')
    })

    test('gpu.placement reaches the operator', async () => {
      const env = operatorEnv(await render(helm, { set: ['gpu.placement=spread'] }))
      assert.equal(env.get('NESTRI_GPU_PLACEMENT'), 'spread')
    })

    test("the portal takes its own pod settings or the operator's, and both leave a lost node early", async () => {
      const set = [
        'portal.enabled=true,portal.podLabels.own=yes,operator.podAnnotations.mesh=off,operator.priorityClassName=high',
        'operator.tolerations[0].key=node.kubernetes.io/not-ready',
      ]
      const deployments = (await render(helm, { set })).filter(({ kind }) => kind === 'Deployment')
      const [operator = '', portal = ''] = deployments.map(({ spec }) => JSON.stringify(spec))
      assert.match(portal, /"own":"yes".*"mesh":"off".*"priorityClassName":"high"/)
      for (const pod of [operator, portal]) {
        assert.match(pod, /unreachable","operator":"Exists","tolerationSeconds":3\}/)
        assert.equal(pod.match(/not-ready/g)?.length, 1)
      }
    })

    for (const { value, says } of WRONG) {
      test(`it refuses ${value} with words that name it`, async () => {
        assert.match(await refusal(helm, [value]), says)
      })
    }
  })
}

/** Texts of dashboards by their file. */
type Dashboard = Record<string, string>

interface Container {
  image: string
  env: { name: string; value?: string }[]
}

interface Template {
  metadata: { annotations?: Record<string, string> }
  spec: { containers: Container[]; volumes: object[] }
}

function operatorTemplate(objects: readonly Rendered[]): Template {
  const deployment = objects.find(({ kind }) => kind === 'Deployment')
  const { template } = (deployment?.['spec'] ?? {}) as { template?: Template }
  assert.ok(template, 'the chart has no operator')
  return template
}

function operatorContainer(objects: readonly Rendered[]): Container {
  const container = operatorTemplate(objects).spec.containers[0]
  assert.ok(container, 'the operator has no container')
  return container
}

function operatorEnv(objects: readonly Rendered[]): Map<string, string | undefined> {
  return new Map(operatorContainer(objects).env.map(({ name, value }) => [name, value]))
}

function namesOf(objects: readonly Rendered[]): string[] {
  return objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`).toSorted()
}
