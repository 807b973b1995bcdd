// SPDX-License-Identifier: Apache-2.0
// What the page says about a game, from its spec. Pure.

import type { Game } from '@nestri/portal'
import type { NestriGameSpec } from '@nestri/protocol'
import { hasFixedLayout, maxVideoSize, pauseSecondsOf, runsRetroArch, sessionSpec, testProblem } from '@nestri/room'

type Traits = Pick<
  Game,
  | 'system'
  | 'description'
  | 'needsKeyboard'
  | 'hasFixedLayout'
  | 'isEmulated'
  | 'hasEmulatorMenu'
  | 'hasPrefix'
  | 'gamepadPreset'
  | 'seats'
  | 'pauseSeconds'
  | 'maxSize'
  | 'testProblem'
  | 'collects'
>

/** RetroArch's bare menu does not count as emulated, because it has no state to continue from. */
export function gameTraits(spec: NestriGameSpec): Traits {
  const room = sessionSpec(spec)
  const { flavor, runner, input, session } = room
  const hasRom = runner.launchCommand.slice(1).some((word) => /^[^-].*\.(?!(so|cfg)$)\w+$/.test(word))
  return {
    system: spec.system || undefined,
    description: spec.description || undefined,
    needsKeyboard: spec.needsKeyboard,
    hasFixedLayout: hasFixedLayout(spec, room),
    isEmulated: flavor === 'retroarch' && hasRom && spec.home.of === 'person',
    hasEmulatorMenu: runsRetroArch(room),
    ...(flavor === 'windows' && { hasPrefix: true }),
    gamepadPreset: input.gamepadMapping?.[0]?.preset,
    seats: session.seats,
    pauseSeconds: pauseSecondsOf(session),
    maxSize: maxVideoSize(room),
    testProblem: testProblem(spec, room),
    ...(spec.collect && { collects: spec.collect }),
  }
}
