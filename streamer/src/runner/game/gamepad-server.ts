// SPDX-License-Identifier: Apache-2.0
// Runs the process that holds the room's gamepads (native/gamepad). It lasts as long as the room, so games keep their
// devices when the encoder process restarts.

import { fileURLToPath } from 'node:url'
import { describeExit, isInDist, SupervisedProcess } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { confined } from '../../system/confined.ts'

const PROGRAM = fileURLToPath(
  new URL(
    `${isInDist(import.meta.url) ? '../../../..' : '../../..'}/native/build/gamepad/nestri-gamepads`,
    import.meta.url,
  ),
)

export interface GamepadServerOptions {
  /** Where the encoder process reaches it. */
  socket: string
  /** Where games find the gamepads. */
  folder: string
  /** How many gamepads are plugged in before anybody plays. */
  atStart: number
  /** Whether they are uinput devices, if the machine allows that. */
  byKernel: boolean
  /** The server's whole environment. */
  env: Readonly<Record<string, string>>
  log: Pick<Logger, 'warn'>
}

export interface GamepadServer extends AsyncDisposable {
  /** Resolves when the first gamepads are plugged in, or the server has failed once. */
  started: Promise<void>
}

/** The server is restarted until it is disposed of. */
export function startGamepadServer(options: GamepadServerOptions): GamepadServer {
  const { socket, folder, atStart, byKernel, env, log } = options
  const started = Promise.withResolvers<void>()
  const server = new SupervisedProcess({
    start: () =>
      confined({
        name: 'the gamepad server',
        command: PROGRAM,
        args: [socket, folder, String(atStart), byKernel ? 'uinput' : 'sockets'],
        env,
        onStdout: () => started.resolve(),
        onStderr: (line) => log.warn(line),
      }),
    onEnd: (status) => {
      log.warn(`the gamepad server ended with ${describeExit(status)}; starting it again`)
      started.resolve()
    },
    graceMs: 200,
  })
  return { started: started.promise, [Symbol.asyncDispose]: async () => await server[Symbol.asyncDispose]() }
}
