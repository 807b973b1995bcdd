// SPDX-License-Identifier: Apache-2.0
// Starts one window process.

import { entryOf, NativeProcess, type NativeProcessOptions } from '@nestri/native'
import type { Logger } from '@nestri/runtime'
import * as v from 'valibot'
import { capabilitiesResult, parseOutputLine, WINDOW_CONTRACT_VERSION } from './window/contract.ts'
import type { Capabilities, CommandBody, WindowEvent } from './window/contract.ts'
import type { ViewConfig } from './config.ts'
import { failure } from './failure.ts'

/** The first time, GStreamer looks through all its plugins, and a small computer reads them from an SD card. */
const HELLO_MS = 120_000
/** Drivers are at work in it. */
const ASK_MS = 45_000

type Handlers = Pick<NativeProcessOptions<WindowEvent>, 'onEvent' | 'onEnded'>

export class WindowProcess extends NativeProcess<CommandBody, WindowEvent> {
  constructor({ backend, env }: ViewConfig, log: Logger, handlers: Handlers) {
    const args = [...entryOf('./window/main', import.meta.url), `--backend=${backend}`]
    super({ name: 'window process', parse: parseOutputLine, args, env, log, ...handlers })
  }

  /** @throws {ExpectedError} ERR_BACKEND where it is the stub */
  async hello(): Promise<Capabilities> {
    const found = v.parse(
      capabilitiesResult,
      await this.request({ type: 'hello', version: WINDOW_CONTRACT_VERSION }, HELLO_MS),
    )
    if (found.backend === 'gstreamer') return found
    throw failure({ code: 'ERR_BACKEND', message: `the window cannot play here: ${found.fallbackReason}` })
  }

  /** A command whose result is a text. */
  async ask(command: CommandBody): Promise<string> {
    return v.parse(v.optional(v.string(), ''), await this.request(command, ASK_MS))
  }
}
