// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ERRORS } from '@nestri/protocol'
import type { HostView } from '@nestri/protocol/library'
import { type LogRow, logRows } from './log-rows.ts'
import { WORDINGS } from './log-sentences.ts'

const GAME = 'found-2afd2f65b9df'
const TESTER = 'tester-0123456789abcdef'
const PRESENT = { people: [{ handle: 'ada', name: 'Ada L.' }], games: [{ id: GAME, title: 'Quest' }] }

function rows(...parts: Partial<HostView['audit'][number]>[]): LogRow[] {
  const usual = { atUnixMs: 0, actor: 'ada', action: 'play', target: '', address: '192.0.2.1', result: 'ok' }
  return logRows(
    parts.map((part) => ({ ...usual, ...part })),
    PRESENT,
  )
}

test('entries as 0.4.0 wrote them read as sentences with names', () => {
  const mode = (rows: number): string => `widthPixels=1280 heightPixels=${rows} framerate=60 maxKbps=12500`
  for (const [action, target, expected] of [
    ['play', GAME, 'Pressed Play for Quest.'],
    ['session-start', 'found-000000000000', 'Started a game that is no longer listed.'],
    ['switch', 'ada', 'Unlocked the profile of Ada L.'],
    ['download-saves', 'ada', 'Prepared a download of their saves.'],
    ['upload-saves', `ada ${GAME}`, 'Uploaded a save of Quest.'],
    ['assign-home', 'bo to ada', 'Gave the home bo to Ada L.'],
    ['answer', 'Kim: no (guest): yes', 'Let Kim: no (guest) play along.'],
    ['end-session', TESTER, 'Ended the session of a tester.'],
    ['share', `${GAME}: isShared=true groups=adults,family`, 'Shared Quest with adults, family.'],
    ['share', `${GAME}: isShared=true groups=`, 'Shared Quest.'],
    ['share', '3 games: isShared=false groups=', 'Hid 3 games.'],
    ['set-network', `${GAME}: internet`, 'Changed the network of Quest to “Internet only”.'],
    ['edit-game', `game=${GAME} title=E=mc2 II seats=2`, 'Edited Quest (title E=mc2 II; 2 players).'],
    ['edit-person', 'ada: groups= role=host minutesPerDay=90', 'Edited Ada L. (no groups; host; 90 min per day).'],
    ['add-test-link', GAME, 'Made a link for testers of Quest.'],
    [
      'add-test-link',
      `game=${GAME} visitors=1 minutes=30 sessions=2 validMinutes=1440`,
      'Made a link for testers of Quest (1 visitor; 30 min each; 2 sessions at once).',
    ],
    ['close-library', 'in 300 s: Back at 5', 'Closed the library, with 5 min to save and the message “Back at 5”.'],
    [
      'set-video',
      `${mode(720)}, at most ${mode(1_080)}`,
      'Changed the default quality to 720p, 60 fps and 12.5 Mbit/s, and its limit to 1080p, 60 fps and 12.5 Mbit/s.',
    ],
  ] as const)
    assert.equal(rows({ action, target })[0]?.what, expected)
})

test('no refusal reads as a success, or shows a code', () => {
  for (const action of Object.keys(WORDINGS))
    assert.match(rows({ action, result: 'ERR_NO_GAME' })[0]?.what ?? '', /^Could not /)
  for (const result of Object.keys(ERRORS)) assert.match(rows({ result })[0]?.result ?? '', /^Refused[^{]*$/)
  assert.partialDeepStrictEqual(rows({ actor: '', action: 'guest-pass', result: 'ERR_GUEST_LINK' })[0], {
    who: 'A visitor',
    what: 'Could not join a session as a guest.',
    result: 'Refused: “This guest link was withdrawn, or its session has ended.”',
  })
  assert.equal(rows({ result: 'ERR_LIBRARY_STATE', problem: 'it is full' })[0]?.result, 'Refused: “It is full.”')
})

test('whoever has gone keeps their name, and a reused handle does not rename earlier entries', () => {
  const [ended, , earlier] = rows(
    { actor: TESTER, action: 'session-end', target: 'gone', title: 'Racer', minutes: 2.5, result: 'time' },
    { actor: TESTER, action: 'session-start', people: [[TESTER, 'Tester 3']] },
    { people: [['ada', 'Another Ada']] },
  )
  assert.partialDeepStrictEqual(ended, {
    who: 'Tester 3',
    what: 'Stopped playing Racer.',
    result: 'Their time was up. 2.5 min played.',
  })
  assert.equal(earlier?.who, 'Another Ada')
})

test("the end of a tester's session names how it ended, and the build", () => {
  const entry = { action: 'session-end', minutes: 1, result: 'failed', end: 'crashed', build: '42' } as const
  assert.equal(rows(entry)[0]?.result, 'The game crashed. 1 min played. Build 42.')
})
