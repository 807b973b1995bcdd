// SPDX-License-Identifier: Apache-2.0
// One installation, from the download to the game's folder.

import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { listPcPrograms, readPcGame } from '@nestri/collections'
import type { PcGame } from '@nestri/collections'
import { INSTALL_PREFIX } from '@nestri/protocol/library'
import type { InstallView } from '@nestri/protocol/library'
import { fileProblem, messageOf, printable } from '@nestri/runtime'
import type { PcRecord } from '../games/found-records.ts'
import { changeGameFile } from '../games/pc-game-file.ts'
import type { Download } from './downloads.ts'
import { mayUseEmulator } from './emulator-settings.ts'
import type { FolderUse } from './folder-use.ts'
import { describeGame } from './game-description.ts'
import type { InstallerSession } from './installer-session.ts'
import { Preparation } from './preparation.ts'
import type { PreparationOptions, Progress } from './preparation.ts'
import { prepareReplacement } from './replacement.ts'
import { Workspace } from './workspace.ts'

const HELD_BACK =
  "It now has the data of another of your games, so this game's players do not get it. If it is the right download, choose Same game."

export interface InstallationOptions extends Omit<PreparationOptions, 'id' | 'workspace' | 'signal' | 'onProgress'> {
  download: Download
  folders: FolderUse
  /**
   * Follows each change of the game's folder: lists the games anew, and returns the id of this one.
   * @param outdated the host's choices under Edit that the folder decides from now on
   */
  finish: (outdated: (keyof PcRecord)[]) => Promise<string | undefined>
  onChange: () => void
}

export class Installation {
  view: InstallView
  /** Resolves when it has ended and left nothing but its result. */
  readonly done: Promise<void>
  readonly #options: InstallationOptions
  readonly #cancel = new AbortController()
  readonly #answers = new EventTarget()
  #preparation: Preparation | undefined

  constructor(options: InstallationOptions) {
    const { person, download, target } = options
    this.#options = options
    const id = INSTALL_PREFIX + randomBytes(6).toString('hex')
    const [path] = download.files
    this.view = { id, person, title: target.title, path, isPatch: target.isPatch, step: 'unpacking' }
    this.done = this.#run().then(
      (result) => this.#set(result),
      (error: unknown) => this.#set({ step: 'failed', problem: printable(fileProblem(error) ?? messageOf(error)) }),
    )
  }

  /** Set while the host can start or runs the installer. */
  get installer(): InstallerSession | undefined {
    return this.#preparation?.installer
  }

  get hasEnded(): boolean {
    return this.view.step === 'done' || this.view.step === 'failed'
  }

  cancel(): void {
    this.#cancel.abort(new Error('it was cancelled'))
  }

  /** @throws unless it waits in the step `confirming` */
  confirmReplacement(): void {
    if (this.view.step !== 'confirming') throw new Error('this installation does not wait for a confirmation')
    this.#answers.dispatchEvent(new Event('confirm'))
  }

  /** @throws unless it is one of the view's `newPrograms` */
  async chooseProgram(program: string): Promise<void> {
    const { target, finish } = this.#options
    const { newPrograms, ...view } = this.view
    if (!newPrograms?.includes(program)) throw new Error(`this installation has not added the program ${program}`)
    await changeGameFile(target.folder, { program, arguments: undefined, startFolder: undefined, emulator: undefined })
    await finish(['program', 'arguments', 'startFolder'])
    this.#set(view)
  }

  async #run(): Promise<Progress> {
    const { request, download, target, config, finish } = this.#options
    await using workspace = await Workspace.open(target.folder, config.dataFolder)
    const preparation = (this.#preparation = new Preparation({
      ...this.#options,
      id: this.view.id,
      workspace,
      signal: this.#cancel.signal,
      onProgress: (progress) => this.#set(progress),
    }))
    await preparation.take(download)
    const { warnings } = preparation
    if (target.game !== undefined && !target.isPatch) await this.#askToReplace(workspace, target.game, preparation)
    const before = target.isPatch ? await listPcPrograms(target.folder) : []
    await this.#commit(workspace, preparation)
    const game = await finish(request.language === undefined ? [] : ['language'])
    if (request.game !== undefined && game !== undefined && game !== request.game) warnings.push(HELD_BACK)
    const newPrograms = target.isPatch ? await unusedPrograms(target.folder, before) : []
    return {
      step: 'done',
      ...(game !== undefined && { game }),
      ...(warnings.length > 0 && { warnings }),
      ...(newPrograms.length > 0 && { newPrograms }),
    }
  }

  async #askToReplace(workspace: Workspace, game: PcGame, { installed, warnings }: Preparation): Promise<void> {
    const { signal } = this.#cancel
    const options = { freeDisk: this.#options.limits['free-disk'], signal, mayMove: installed === undefined }
    warnings.push(...(await prepareReplacement(workspace, game, options)))
    const confirmed = once(this.#answers, 'confirm', { signal })
    this.#set({ step: 'confirming', warnings })
    await confirmed
  }

  async #commit(workspace: Workspace, { installed, language }: Preparation): Promise<void> {
    const { request, target, config, limits, folders } = this.#options
    const { folder, game, isPatch } = target
    const { signal } = this.#cancel
    using _lock = await folders.lock(folder, signal, () => this.#set({ step: 'waiting' }))
    this.#set({ step: 'storing' })
    const description = {
      title: isPatch ? undefined : target.title,
      language: language?.code ?? request.language,
      launch: game?.launch,
      mayUseEmulator: await mayUseEmulator(game),
      registry: installed?.registry ?? [],
    }
    await workspace.commit({
      freeDisk: limits['free-disk'],
      signal,
      path: config.path,
      isPatch,
      replaces: request.replaces === true,
      foldsCase: installed !== undefined || game?.launch?.kind === 'windows',
      removed: installed?.removed ?? [],
      finish: async (next) => await describeGame(next, description),
    })
  }

  #set(progress: Progress): void {
    const { id, person, title, path, isPatch } = this.view
    this.view = { id, person, title, path, isPatch, ...progress }
    this.#options.onChange()
  }
}

/** The programs that a patch has added, unless the game starts one of them. Never rejects. */
async function unusedPrograms(folder: string, before: readonly string[]): Promise<string[]> {
  const added = (await listPcPrograms(folder).catch(() => [])).filter((program) => !before.includes(program))
  const game = await readPcGame(folder).catch(() => undefined)
  return added.includes(game?.launch?.program ?? '') ? [] : added
}
