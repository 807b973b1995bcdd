// SPDX-License-Identifier: Apache-2.0
// The screen on this process's standard output.

import { standardOutput, systemClock } from '@nestri/runtime'
import { Screen } from './screen.ts'

export function openScreen({ colour, isTerminal }: { colour: boolean; isTerminal: boolean }): Screen {
  const clock = (): string => new Date().toTimeString().slice(0, 8)
  return new Screen({ write: standardOutput.write, colour, isTerminal, now: systemClock.monotonicMs, clock })
}
