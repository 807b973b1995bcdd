// SPDX-License-Identifier: Apache-2.0
// From a command line to the end of an evening: window, link, certificate, room.

import { access, constants } from 'node:fs/promises'
import { dirname } from 'node:path'
import { CommandError } from '@nestri/native'
import { type App, isExpectedError, pause, untilAborted } from '@nestri/runtime'
import type { ViewConfig } from './config.ts'
import { Face } from './face.ts'
import { failure } from './failure.ts'
import { KeptWindow } from './kept-window.ts'
import { findLink, type RoomLink } from './room-link.ts'
import type { Shortcut } from './shortcuts.ts'
import { socketsTo } from './signal.ts'
import { isTelevision } from './television.ts'
import { trustRelay } from './trust.ts'
import { Visit } from './visit.ts'

/** Who has started it from a menu sees no terminal, and reads in the window why it ends. */
const LAST_WORDS_MS = 6_000

export async function play(
  config: ViewConfig,
  { stack, log, signal }: App,
  say: (line: string) => void,
): Promise<void> {
  if (config.window.record !== '') await access(dirname(config.window.record), constants.W_OK)
  const window = stack.use(new KeptWindow(config, log))
  const face = new Face(
    window,
    { ...config.switches, fullscreen: config.switches.fullscreen ?? isTelevision(config.env) },
    say,
  )
  const left = Promise.race([pressed(window, 'leave'), untilAborted(signal)])
  const failed = new Promise<never>((_resolve, reject) => window.on('failed', reject))
  const visit = async (): Promise<void> => {
    await window.open()
    const link = config.link ?? (await copiedLink(window, face))
    face.show({ notice: [`Joining ${link.room}`] })
    const tls = await trustRelay(link.relay, config, async (question) => {
      face.show({ notice: question.split('\n') })
      await pressed(window, 'trust')
    })
    // It leaves at once when it fails, and with the program when the player does.
    using visiting = stack.use(
      new Visit({ link, person: config.person, sockets: socketsTo(link.relay, tls), window, face }),
    )
    await visiting.stay()
    say(`${link.room} has ended.`)
  }
  try {
    await Promise.race([visit(), left, failed])
  } catch (thrown) {
    const error = thrown instanceof CommandError ? failure(thrown) : thrown
    if (isExpectedError(error) && window.output !== '' && !process.stderr.isTTY) {
      face.finish(['Nestri cannot go on', error.message, error.hint])
      await Promise.race([pause(LAST_WORDS_MS), left])
    }
    throw error
  }
}

async function pressed(window: KeptWindow, name: Shortcut): Promise<void> {
  await new Promise<void>((resolve) => {
    window.on('event', (event) => {
      if (event.type === 'happened' && event.what === 'shortcut' && event.text === name) resolve()
    })
  })
}

async function copiedLink(window: KeptWindow, face: Face): Promise<RoomLink> {
  face.show({ notice: ["Copy a room's link", 'It opens in this window.'] })
  for (;;) {
    const link = findLink((await window.ask({ type: 'clipboard' })) ?? '')
    if (link !== undefined) return link
    await pause(500)
  }
}
