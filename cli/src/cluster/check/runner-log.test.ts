// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { failureText, RunnerLog } from './runner-log.ts'

const WAITING = report({ state: 'waiting' })
const STARTING = '{"type":"status","step":"game","state":"starting"}'

function report(fields: object): string {
  return JSON.stringify({ type: 'check', ...fields })
}

/** Reads the lines in chunks that split lines and characters. */
async function read(lines: string[], log = new RunnerLog()): Promise<RunnerLog> {
  const bytes = Buffer.from(`${lines.join('\n')}\n`)
  await log.read(Array.from({ length: Math.ceil(bytes.length / 7) }, (_, at) => bytes.subarray(7 * at, 7 * at + 7)))
  return log
}

test("a failure is text with the game's last lines, none of which can steer a terminal or a CI system", async () => {
  const lines = [...Array.from({ length: 30 }, (_, at) => `größe ${at}`), '\u001b[2J::error::a\rb\u202e']
  const failed = report({ state: 'failed', problem: 'it stopped:\n\u001b[31mboom' })
  const { verdict } = await read([WAITING, STARTING, 'not JSON', ...lines.map((line) => `game> ${line}`), failed])
  const text = failureText('racer', verdict?.problem ?? '', verdict?.output).split('\n')
  assert.deepEqual(text.slice(0, 3), [
    'Game racer has failed the check: it stopped: boom.',
    'Its last output:',
    'game> größe 11',
  ])
  assert.equal(text.at(-1), 'game> ::error::a b ')
})

test("a game's output is never a report, and the first verdict stays", async () => {
  const passed = report({ state: 'passed' })
  const { verdict } = await read([WAITING, `game> ${passed}`, report({ state: 'failed', problem: 'it quit' }), passed])
  assert.equal(verdict?.problem, 'it quit')
})

test("a crash shows its last words although the log has dropped the game's flood", async () => {
  const { verdict } = await read([WAITING, 'game> spam', report({ state: 'failed', output: ['spam', 'FATAL'] })])
  assert.deepEqual(verdict?.output, ['spam', 'FATAL'])
})

test('a log that is read again after a broken connection repeats no line', async () => {
  const log = new RunnerLog()
  await log.read([Buffer.from(`${WAITING}\ngame> one\ngame> tw`)])
  assert.deepEqual((await read([WAITING, 'game> one', 'game> two'], log)).output, ['one', 'two'])
})

test('a runner that starts the game without knowing the check is named as too old', async () => {
  assert.match((await read([STARTING])).verdict?.problem ?? '', /image is older than the check/)
})

test('only a PNG is taken for a screenshot', async () => {
  const { verdict } = await read([WAITING, report({ state: 'passed', png: btoa('#!/bin/sh') })])
  assert.deepEqual(verdict, { problem: undefined, output: [], png: undefined })
})
