// SPDX-License-Identifier: Apache-2.0
// Runs the Moonlight test client from a shell: each line of standard input calls a method of MoonlightApp.

import { createInterface } from 'node:readline'
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { MOONLIGHT_DEFAULTS, MoonlightApp } from './app.ts'

const HELP = `node --conditions=source e2e/support/moonlight/main.ts [--address 127.0.0.1] [--port 47989] [--identity FOLDER]

Reads one command per line, and prints results and events as JSON lines. FOLDER keeps the pairing for the next run.
E2E_VERBOSE=1 prints the log of the protocol core.

  ["serverInfo"]  ["pair", "1234"]  ["apps"]  ["cover", ID]  ["get", "/applist"]
  ["launch", ID, {"framerate": 30}]  ["resume"]  ["disconnect"]  ["quit"]  ["ended"]
  ["wait", 2000]  ["stats"]  ["screenshot", "frame.png"]  ["requestKeyFrame"]
  ["press", 65]  ["key", 65, true]  ["text", "hello"]
  ["moveMouse", 5, 0]  ["placeMouse", 320, 180]  ["mouseButton", "left", true]  ["wheel", 120]
  ["gamepad", 0, {"buttons": ["a"], "leftX": 32767}]  ["unplugGamepad", 0]

Settings of launch and resume: ${JSON.stringify(MOONLIGHT_DEFAULTS)}
`

function print(value: unknown): void {
  process.stdout.write(`${JSON.stringify(value)}\n`)
}

async function execute(app: MoonlightApp, line: string): Promise<unknown> {
  const command: unknown = JSON.parse(line)
  if (!Array.isArray(command)) throw new Error('a command is a JSON array, such as ["apps"]')
  const [name, ...args] = command as unknown[]
  if (name === 'wait') return await wait(Number(args[0]), null)
  const method: unknown = Reflect.get(app, String(name))
  if (typeof method !== 'function') throw new Error(`unknown command ${String(name)}; see --help`)
  const result: unknown = await Reflect.apply(method, app, args)
  return Buffer.isBuffer(result) ? result.toString('base64') : (result ?? null)
}

const { values } = parseArgs({
  options: {
    address: { type: 'string' },
    port: { type: 'string', default: '47989' },
    identity: { type: 'string' },
    help: { type: 'boolean' },
  },
})
if (values.help === true) {
  process.stdout.write(HELP)
} else {
  await using app = await MoonlightApp.start({ ...values, port: Number(values.port), onEvent: print })
  for await (const line of createInterface({ input: process.stdin })) {
    if (line.trim() === '') continue
    try {
      print({ result: await execute(app, line) })
    } catch (error) {
      print({ error: error instanceof Error ? error.message : String(error) })
      process.exitCode = 1
    }
  }
}
