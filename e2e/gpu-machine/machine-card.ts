// SPDX-License-Identifier: Apache-2.0
// A test driver on the render node of the virtual GPU machine, controlled from outside.

import {
  buildDrivers,
  type CardName,
  type DriverCall,
  type DriverSettings,
  formatSettings,
  parseCalls,
} from '@nestri/gpu-drivers'
import { PROJECT } from '../../scripts/images/inside.mjs'
import type { GpuMachine } from '../support/gpu-machine.ts'

/** See TestGpu. Its files go with the machine. */
export interface MachineCard {
  env: Readonly<Record<string, string>>
  set: (settings: DriverSettings) => Promise<void>
  calls: <Call extends DriverCall['call']>(call: Call) => Promise<Extract<DriverCall, { call: Call }>[]>
}

const OPEN = `import { openTestGpu } from '${PROJECT}/tools/gpu-drivers/src/index.ts'
const { folder, env } = await openTestGpu([process.env.CARD], {}, { onRenderNode: true })
console.log(JSON.stringify({ folder, env }))`

/** Sets the driver up for programs that get its `env`. */
export async function openMachineCard(machine: GpuMachine, card: CardName): Promise<MachineCard> {
  // The machine has no compiler.
  await buildDrivers()
  const opened = await machine.run('node --liftoff-only --input-type=module --eval "$OPEN"', {
    env: { OPEN, CARD: card },
  })
  const { folder, env } = JSON.parse(opened) as { folder: string; env: Record<string, string> }
  return {
    env,
    set: async (settings) => {
      await machine.run('printf %s "$SETTINGS" >settings.new; mv settings.new settings', {
        cwd: folder,
        env: { SETTINGS: formatSettings(settings) },
      })
    },
    calls: async (call) => parseCalls(await machine.run('cat calls.jsonl', { cwd: folder }), call),
  }
}
