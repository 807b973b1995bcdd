// SPDX-License-Identifier: Apache-2.0
// `nestri view --doctor`: prints the window's renderer and the test result of each decoder.

import { type Logger, messageOf } from '@nestri/runtime'
import { type Codec, CODECS } from './window/codecs.ts'
import { decodersFor } from './window/decoders.ts'
import type { ViewConfig } from './config.ts'
import { WindowProcess } from './window-process.ts'

/** True = a room with the default codec can be shown. */
export async function examine(config: ViewConfig, log: Logger, print: (line: string) => void): Promise<boolean> {
  await using stack = new AsyncDisposableStack()
  let sound = 'works'
  const start = (): WindowProcess =>
    stack.use(
      new WindowProcess(config, log, {
        onEvent: (event) => {
          if (event.type === 'notification' && event.what === 'sound-error') sound = `none: ${event.text}`
        },
        onEnded: () => undefined,
      }),
    )
  let child = start()
  print((await child.hello()).gstreamer)
  const chosen = new Set<Codec>()
  for (const codec of Object.keys(CODECS) as Codec[]) {
    print(`\n${codec}`)
    for (const { element } of decodersFor(codec, config.window.decoder)) {
      const reason = await child.ask({ type: 'probe', element }).catch(async () => {
        child = start()
        await child.hello()
        return 'it crashes or hangs'
      })
      print(`  ${element.padEnd(15)}${reason === '' ? (chosen.has(codec) ? 'works' : 'chosen') : `refused: ${reason}`}`)
      if (reason === '') chosen.add(codec)
    }
  }
  try {
    const output = await child.ask({ type: 'start', window: config.window })
    print(`\nWindow: ${output}\nSound: ${sound}`)
    return chosen.has('H264')
  } catch (error) {
    print(`\nWindow: ${messageOf(error)}`)
    return false
  }
}
