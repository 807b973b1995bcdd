// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { missingPrograms, NOT_INSTALLED, SOUND_PROGRAMS, takeSoundServer } from './room-programs.ts'
import type { ProgramProblem } from './room-programs.ts'

function without(...missing: string[]): (program: string) => boolean {
  return (program) => !missing.includes(program)
}

test('the other sound server is taken where only that can be run', () => {
  assert.equal(takeSoundServer('pipewire', without()), 'pipewire')
  assert.equal(takeSoundServer('pipewire', without('wireplumber')), 'pulseaudio')
  assert.equal(takeSoundServer('pulseaudio', without('pulseaudio')), 'pipewire')
  assert.equal(takeSoundServer('pipewire', without('pipewire', 'pulseaudio')), 'pipewire')
  assert.equal(takeSoundServer('pipewire', without('pactl')), 'pipewire', 'both need it')
})

test('all programs that are missing are named at once, with their packages', () => {
  const sound = SOUND_PROGRAMS.pipewire.map(
    (program): ProgramProblem => ({ program, part: 'sound', problem: NOT_INSTALLED }),
  )
  const { message, hint } = missingPrograms([...sound, { program: 'xterm', part: 'game', problem: NOT_INSTALLED }])
  assert.equal(
    message,
    'a program is missing: pipewire, wireplumber, pipewire-pulse, pactl and xterm are not installed',
  )
  assert.match(hint, /apt-get install --no-remove pipewire wireplumber pipewire-pulse pulseaudio-utils xterm,/)
  assert.match(hint, /spec\.audio\.captureMethod/)
  assert.doesNotMatch(hint, /launchCommand/)
})

test('of a game that no package of ours has, the settings are named', () => {
  const { message, hint } = missingPrograms([{ program: 'my-game', part: 'game', problem: NOT_INSTALLED }])
  assert.equal(message, 'a program is missing: my-game is not installed')
  assert.match(hint, /install my-game, or change spec\.runner\.launchCommand \(NESTRI_LAUNCH_CMD\)\.$/)
})
