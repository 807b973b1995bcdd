// SPDX-License-Identifier: Apache-2.0
// The lines are those of Wine 8 and 10, DXVK 2.6 and glibc.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PREPARING_LINE, STARTING_LINE } from '../windows/job.ts'
import { FailureCause } from './failure-cause.ts'
import { GameOutput } from './game-output.ts'

const MISSING = String.raw`0120:err:module:import_dll Library MSVCP140_9.dll (which is needed by L"C:\\Game\\engine.dll") not found`
const CAUSES = {
  [MISSING]: /needs the shared library MSVCP140_9\.dll/,
  '0120:err:mscoree:CLRRuntimeInfo_GetRuntimeHost Wine Mono is not installed': /needs \.NET/,
  [String.raw`0104:err:module:load_wow64_ntdll failed to load L"\\??\\C:\\windows\\syswow64\\ntdll.dll" error c0000135`]:
    /has 32 bits/,
  'err:   D3D9: EnterFullscreenMode: Failed to change display mode': /display mode/,
  'wine: failed to open "/home/kim/drive_c/Game/missing.exe": c0000135': /does not find the game's program$/,
  'wine: Unhandled page fault on write access to 0000000000000008 at address 0000000140001542': /has crashed/,
  '/home/kim/kart: error while loading shared libraries: libSDL-1.2.so.0: cannot open shared object file':
    /^the game needs the shared library libSDL-1\.2\.so\.0, which is missing$/,
}

function outputOf(...lines: string[]): GameOutput {
  const output = new GameOutput(false, () => assert.fail('there is no helper'))
  for (const line of lines) output.onLine(line)
  return output
}

test('a failure names its cause, however many lines follow it', () => {
  for (const [line, cause] of Object.entries(CAUSES)) {
    const noise = [MISSING.replace('MSVCP140_9', 'engine'), ...Array<string>(50).fill('Unsupported style(s) 0x10')]
    const end = outputOf('it looks like wine32 is missing, you should install it.', line, ...noise).explain(
      { reason: 'ended with exit code 53', inOrder: false },
      false,
    )
    assert.match(end.reason, cause)
    assert.equal(end.cause?.message, end.reason)
  }
})

test('a game that does without a plugin is not blamed for it', () => {
  assert.equal(outputOf(MISSING).explain({ reason: 'quit', inOrder: true }, true).cause, undefined)
  const cause = new FailureCause()
  cause.onLine(MISSING, 0)
  assert.equal(cause.at(60_000), undefined)
})

test("the wait for a window begins after Wine's helper, whose lines are not the game's", async () => {
  const events: string[] = []
  const output = new GameOutput(true, () => events.push('preparing'))
  const started = output.started(new AbortController().signal).then(() => events.push('started'))
  output.onLine(PREPARING_LINE)
  await new Promise(setImmediate)
  events.push('waited')
  output.onLine(STARTING_LINE)
  await started
  assert.deepEqual(events, ['preparing', 'waited', 'started'])
  assert.deepEqual(output.explain({ reason: '', inOrder: false }, false).output, [])
})

test('only a recent error is quoted as the cause of the end', (t) => {
  let nowMs = 0
  t.mock.method(performance, 'now', () => nowMs)
  const output = outputOf()
  output.onError('could not open the settings')
  assert.deepEqual(output.lastWords(), ['could not open the settings'])
  nowMs += 240_000
  assert.deepEqual(output.lastWords(), [])
  output.onError('no joystick')
  for (let line = 0; line < 200; line++) output.onLine('loading')
  assert.deepEqual(output.lastWords(), [])
})
