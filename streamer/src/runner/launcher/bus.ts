// SPDX-License-Identifier: Apache-2.0
// The room's own D-Bus. Game launchers expect a session bus, and on the host's they would hand over to an instance that
// runs there. It starts no services: portals and keyrings would have no desktop and only delay their callers.

import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram, SupervisedProcess, withDeadline } from '@nestri/runtime'
import { confined } from '../../system/confined.ts'

type Variables = Readonly<Record<string, string>>

const DAEMON = 'dbus-daemon'
const SYSTEM_SOCKET = '/run/dbus/system_bus_socket'
const READY_MS = 10_000

export interface Bus extends AsyncDisposable {
  /** The variables by which a game finds it. */
  env: Variables
}

/**
 * Starts the bus and keeps it running. It also stands in for the system bus if the machine has none, because Steam waits
 * for that at its first start.
 * @param folder the run's private folder
 * @param env of the daemon
 * @throws {Error} if dbus-daemon is missing or does not start
 */
export async function startBus(folder: string, env: Variables): Promise<Bus> {
  if (findProgram(DAEMON, env['PATH'] ?? '') === undefined) {
    throw new Error(`${DAEMON} is not installed (apt-get install --no-remove ${DAEMON})`)
  }
  const socket = join(folder, 'bus')
  const address = `unix:path=${escaped(socket)}`
  const file = join(folder, 'bus.conf')
  writeFileSync(file, configuration(address))
  const ready = Promise.withResolvers<unknown>()
  let lastLine = ''
  const daemon = new SupervisedProcess({
    start: () => {
      rmSync(socket, { force: true })
      return confined({
        name: DAEMON,
        command: DAEMON,
        args: [`--config-file=${file}`, '--nofork', '--nosyslog', '--print-address'],
        env,
        stdin: 'ignore',
        onStdout: ready.resolve,
        onStderr: (line) => {
          lastLine = line
        },
      })
    },
    onEnd: () => ready.reject(new Error(`${DAEMON} ended: ${lastLine}`)),
    graceMs: 200,
  })
  try {
    await withDeadline(ready.promise, READY_MS, `the start of ${DAEMON}`)
  } catch (error) {
    await daemon[Symbol.asyncDispose]()
    throw error
  }
  return {
    env: { DBUS_SESSION_BUS_ADDRESS: address, ...(!existsSync(SYSTEM_SOCKET) && { DBUS_SYSTEM_BUS_ADDRESS: address }) },
    [Symbol.asyncDispose]: async () => await daemon[Symbol.asyncDispose](),
  }
}

/** Percent-encodes all bytes that may not stand in a D-Bus address. The result needs no escaping in XML either. */
function escaped(path: string): string {
  return path.replace(/[^\w/.-]/gu, (character) => Buffer.from(character).toString('hex').replace(/../g, '%$&'))
}

/** Only the user who started the daemon may connect, which is its default. */
function configuration(address: string): string {
  return `<busconfig>
  <type>session</type>
  <listen>${address}</listen>
  <auth>EXTERNAL</auth>
  <policy context="default">
    <allow own="*"/>
    <allow send_destination="*"/>
    <allow receive_sender="*"/>
  </policy>
</busconfig>
`
}
