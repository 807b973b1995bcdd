// SPDX-License-Identifier: Apache-2.0
// Which steps the set-up takes for whom, and how it counts them.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import test from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { planSteps, runSteps } from '../setup.mjs'
import { phases, stepsFor } from '../test/phases.mjs'
import { followingApt } from './apt.mjs'
import { packagesFor } from './package-steps.mjs'
import { root } from './paths.mjs'
import { Progress } from './progress.mjs'
import { steps, stepsOf } from './steps.mjs'

/** Steps of which those in `open` have something to do. */
function fakeSteps(open, done = []) {
  return ['a', 'b', 'c', 'd'].map((name) => ({
    name,
    title: `step ${name}`,
    undoneBy: name === 'd' ? ['b'] : undefined,
    isDone: async () => !open.has(name),
    run: async () => {
      open.delete(name)
      done.push(name)
    },
  }))
}

async function linesOf(open) {
  const out = new PassThrough({ encoding: 'utf8' })
  const done = []
  const planned = await planSteps(fakeSteps(open, done), 'start')
  await runSteps(planned, 'start', new Progress(out))
  const text = out.read() ?? ''
  return { done, numbers: [...new Set(text.match(/\[\d+\/\d+\] step \w/g))] }
}

test('steps that have something to do are counted, and the last one has the last number', async () => {
  const { done, numbers } = await linesOf(new Set(['a', 'c']))
  assert.deepEqual(done, ['a', 'c'])
  assert.deepEqual(numbers, ['[1/2] step a', '[2/2] step c'])
})

test('a step that an earlier one may undo is counted, and said to be there where it was left alone', async () => {
  const { done, numbers } = await linesOf(new Set(['b']))
  assert.deepEqual(done, ['b'])
  assert.deepEqual(numbers, ['[1/2] step b', '[2/2] step d'])
})

test('a step that fails is told only when what went on beside it has ended', async () => {
  const events = []
  const [failing, beside] = fakeSteps(new Set(['a', 'b']))
  failing.run = () => Promise.reject(new Error('no registry'))
  beside.prepare = async () => void events.push('begun')
  beside.settle = async () => void events.push(await setImmediate('ended'))
  await assert.rejects(runSteps([failing, beside], 'start', new Progress(new PassThrough())), { step: failing })
  assert.deepEqual(events, ['begun', 'ended'])
})

/** Runs steps a, b and c, of which c starts after a and waits for b halfway. */
async function eventsWithEarlyStep(memoryMib, finish = async () => undefined) {
  const events = []
  const [a, b, c] = fakeSteps(new Set(['a', 'b', 'c']), events)
  b.run = async () => void events.push(await setImmediate('b'))
  c.startsAfter = 'a'
  c.run = async (_goal, _progress, ended) => {
    events.push('c begins')
    await finish()
    await ended('b')
    events.push('c ends')
  }
  const ran = runSteps([a, b, c], 'start', new Progress(new PassThrough()), undefined, memoryMib)
  await ran.catch(({ step, message }) => events.push(`${step.name}: ${message}`))
  return events
}

test('a step runs beside earlier ones only with enough memory', async () => {
  assert.deepEqual(await eventsWithEarlyStep(8_000), ['a', 'c begins', 'b', 'c ends'])
  assert.deepEqual(await eventsWithEarlyStep(2_000), ['a', 'b', 'c begins', 'c ends'])
})

test('the failure of a step that began early is reported in its turn', async () => {
  const events = await eventsWithEarlyStep(8_000, () => Promise.reject(new Error('no compiler')))
  assert.deepEqual(events, ['a', 'c begins', 'b', 'c: no compiler'])
})

test('another system than Linux gets one sentence', () => {
  const darwin = "data:text/javascript,Object.defineProperty(process, 'platform', { value: 'darwin' })"
  for (const script of ['start', 'test']) {
    const args = ['--import', darwin, join(root, 'scripts', `${script}.mjs`)]
    const { status, stderr } = spawnSync(process.execPath, args, { env: { HOME: tmpdir() }, encoding: 'utf8' })
    assert.equal(stderr, 'Nestri builds and runs only on Linux, not on darwin: use a Linux machine or VM.\n')
    assert.equal(status, 1)
  }
})

test("apt's lines say how many packages are left", () => {
  const told = []
  const lines = [
    '1 upgraded, 2 newly installed, 0 to remove and 9 not upgraded.',
    'Get:1 http://deb.debian.org/debian bookworm/main amd64 xvfb amd64 2:21.1.7-3 [3,152 kB]',
    'Preparing to unpack .../xvfb_2%3a21.1.7-3_amd64.deb ...',
    'Unpacking libc6:amd64 (2.36-9+deb12u15) over (2.36-9+deb12u14) ...',
    'Setting up libc6:amd64 (2.36-9+deb12u15) ...',
    'Unpacking xvfb (2:21.1.7-3) ...',
  ]
  const follow = followingApt((detail) => told.push(detail))
  for (const line of lines) follow(line)
  assert.deepEqual(told, ['downloading 1/3', 'unpacking 1/3', 'setting up 1/3', 'unpacking 2/3'])
})

test('a phase gets what it uses: unit tests build neither Kubernetes nor what streams', () => {
  const of = (...names) => stepsFor(phases.filter(({ name }) => names.includes(name)))
  assert.deepEqual(of('unit'), ['packages', 'npm', 'node'])
  assert.deepEqual(of('unit', 'api-server'), ['packages', 'npm', 'node', 'go-modules', 'worker', 'api-server'])
  assert.ok(!of('process').includes('api-server'))
  assert.deepEqual([...stepsFor(phases)].sort(), [...stepsOf.test].sort(), 'all phases need everything')
})

test('every goal names steps that there are, in their order', () => {
  const names = steps.map(({ name }) => name)
  for (const wanted of Object.values(stepsOf)) {
    assert.deepEqual(
      names.filter((name) => wanted.includes(name)),
      wanted,
    )
  }
})

test('whoever only asks has nothing installed on the system', () => {
  assert.ok(!stepsOf.node.includes('packages'))
})

test('only --moonlight and the tests build the gateway and install its libraries', async () => {
  for (const [goal, names] of Object.entries(stepsOf)) {
    const isWanted = goal === 'moonlight' || goal === 'test'
    const packages = await packagesFor(goal, { codename: 'trixie', withGpu: true })
    assert.equal(names.includes('gateway'), isWanted, goal)
    assert.equal(packages.filter((name) => /enet|isal|opus/.test(name)).length, isWanted ? 3 : 0, goal)
  }
  assert.deepEqual(
    stepsOf.moonlight.filter((name) => name !== 'gateway'),
    stepsOf.start,
  )
})
