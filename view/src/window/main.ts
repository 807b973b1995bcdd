// SPDX-License-Identifier: Apache-2.0
// The window process of `nestri view`. Only this process loads the addon, so a driver crash does not cost the player's
// seat. It runs the commands of contract.ts. If the addon cannot be loaded, it replies with the reason.

import { parseArgs } from 'node:util'
import { CommandError, serve, writeEvent } from '@nestri/native'
import { messageOf } from '@nestri/runtime'
import { loadWindowAddon, type WindowAddon } from './addon.ts'
import { parseCommandLine, WINDOW_CONTRACT_VERSION as version } from './contract.ts'
import type { Capabilities, Command } from './contract.ts'
import { DECODERS, tryDecoder } from './decoders.ts'
import { Playback } from './playback.ts'

/** Enough for any link. */
const CLIPBOARD_CHARS = 4_000

function load(backend: string): { addon?: WindowAddon; fallbackReason: string } {
  if (backend === 'stub') return { fallbackReason: 'the stub was asked for' }
  if (backend !== 'gstreamer') return { fallbackReason: `there is no back end "${backend}", only gstreamer` }
  try {
    return { addon: loadWindowAddon(), fallbackReason: '' }
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND'
    return { fallbackReason: isMissing ? 'its native code is not built' : messageOf(error) }
  }
}

const { values } = parseArgs({ options: { backend: { type: 'string', default: 'gstreamer' } } })
const { addon, fallbackReason } = load(values.backend)
let playback: Playback | undefined

async function run(command: Command): Promise<unknown> {
  if (command.type === 'hello') {
    return {
      version,
      backend: addon ? 'gstreamer' : 'stub',
      fallbackReason,
      gstreamer: addon?.gstreamer ?? '',
    } satisfies Capabilities
  }
  if (addon === undefined) throw new CommandError('ERR_BACKEND', fallbackReason)
  if (command.type === 'probe') {
    const decoder = DECODERS.find(({ element }) => element === command.element)
    return decoder === undefined ? 'it is not known' : await tryDecoder(addon, decoder)
  }
  if (playback !== undefined) return await runInWindow(addon, playback, command)
  if (command.type !== 'start') throw new CommandError('not-started', 'no window was opened')
  const opening = new Playback(addon, command.window, writeEvent)
  const output = await opening.start()
  playback = opening
  return output
}

async function runInWindow(native: WindowAddon, playing: Playback, command: Command): Promise<unknown> {
  switch (command.type) {
    case 'offer':
      return await playing.answer(command)
    case 'expect':
      return playing.expect(command.frames, command.rttMs)
    case 'surface':
      return native.setSurface(command.surface)
    case 'input':
      return native.setInput(command.rules)
    case 'screenshot':
      return await native.screenshot(command.path)
    case 'clipboard':
      return (await native.clipboard()).slice(0, CLIPBOARD_CHARS)
    default:
      throw new CommandError('already-started', 'the window is open')
  }
}

serve({
  version,
  parse: parseCommandLine,
  run,
  close: async () => await addon?.close(),
  onCrash: ({ message }) => writeEvent({ type: 'error', code: 'ERR_INTERNAL', message }),
})
