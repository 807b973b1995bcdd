// SPDX-License-Identifier: Apache-2.0
// The encoder process: the only program that loads the addon, so that a crash of native code ends nothing else. Driven
// over standard input and output by the contract of contract.ts; standard error is for words. It takes no environment
// of its own: `--addon=PATH` names another addon and `--backend=stub` loads none. With a `--try-...` option it only
// prints the result of that trial (gpu/render-trial.ts), and ends.

import { parseArgs } from 'node:util'
import { serve, writeEvent } from '@nestri/native'
import { messageOf } from '@nestri/runtime'
import { ADDON_PATH, loadAddon } from '../addon/addon.ts'
import { ENCODER_CONTRACT_VERSION, parseCommandLine } from './contract.ts'
import type { EncoderEvent } from './contract.ts'
import type { BackendEvents, EncoderBackend } from './backend.ts'
import { gpuPlugins, hasVaDriver } from './gpu-plugins.ts'
import { GstreamerBackend } from './gstreamer-backend.ts'
import { runCommand } from './run-command.ts'
import { openStubBackend } from './stub-backend.ts'

const { values } = parseArgs({
  options: {
    addon: { type: 'string', default: ADDON_PATH },
    backend: { type: 'string', default: 'gstreamer' },
    'try-render-node': { type: 'string' },
    'try-display': { type: 'string' },
    'try-va-driver': { type: 'string' },
  },
})

// Another program for a moment, because no other one loads the addon.
const { 'try-render-node': renderNode, 'try-display': display, 'try-va-driver': vaNode } = values
if (renderNode !== undefined) endTrial(loadAddon(values.addon).tryRenderNode(renderNode))
if (display !== undefined) endTrial(loadAddon(values.addon).tryDisplay(display))
if (vaNode !== undefined) endTrial(hasVaDriver(loadAddon(values.addon), vaNode))

function endTrial(result: unknown): never {
  // On a line of its own, because drivers print to standard output too.
  process.stdout.write(`\n${JSON.stringify(result)}\n`)
  process.exit(0)
}

function openBackend(events: BackendEvents): EncoderBackend {
  if (values.backend === 'stub') return openStubBackend('')
  try {
    return new GstreamerBackend(loadAddon(values.addon), events)
  } catch (error) {
    return openStubBackend(messageOf(error))
  }
}

const write: (event: EncoderEvent) => void = writeEvent

const backend = openBackend({
  emit: write,
  onFatal: (failure) => {
    write({ type: 'error', ...failure })
    end(1, failure.message)
  },
})

const end = serve({
  version: ENCODER_CONTRACT_VERSION,
  parse: parseCommandLine,
  run: async (command) => {
    if (backend instanceof GstreamerBackend && (command.type === 'start' || 'preference' in command)) {
      const { gpu } = (command.type === 'start' ? command.session : command).preference
      for (const plugin of gpuPlugins(gpu)) loadAddon(values.addon).loadPlugin(plugin)
    }
    return await runCommand(backend, command)
  },
  close: async () => await backend[Symbol.asyncDispose](),
  onCrash: ({ message }) => write({ type: 'error', code: 'ERR_INTERNAL', message, encoder: '' }),
})
