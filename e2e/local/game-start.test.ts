// SPDX-License-Identifier: Apache-2.0
// How a game starts and ends under `npm start`, and how it keeps its gamepad meanwhile.

import assert from 'node:assert/strict'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import type { Browser, Page } from 'playwright-core'
import { openBrowser, openLauncher, plugInGamepad, pressUntil, PROCESS, X11_CLOCK } from '../support/index.ts'
import type { Launcher } from '../support/index.ts'

const folder = await mkdtemp(join(tmpdir(), 'nestri game-'))
after(async () => await rm(folder, { recursive: true }))

/** A room whose game is a script in `folder`. */
async function start(script: string, onExit = 'restart'): Promise<Launcher> {
  await writeFile(join(folder, 'game'), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  const spec = {
    flavor: 'custom',
    runner: { launchCommand: ['./game'], workingDirectory: folder, onExit },
    display: { framerate: 10 },
    audio: { captureMethod: 'none' },
    gpu: { mode: 'none' },
  }
  return await openLauncher(
    JSON.stringify({ apiVersion: 'nestri.io/v1alpha1', kind: 'NestriRoom', metadata: { name: 'start' }, spec }),
  )
}

async function prints({ program }: Launcher, pattern: RegExp): Promise<void> {
  await waitFor(() => pattern.test(program.lines.join('\n')), { what: String(pattern), deadlineMs: 20_000 }).catch(() =>
    assert.match(program.lines.join('\n'), pattern),
  )
}

async function joinWithGamepad(browser: Browser, { player }: Launcher): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 960, height: 540 } })
  await page.addInitScript(plugInGamepad)
  await page.goto(player)
  return page
}

test('a game that opens its gamepad once keeps it over sleep, reload and a crash of the encoder', async () => {
  await using launcher = await start(`stdbuf -oL evtest /dev/input/event0 > heard &\nexec ${X11_CLOCK} --fps 10`)
  await using browser = await openBrowser()
  const page = await joinWithGamepad(browser, launcher)
  const reaches = async (button: number, name: string): Promise<void> =>
    await pressUntil(page, button, name, async () =>
      (await readFile(join(folder, 'heard'), 'utf8').catch(() => '')).includes(`(${name}), value 1`),
    )
  await reaches(0, 'BTN_SOUTH')

  await page.evaluate(async () => {
    const [gamepad] = navigator.getGamepads()
    Object.assign(gamepad ?? {}, { connected: false })
    dispatchEvent(new Event('gamepaddisconnected'))
    await new Promise((resolve) => setTimeout(resolve, 100))
    Object.assign(gamepad ?? {}, { connected: true, index: 1 })
    dispatchEvent(new Event('gamepadconnected'))
  })
  await reaches(1, 'BTN_EAST')
  await page.reload()
  await reaches(4, 'BTN_TL')
  launcher.kill(PROCESS.encoder)
  await reaches(5, 'BTN_TR')
  assert.doesNotMatch(launcher.program.lines.join('\n'), /no program reads it/)
})

test('page and terminal say that nothing reads a gamepad, and with onExit end the room ends with its game', async () => {
  await using launcher = await start(`${X11_CLOCK} --fps 10 &\nuntil [ -e quit ]; do sleep 0.1; done; kill $!`, 'end')
  await using browser = await openBrowser()
  const page = await joinWithGamepad(browser, launcher)
  await pressUntil(page, 0, 'the note', async () => await page.getByText('does not read your gamepad').isVisible())
  await prints(launcher, /gamepad 1 is pressed, but no program reads it/)

  await writeFile(join(folder, 'quit'), '')
  assert.equal((await launcher.program.child.exited).code, 0, launcher.program.lines.join('\n'))
  await prints(launcher, /game has quit; the room ends$/)
})

test('a game that ends at once with status 0 has its last lines shown, once', async () => {
  await using launcher = await start('echo "loading $$"; echo "no such world"')
  await prints(launcher, /\| loading \d+\n.*\| no such world\n[^]*exit code 0; again in/)
  assert.equal(launcher.program.lines.filter((line) => line.includes('| no such world')).length, 1)
})
