// SPDX-License-Identifier: Apache-2.0
// One run of `nestri view`: opens the window, reads the link, checks the certificate and joins the room or library.

import { access, constants } from 'node:fs/promises'
import { dirname } from 'node:path'
import { CommandError } from '@nestri/native'
import { UNNAMED_ROOM } from '@nestri/protocol'
import { type App, isExpectedError, pause, socketBufferWarning, untilAborted } from '@nestri/runtime'
import type { ViewConfig } from './config.ts'
import { LibraryBrowser } from './library/browse.ts'
import { PortalClient } from './library/client.ts'
import { Overlay } from './overlay.ts'
import { failure } from './failure.ts'
import { SupervisedWindow } from './supervised-window.ts'
import { findLink, type RoomLink } from './room-link.ts'
import type { Shortcut } from './shortcuts.ts'
import { socketsTo } from './signal.ts'
import { isTelevision } from './television.ts'
import { trustRelay } from './trust.ts'
import { ViewerSession, type ViewerSessionOptions } from './viewer-session.ts'

/** Who has started it from a menu sees no terminal, and reads in the window why it ends. */
const FINAL_NOTICE_MS = 6_000

export async function play(
  config: ViewConfig,
  { stack, log, signal }: App,
  print: (line: string) => void,
): Promise<void> {
  if (config.window.record !== '') await access(dirname(config.window.record), constants.W_OK)
  const window = stack.use(new SupervisedWindow(config, log))
  const overlay = new Overlay(
    window,
    { ...config.switches, fullscreen: config.switches.fullscreen ?? isTelevision(config.env) },
    print,
  )
  // In a library, leaving a game leads to the list.
  let isBrowsing = false
  const closed = Promise.race([pressed(window, 'close'), untilAborted(signal)])
  const left = Promise.race([closed, pressed(window, 'leave').then(async () => isBrowsing && (await closed))])
  const failed = new Promise<never>((_resolve, reject) => window.on('failed', reject))
  const runSession = async (): Promise<void> => {
    await window.open()
    const warning = await socketBufferWarning()
    if (warning !== undefined) log.warn(warning)
    const link = config.link ?? config.library ?? (await copiedLink(window, overlay))
    const name = 'room' in link && link.room !== UNNAMED_ROOM ? link.room : undefined
    overlay.show({ notice: [`Joining ${name ?? ('room' in link ? 'the room' : 'the library')}`] })
    const tls = await trustRelay(link.relay, config, async (question) => {
      overlay.show({ notice: question.split('\n') })
      await pressed(window, 'trust')
    })
    // It leaves at once when it fails, and with the program when the player does.
    const join = (target: ViewerSessionOptions['link']): ViewerSession =>
      stack.use(
        new ViewerSession({
          link: target,
          person: config.person,
          sockets: socketsTo(link.relay, tls),
          window,
          overlay,
        }),
      )
    const client = new PortalClient(link.relay, tls, config.dataFolder)
    const target = 'room' in link ? link : link.guest && (await client.send('guest-pass', { secret: link.guest }))
    isBrowsing = !target
    if (!target) return await new LibraryBrowser({ video: config.video, client, window, overlay, join }).run()
    using session = join(target)
    await session.stay()
    print(`${name ?? 'The room'} has ended.`)
  }
  try {
    await Promise.race([runSession(), left, failed])
  } catch (thrown) {
    const error = thrown instanceof CommandError ? failure(thrown) : thrown
    if (isExpectedError(error) && window.output !== '' && !process.stderr.isTTY) {
      overlay.finish(['Nestri cannot go on', error.message, error.hint])
      await Promise.race([pause(FINAL_NOTICE_MS), left])
    }
    throw error
  }
}

async function pressed(window: SupervisedWindow, name: Shortcut | 'close'): Promise<void> {
  await new Promise<void>((resolve) => {
    window.on('event', (event) => {
      if (event.type === 'notification' && event.what === 'shortcut' && event.text === name) resolve()
    })
  })
}

async function copiedLink(window: SupervisedWindow, overlay: Overlay): Promise<RoomLink> {
  overlay.show({ notice: ["Copy a room's link", 'It opens in this window.'] })
  for (;;) {
    const link = findLink((await window.ask({ type: 'clipboard' })) ?? '')
    if (link !== undefined) return link
    await pause(500)
  }
}
