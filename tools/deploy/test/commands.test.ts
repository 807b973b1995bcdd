// SPDX-License-Identifier: Apache-2.0
// `npm run up` and `npm run down` on a cluster that somebody has, with a kubectl and a helm that only say what they were asked.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { fileURLToPath } from 'node:url'

const UP = fileURLToPath(new URL('../../../scripts/up.mjs', import.meta.url))
const CONFIG = `
current-context: work
contexts: [{name: work, context: {cluster: c}}]
clusters: [{name: c, cluster: {server: "https://127.0.0.1:9"}}]
`
const REFUSED = 'The connection to the server 127.0.0.1:9 was refused'

const json = (value: object): string => `echo '${JSON.stringify(value)}'`
const base64 = (text: string): string => Buffer.from(text).toString('base64')
const conditions = ['Available', 'Streaming'].map((type) => ({ type, status: 'True', reason: 'Fine' }))
/** What kubectl answers, by a part of its command line. */
const ANSWERS = {
  'get -n games nrl/nestri': json({ metadata: { name: 'nestri' }, status: { conditions } }),
  'get -n games nr/doom': json({ metadata: { name: 'doom' }, status: { conditions } }),
  'get -n games secret': json({ data: { 'player-link': base64('http://p'), 'spectator-link': base64('http://s') } }),
}
const MADE_BY_UP = {
  'get -n games namespace': json({ metadata: { name: 'games', labels: { 'nestri.io/made-by': 'npm-run-up' } } }),
}

interface Run {
  status: number
  stdout: string
  stderr: string
  /** Command lines of kubectl and helm without the kubeconfig, in order. */
  calls: string[]
}

/** Runs a command with KUBECONFIG set. */
async function run(
  t: TestContext,
  args: readonly string[],
  { answers = {}, config = CONFIG }: { answers?: Record<string, string>; config?: string } = {},
): Promise<Run> {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-up-'))
  t.after(async () => await rm(folder, { recursive: true }))
  const [kubeconfig, log] = [join(folder, 'config'), join(folder, 'log')]
  if (config !== '') await writeFile(kubeconfig, config)
  await writeFile(log, '')
  const cases = Object.entries(answers).map(([part, answer]) => `*'${part}'*) ${answer} ;;`)
  for (const program of ['kubectl', 'helm']) {
    const lines = ['#!/bin/sh', 'shift 2', `echo "${program} $*" >>'${log}'`, 'case "$*" in', ...cases, 'esac']
    await writeFile(join(folder, program), lines.join('\n'), { mode: 0o755 })
  }
  const env = { PATH: folder, HOME: folder, KUBECONFIG: kubeconfig, NESTRI_SKIP_SETUP: '1' }
  const ended = await new Promise<Omit<Run, 'calls'>>((resolve) => {
    execFile(process.execPath, [UP, ...args], { env }, (error, stdout, stderr) => {
      resolve({ status: error === null ? 0 : Number(error.code), stdout, stderr })
    })
  })
  return { ...ended, calls: (await readFile(log, 'utf8')).split('\n').slice(0, -1) }
}

const position = (calls: readonly string[], part: string): number => calls.findIndex((call) => call.includes(part))

test('`up` installs the chart with images of the registry, then relay and room, and prints the links', async (t) => {
  const args = ['up', '--namespace', 'games', '--registry', 'registry.example.org/nestri/']
  const { status, stdout, stderr, calls } = await run(t, args, { answers: ANSWERS })
  assert.equal(status, 0, stderr)
  assert.match(stdout, /The room doom streams\.\n\n {2}player {5}http:\/\/p\n {2}spectator {2}http:\/\/s\n/)
  assert.match(stdout, /\nnpm run down -- --namespace games takes everything away\.\n$/)
  const chart = calls[position(calls, 'helm upgrade --install nestri ')] ?? ''
  assert.match(chart, / --namespace games .*images\.relay=registry\.example\.org\/nestri\/relay:\d/)
  const order = ['create -f -', 'helm upgrade', 'apply -n games', 'nrl/nestri', 'nr/doom', 'secret doom-invites']
  const paths = order.map((part) => position(calls, part))
  assert.deepEqual(
    paths,
    [...paths].sort((a, b) => a - b),
    calls.join('\n'),
  )
  assert.ok((paths[0] ?? -1) >= 0)
})

test('`up --moonlight` installs the gateway, and prints its address', async (t) => {
  const args = ['up', '--namespace', 'games', '--registry', 'registry.example.org/nestri', '--moonlight']
  const answers = { ...ANSWERS, 'get -n games service/nestri-moonlight': 'echo 192.0.2.7' }
  const { stdout, stderr, calls } = await run(t, args, { answers })
  assert.match(stdout, /\n\nIn a Moonlight app, add 192\.0\.2\.7\n\n/, stderr)
  const chart = calls[position(calls, 'helm upgrade')] ?? ''
  assert.match(chart, /images\.gateway=registry\.example\.org\/nestri\/gateway:\d.* moonlight\.enabled=true/)
  assert.doesNotMatch(chart, /externalTrafficPolicy/)
})

test('`down` deletes rooms before the operator that ends them, and then the namespace', async (t) => {
  const { status, stderr, calls } = await run(t, ['down', '--namespace', 'games'], { answers: MADE_BY_UP })
  assert.equal(status, 0, stderr)
  assert.deepEqual(calls.slice(-4), [
    'helm status nestri --namespace games',
    'kubectl delete nr,nrl --all -n games --wait=true',
    'helm uninstall nestri --namespace games --wait',
    'kubectl delete namespace games --ignore-not-found',
  ])
})

test('`down` leaves a namespace alone that `up` did not make', async (t) => {
  const answers = { 'get -n games namespace': json({ metadata: { name: 'games' } }) }
  const { status, stderr, calls } = await run(t, ['down', '--namespace', 'games'], { answers })
  assert.equal(status, 1)
  assert.match(stderr, /did not make the namespace games of this cluster, so all of it stays/)
  assert.equal(position(calls, 'delete'), -1)
})

/** Wrong surroundings, and what is said of them; the second line is what to do. */
const refusal = `echo 'E1 memcache.go:265] noise' >&2; echo '${REFUSED}' >&2; exit 1`
const MISSING = {
  what: 'a KUBECONFIG that is not there',
  options: { config: '' },
  reported: /^KUBECONFIG is "\S+", and there is no such file .*\nSet it to /,
}
const SILENT = {
  what: 'a server that does not answer',
  options: { answers: { 'get --raw /version': refusal } },
  reported: new RegExp(`^the cluster of \\S+ does not answer: ${REFUSED} .*\\nStart it, or set KUBECONFIG `),
}
const CLOSED = {
  what: 'a cluster that takes images from a registry alone',
  options: {},
  reported:
    /^it is not known how the cluster of context "work" takes images .*\nPush them .* npm run up -- --registry /,
}
for (const [command, { what, options, reported }] of [
  ['up', MISSING],
  ['down', MISSING],
  ['up', SILENT],
  ['down', SILENT],
  ['up', CLOSED],
] as const) {
  test(`\`${command}\` says in two lines what to do about ${what}, and begins nothing`, async (t) => {
    const { status, stderr, calls } = await run(t, [command], options)
    assert.equal(status, 1)
    assert.match(stderr, reported)
    assert.equal(stderr.trimEnd().split('\n').length, 2, stderr)
    assert.ok(
      calls.every((call) => call.startsWith('kubectl get --raw ')),
      calls.join('\n'),
    )
  })
}
