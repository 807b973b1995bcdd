// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NestriError } from '@nestri/protocol'
import { stepText, TEST_ENDS } from '@nestri/protocol/library'
import type { SessionView } from '@nestri/protocol/library'
import { endingNote, endText, forTester, problemText, recordText, timeNote } from './texts.ts'

const SESSION: SessionView = { id: '', game: '', title: '', step: 'ready', sinceUnixMs: 0, isOpen: false, visitors: [] }

test('each end has a message of its own, and no text speaks of a library or of saving', () => {
  const ends = TEST_ENDS.map((end) => endText({ last: { end, isRated: false } }))
  assert.equal(new Set(ends).size, TEST_ENDS.length)
  const texts = [
    ...ends,
    stepText(forTester({ ...SESSION, step: 'volume' })),
    forTester({ ...SESSION, detail: 'The library has used up its share of the cluster.' }).detail,
    endingNote({ reason: 'time', atUnixMs: 0, closedMessage: '' }, 0)?.title,
    problemText(new NestriError('ERR_PORTAL_AWAY')),
  ]
  assert.doesNotMatch(texts.join(), /librar|sav(e|ing)/i)
})

test('an end is not told twice by its message and the refusal', () => {
  const refusal = 'your minutes are used up'
  assert.equal(endText({ last: { end: 'time', isRated: false }, refusal }), '')
  assert.match(endText({ last: { end: 'crashed', isRated: false }, refusal }), /crashed/)
})

test('a session of two minutes is not told that less than five are left', () => {
  const notes = [300, 120, 59].map((seconds) => timeNote({ ...SESSION, endsUnixMs: seconds * 1_000 }, 0))
  assert.deepEqual(notes, ['Less than 5 minutes left.', undefined, 'Less than 1 minute left.'])
})

test('the tester is told which files the host gets', () => {
  assert.match(recordText({ collects: ['*.dmp', 'Player.log'] }), /files of the game: \*\.dmp, Player\.log\.$/)
  assert.doesNotMatch(recordText({ collects: [] }), /files/)
})
