// SPDX-License-Identifier: Apache-2.0
// The gateway's media process. Only this process loads the addon, so a crash ends streams but not the gateway.

import { setTimeout as sleep } from 'node:timers/promises'
import { CommandError, serve, writeEvent } from '@nestri/native'
import { messageOf } from '@nestri/runtime'
import { type GatewayAddon, loadGatewayAddon } from './addon.ts'
import { type Command, MEDIA_CONTRACT_VERSION, parseCommandLine } from './contract.ts'

/** Time for goodbyes and the release of held input to leave. */
const GOODBYE_MS = 150

let addon: GatewayAddon | undefined

function fieldsOf(type: string, text: string, numbers: object): object {
  if (type === 'link') return { report: numbers }
  if (type === 'stats') return { counts: numbers }
  return type === 'answer' ? { sdp: text } : { reason: text }
}

function listen(at: { address: string; port: number }): void {
  addon = loadGatewayAddon()
  try {
    addon.listen(at, (stream, type, text, numbers) =>
      writeEvent({ type: 'stream', stream, event: { type, ...fieldsOf(type, text, numbers) } }),
    )
  } catch (error) {
    throw new CommandError('ERR_PORT_IN_USE', `cannot listen on UDP ${at.address}:${at.port}: ${messageOf(error)}`)
  }
  setInterval(() => writeEvent({ type: 'status' }), 1_000)
}

function run(command: Command): void {
  switch (command.type) {
    case 'hello':
      return listen(command)
    case 'open':
      return addon?.open(command.keys, command.stream)
    case 'connect':
      return addon?.connect(command.offer, command.stream)
    case 'play':
      return addon?.play(command.format, command.stream)
    case 'input':
      return addon?.setInput(command.rights, command.stream)
    case 'parity':
      return addon?.setParity(command.parity, command.stream)
    case 'key-frame':
    case 'close':
    case 'abort':
      return addon?.tell(command.type, command.stream)
    case 'stop':
      return undefined
  }
}

serve({
  version: MEDIA_CONTRACT_VERSION,
  parse: parseCommandLine,
  run,
  close: async () => {
    addon?.closeAll()
    await sleep(GOODBYE_MS)
  },
  onCrash: ({ message }) => writeEvent({ type: 'error', message }),
})
