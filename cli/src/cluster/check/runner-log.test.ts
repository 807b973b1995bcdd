// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { failureText, RunnerLog } from './runner-log.ts'

const WAITING = report({ state: 'waiting' })
const STARTING = '{"type":"status","step":"game","state":"starting"}'

function report(fields: object): string {
  return JSON.stringify({ type: 'check', ...fields })
}

function read(lines: string[], log = new RunnerLog()): RunnerLog {
  log.read(`${lines.join('\n')}\n`)
  return log
}

test("a failure is text with the game's last lines, none of which can steer a terminal or a CI system", () => {
  const lines = [...Array.from({ length: 30 }, (_, at) => `größe ${at}`), '\u001b[2J::error::a\rb\u202e']
  const failed = report({ state: 'failed', problem: 'it stopped:\n\u001b[31mboom' })
  const { verdict } = read([WAITING, STARTING, 'not JSON', ...lines.map((line) => `game> ${line}`), failed])
  const text = failureText('racer', verdict?.problem ?? '', verdict?.output).split('\n')
  assert.deepEqual(text.slice(0, 3), [
    'Game racer has failed the check: it stopped: boom.',
    'Its last output:',
    'game> größe 11',
  ])
  assert.equal(text.at(-1), 'game> ::error::a b ')
})

test("a game's output is never a report, and the first verdict stays", () => {
  const passed = report({ state: 'passed' })
  const { verdict } = read([WAITING, `game> ${passed}`, report({ state: 'failed', problem: 'it quit' }), passed])
  assert.equal(verdict?.problem, 'it quit')
})

test("a crash shows its last words although the log has dropped the game's flood", () => {
  const { verdict } = read([WAITING, 'game> spam', report({ state: 'failed', output: ['spam', 'FATAL'] })])
  assert.deepEqual(verdict?.output, ['spam', 'FATAL'])
})

test('a log that is read again repeats no line, and one that was rotated keeps the last ones', () => {
  const log = new RunnerLog()
  log.read(`${WAITING}\ngame> one\ngame> tw`)
  assert.deepEqual(read([WAITING, 'game> one', 'game> two'], log).output, ['one', 'two'])
  assert.deepEqual(read([STARTING, report({ state: 'failed' })], log).verdict?.output, ['one', 'two'])
})

test('a runner that starts the game without knowing the check is named as too old', () => {
  assert.match(read([STARTING]).verdict?.problem ?? '', /image is older than the check/)
})

test('only a whole PNG is taken for a screenshot', () => {
  const pngOf = (...parts: string[]): string | undefined => {
    const lines = parts.map((part) => report({ state: 'screenshot', part: btoa(part) }))
    return read([WAITING, ...lines, report({ state: 'passed', pngBytes: 10 })]).verdict?.png?.toString('latin1')
  }
  const signature = '\x89PNG\r\n\x1a\n'
  assert.equal(pngOf(signature, 'a', 'b'), `${signature}ab`)
  assert.equal(pngOf(signature, 'b'), undefined)
  assert.equal(pngOf('#!/bin/sh\n'), undefined)
})
