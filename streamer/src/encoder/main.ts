// SPDX-License-Identifier: Apache-2.0
// The encoder process: the only program that loads the addon, so that a crash of native code ends nothing else. Driven
// over standard input and output by the contract of contract.ts; standard error is for words. It takes no environment
// of its own: `--addon=PATH` names another addon and `--backend=stub` loads none. `--preload` loads a session's plugins
// at once. With a `--try-...` option it only prints the result of that trial (gpu/render-trial.ts), and ends.

import { parseArgs } from 'node:util'
import { serve, writeEvent } from '@nestri/native'
import { messageOf, stopOptimizing } from '@nestri/runtime'
import { ADDON_PATH, loadAddon } from '../addon/addon.ts'
import type { NativeAddon } from '../addon/addon.ts'
import { ENCODER_CONTRACT_VERSION, parseCommandLine } from './contract.ts'
import type { EncoderEvent } from './contract.ts'
import type { BackendEvents, EncoderBackend } from './backend.ts'
import { gpuPlugins, hasVaDriver } from './gpu-plugins.ts'
import { GstreamerBackend } from './gstreamer-backend.ts'
import { runCommand } from './run-command.ts'
import { openStubBackend } from './stub-backend.ts'

/** What every session needs. A process that starts beside the desktop has time to load them before its first command. */
const SESSION_PLUGINS = 'coreelements app webrtc nice dtls srtp sctp rtp rtpmanager pulseaudio opus'.split(' ')

stopOptimizing()
const { values } = parseArgs({
  options: {
    addon: { type: 'string', default: ADDON_PATH },
    backend: { type: 'string', default: 'gstreamer' },
    preload: { type: 'boolean', default: false },
    'try-render-node': { type: 'string' },
    'try-va-driver': { type: 'string' },
  },
})

// Another program for a moment, because no other one loads the addon.
const { 'try-render-node': renderNode, 'try-va-driver': vaNode } = values
if (renderNode !== undefined) endTrial(loadAddon(values.addon).tryRenderNode(renderNode))
if (vaNode !== undefined) endTrial(hasVaDriver(loadAddon(values.addon), vaNode))

function endTrial(result: unknown): never {
  // On a line of its own, because drivers print to standard output too.
  process.stdout.write(`\n${JSON.stringify(result)}\n`)
  process.exit(0)
}

function preload(addon: NativeAddon): void {
  for (const plugin of SESSION_PLUGINS) addon.loadPlugin(plugin)
  // The first such element generates the process's RSA key, which would delay the offer by about 100 ms.
  addon.inspectElement('dtlsdec')
}

function openBackend(events: BackendEvents): EncoderBackend {
  if (values.backend === 'stub') return openStubBackend('')
  try {
    const addon = loadAddon(values.addon)
    if (values.preload) preload(addon)
    return new GstreamerBackend(addon, events)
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
      const { gpu, withoutEncoder } = (command.type === 'start' ? command.session : command).preference
      for (const plugin of withoutEncoder === undefined ? gpuPlugins(gpu) : [])
        loadAddon(values.addon).loadPlugin(plugin)
    }
    return await runCommand(backend, command)
  },
  close: async () => await backend[Symbol.asyncDispose](),
  onCrash: ({ message }) => write({ type: 'error', code: 'ERR_INTERNAL', message, encoder: '' }),
})
