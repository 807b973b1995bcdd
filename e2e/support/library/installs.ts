// SPDX-License-Identifier: Apache-2.0
// How a host installs and shares a game on the page, and makes the downloads for that.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { writeFiles } from '@nestri/collections/pc-files'
import type { Locator, Page } from 'playwright-core'
import { click, control, pressPlay, showsGame, until, urlOf } from './pages.ts'

const GOG_SCRIPT =
  '#!/bin/sh\n# This script was generated using Makeself 2.2.0\nscript="./startmojo.sh" # MojoSetup\nexit\n'
const KEY_PAUSE_MS = 1_500

/** A new game with this title, or a patch for the game with this title, or that game again. */
export type InstallAs = ({ title: string } | { patches: string } | { replaces: string }) & { language?: string }

/** Writes a zip. If its name ends with `.sh`, it is GOG's installer for Linux. */
export function writeDownload(file: string, files: Record<string, string | Buffer>): void {
  using source = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-download-'))
  const isGog = file.endsWith('.sh')
  writeFiles(join(source.path, isGog ? 'data/noarch' : ''), files)
  fs.mkdirSync(dirname(file), { recursive: true })
  execFileSync('bsdtar', ['--format=zip', '-cf', file, ...fs.readdirSync(source.path)], { cwd: source.path })
  if (isGog) fs.writeFileSync(file, Buffer.concat([Buffer.from(GOG_SCRIPT), fs.readFileSync(file)]))
}

export function installation(host: Page): Locator {
  return host.getByRole('region', { name: 'Installation' })
}

/** Opens Host → Games → Install and fills it in. `name` is a part of one download's path. */
export async function chooseDownload(host: Page, name: string, as: InstallAs): Promise<void> {
  await host.goto(urlOf(host, '?host=games'))
  await click(host, 'Install')
  await host.getByLabel('File', { exact: true }).fill(name)
  await host.getByRole('group', { name: 'Found downloads' }).getByRole('button').click()
  if ('title' in as) await host.getByLabel('Title', { exact: true }).fill(as.title)
  else await click(host, 'For: A new game', 'patches' in as ? as.patches : as.replaces)
  if ('replaces' in as) await host.getByRole('switch', { name: /^Install it again/ }).click()
  if (as.language !== undefined) await click(host, 'Language: Default', as.language)
}

/** Chooses a download, and starts its installation. */
export async function beginInstall(host: Page, name: string, as: InstallAs): Promise<void> {
  await chooseDownload(host, name, as)
  await control(host.getByRole('dialog'), 'Install').click()
  await host.getByRole('dialog').waitFor({ state: 'detached' })
}

/** Starts the installer, and presses Enter in its stream until it has ended. */
export async function runInstaller(host: Page, deadlineMs = 180_000): Promise<void> {
  await installation(host).getByText('shared with all its players').waitFor()
  await click(host, 'Start the installer')
  await answerInstaller(host, deadlineMs)
}

/** Presses Enter in the installer's stream until it has ended. */
export async function answerInstaller(host: Page, deadlineMs = 180_000): Promise<void> {
  const isBack = (): boolean => host.url().includes('host=games')
  await until('the stream', () => !isBack())
  await showsGame(host).catch(async (error: unknown) => {
    if (!isBack()) throw error
  })
  await until(
    'the end of the installer',
    async () => {
      if (isBack()) return true
      await host.keyboard.press('Enter', { delay: 100 })
      await host.waitForTimeout(KEY_PAUSE_MS)
      return false
    },
    deadlineMs,
  )
}

/** Waits for the end of the installation, and fails with the page's reason unless it has succeeded. */
export async function installed(host: Page): Promise<void> {
  await installation(host)
    .getByRole('heading', { name: /^(Installed|Updated|Not installed)/ })
    .waitFor({ timeout: 180_000 })
  assert.match(await installation(host).innerText(), /^(Installed|Updated)/)
}

/** Waits for a new game, and shares it with everybody. */
export async function shareInstalled(host: Page): Promise<void> {
  await installed(host)
  await click(host, 'Share it')
  await control(host.getByRole('dialog'), 'Share').click()
  await host.getByRole('dialog').waitFor({ state: 'detached' })
}

/** Runs a Windows installer whose pages all take Enter. A new game is then shared with everybody. */
export async function installInStream(host: Page, name: string, as: InstallAs): Promise<void> {
  await beginInstall(host, name, as)
  await runInstaller(host)
  await ('title' in as ? shareInstalled(host) : installed(host))
}

/** Plays a game from the library's first screen. */
export async function playInstalled(page: Page, title: string): Promise<void> {
  await page.goto(urlOf(page))
  await pressPlay(page, new RegExp(title))
  await showsGame(page)
}
