// SPDX-License-Identifier: Apache-2.0
// One installation, from the download to the game's folder.

import { randomBytes } from 'node:crypto'
import { mkdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import type { Arguments } from '@nestri/cli'
import { INSTALL_PREFIX } from '@nestri/protocol/library'
import type { InstallRequest, InstallView } from '@nestri/protocol/library'
import { fileProblem, messageOf, printable } from '@nestri/runtime'
import type { LaunchConfig } from '../../config.ts'
import { find } from '../../sandbox/find.ts'
import type { SandboxSupport } from '../../sandbox/probe.ts'
import { removeGameFolder } from '../../sandbox/remove-folder.ts'
import type { Download } from './downloads.ts'
import type { FolderUse } from './folder-use.ts'
import { describeGame } from './game-description.ts'
import type { Target } from './game-target.ts'
import { hasChanges, takeInstalled } from './installed-files.ts'
import type { Installed } from './installed-files.ts'
import { InstallerSession } from './installer-session.ts'
import { unpack, UnpackError } from './unpack.ts'
import { takeUnpacked } from './unpacked-files.ts'
import { Workspace } from './workspace.ts'

export interface InstallationOptions {
  request: InstallRequest
  person: string
  download: Download
  target: Target
  support: SandboxSupport
  limits: Arguments['limits']
  config: LaunchConfig
  folders: FolderUse
  /** Why an installer's room cannot start on this machine, or undefined. */
  problemOf: (installer: InstallerSession) => string | undefined
  /** Lists the games anew, and returns the id of the one in this folder. */
  rescan: (folder: string) => Promise<string | undefined>
  onChange: () => void
}

export class Installation {
  view: InstallView
  /** Set while the host can start or runs the installer. */
  installer: InstallerSession | undefined
  /** Resolves when it has ended and left nothing but its result. */
  readonly done: Promise<void>
  readonly #options: InstallationOptions
  readonly #cancel = new AbortController()

  constructor(options: InstallationOptions) {
    const { person, download, target } = options
    this.#options = options
    const id = INSTALL_PREFIX + randomBytes(6).toString('hex')
    const [path] = download.files
    this.view = { id, person, title: target.title, path, isPatch: target.game !== undefined, step: 'unpacking' }
    this.done = this.#run().then(
      (game) => this.#set({ step: 'done', ...(game !== undefined && { game }) }),
      (error: unknown) => this.#set({ step: 'failed', problem: printable(fileProblem(error) ?? messageOf(error)) }),
    )
  }

  get hasEnded(): boolean {
    return this.view.step === 'done' || this.view.step === 'failed'
  }

  cancel(): void {
    this.#cancel.abort(new Error('it was cancelled'))
  }

  async #run(): Promise<string | undefined> {
    const { request, download, target, config, folders, rescan } = this.#options
    const { folder, game } = target
    await using workspace = await Workspace.open(folder, config.dataFolder)
    const canUnpack = download.kind === 'inno' ? request.prefersStream !== true : /archive|gog/.test(download.kind)
    const unpackProblem = canUnpack ? await this.#unpack(workspace) : undefined
    const installed =
      !canUnpack || unpackProblem !== undefined ? await this.#stream(workspace, unpackProblem) : undefined
    using _lock = await folders.lock(folder, this.#cancel.signal, () => this.#set({ step: 'waiting' }))
    this.#set({ step: 'storing' })
    const description = { title: request.title, launch: game?.launch, registry: installed?.registry ?? [] }
    await workspace.commit({
      ...this.#limits,
      path: config.path,
      isPatch: game !== undefined,
      foldsCase: installed !== undefined || game?.launch?.kind === 'windows',
      removed: installed?.removed ?? [],
      finish: async (next) => await describeGame(next, description),
    })
    return await rescan(folder)
  }

  get #limits(): { freeDisk: number | undefined; signal: AbortSignal } {
    return { freeDisk: this.#options.limits['free-disk'], signal: this.#cancel.signal }
  }

  /** Returns why an Inno Setup file has to be run instead. */
  async #unpack({ folder: workFolder, changes }: Workspace): Promise<string | undefined> {
    const { download, target } = this.#options
    const { kind, files } = download
    try {
      const unpacked = await unpack({
        ...this.#options,
        format: kind === 'inno' ? 'inno' : 'zip',
        files,
        workFolder,
        signal: this.#cancel.signal,
        onProgress: (percent) => this.#set({ step: 'unpacking', percent }),
      })
      const count = await takeUnpacked(unpacked, changes, { ...this.#limits, kind, game: target.game })
      if (count === 0) throw new UnpackError('it has no files of a game')
      return undefined
    } catch (error) {
      if (kind !== 'inno' || !(error instanceof UnpackError)) throw error
      await removeGameFolder(join(workFolder, 'unpacked'))
      return error.message
    }
  }

  async #stream({ folder: workFolder, changes }: Workspace, problem: string | undefined): Promise<Installed> {
    const { request, download, target, problemOf } = this.#options
    const name = basename(target.folder)
    const gameFolder = target.game === undefined ? join(workFolder, 'empty', name) : target.folder
    await mkdir(gameFolder, { recursive: true })
    this.#cancel.signal.throwIfAborted()
    const hasInternet = request.hasInternet === true
    let installed: Installed = { files: 0, removed: [], registry: [] }
    const installer = new InstallerSession({
      ...this.view,
      download,
      gameFolder,
      hasInternet,
      signal: this.#cancel.signal,
      onStart: () => this.#set({ step: 'running' }),
      collect: async ({ folder: home, layerFolder }) => {
        this.#set({ step: 'storing' })
        const layer = join(layerFolder, this.view.id, 'files', gameFolder)
        installed = await takeInstalled(changes, { ...this.#limits, home, layer, gameFolder, name })
      },
    })
    const missing = problemOf(installer)
    if (missing !== undefined) {
      installer.end(new Error([problem, `the installer cannot be run: ${missing}`].filter(Boolean).join('; ')))
      await installer.done
    }
    this.installer = installer
    const folders = [...download.files, ...(target.game === undefined ? [] : [gameFolder])]
    this.#set({ step: 'ready', sandbox: { folders, hasInternet }, ...(problem !== undefined && { problem }) })
    await installer.done.finally(() => (this.installer = undefined))
    if (await isEmpty(installed, changes, target)) throw new Error('the installer has installed nothing')
    return installed
  }

  #set(state: Pick<InstallView, 'step' | 'percent' | 'problem' | 'sandbox' | 'game'>): void {
    const { id, person, title, path, isPatch } = this.view
    this.view = { id, person, title, path, isPatch, ...state }
    this.#options.onChange()
  }
}

/** An installer that was cancelled may still leave its log and some keys. */
async function isEmpty(installed: Installed, changes: string, { game }: Target): Promise<boolean> {
  if (game !== undefined) return !hasChanges(installed)
  return (await find([changes, '-type', 'f', '-iname', '*.exe', '-print0', '-quit'])).length === 0
}
