// SPDX-License-Identifier: Apache-2.0
// Searches a game's folder for its program, level by level, and stops as soon as a store's file or an engine's layout
// names one.

import { posix } from 'node:path'
import { readSmall } from '../read/files.ts'
import { folded } from '../read/text.ts'
import type { Entries, GameFolder } from './game-folder.ts'
import { readManifests } from './manifests.ts'
import type { Launch } from './manifests.ts'
import { BATCH_FILE, readProgram } from './program.ts'
import type { ProgramFacts } from './program.ts'

/** Reaches `nestri-windows/drive_c/Program Files/Maker/Game/bin/x64`, and one more. */
const MAX_DEPTH = 8
const MAX_FOLDERS_PER_LEVEL = 24
const MAX_OPENED_FILES = 128
const MAX_LAUNCHES = 8
const MAX_BATCH_FILES = 8
const MAX_BATCH_BYTES = 16 * 1024
const START_BATCH = /^(play|start|run|launch)([-_ ]?(the )?game)?\.\w+$/i
const TOOL_BATCH = /server|dedicated|edit|config|debug|safe|build|compile|convert|updat|patch|test|bench|tool/i
/** Downloads have often lost their mode, so only name and content tell. */
const PROGRAM_EXTENSION = /\.(exe|appimage|sh|x86(_64)?|x64|amd64|arm64|aarch64|elf|bin\.?\w+)$/i
/** Such as `game` and `game-1.2-linux`. Assets have such names too, so these are opened last. */
const BARE_NAME = /^[^.]+$|\d\.\d[^.]*$/
const INSTALLER_NAME = /(^|[\W_])(setup|install(er)?)([\W_\d]|$)/i
const HELPER_NAME =
  /^\.|\.so(\.|$)|^unins|^unwise|uninstall|crash.?(handler|report|pad|sender)|^b(ug|s)sndrpt|redist|prereq|^dx(web)?setup|^(dotnetfx|ndp\d|oalinst|physx|xnafx)|^chrome.sandbox$|webhelper|^notification_helper|^createdump/i
/** Runtimes, redistributables and assets. */
const SKIPPED_FOLDER =
  /^([.$@#].*|__\w+|.*redist.*|.*_Data|directx\w*|dotnet\w*|prereq\w*|_?installers?|support|thirdparty|extras|jre.*|jdk.*|mono(bleedingedge)?|lib(32|64|s)?|node_modules|easyanticheat|battleye|content|assets|textures|sounds?|music|movies|videos|locales?)$/i
const OF_WINDOWS =
  /^nestri-windows\/drive_c\/(windows|programdata|.*\/(common files|internet explorer|windows (nt|media player)|temp))$/i
const LIKELY_FOLDER = /^(bin|win|linux|x64|x86|system|game|app|nestri-windows|drive_c|program files)/i
const PLATFORM_SUFFIX = /([-_. ]?(linux|win(dows)?|x86|x64|amd64|32|64|bit|bin|exe|sh|appimage))+$/i

export interface Program extends ProgramFacts {
  path: string
}

/** A launch whose paths exist, and count from the game's folder. */
export interface FoundLaunch {
  program: Program
  arguments?: string[] | undefined
  startFolder?: string | undefined
}

export class ProgramSearch {
  title: string | undefined
  icon: string | undefined
  /** The batch file that seems to start the game. `find` sets it, unless a store or an engine names the program. */
  batch: Program | undefined
  /** The programs that may be the game, outermost first. */
  readonly candidates: Program[] = []
  /** Installers, and programs that this machine cannot run. */
  readonly rejected: Program[] = []
  readonly #folder: GameFolder
  readonly #batchFiles: string[] = []
  #opened = 0

  constructor(folder: GameFolder) {
    this.#folder = folder
  }

  /** The one launch that the folder suggests. Undefined if there is none, or several. */
  async find(): Promise<FoundLaunch | undefined> {
    for await (const level of this.#levels()) {
      // What lies below another program may be its editor or server.
      const isOutermost = this.candidates.length === 0
      const named = isOutermost ? await this.#readManifests(level) : []
      const programs = await this.#addPrograms(level)
      if (named.length === 1) return named[0]
      const ofEngine = level.flatMap((entries) => programs.filter((one) => isOfEngine(one, entries)))
      const program = isOutermost && named.length === 0 ? bestVariant(ofEngine) : undefined
      if (program !== undefined) return { program }
    }
    const batches = await this.#startingBatches()
    this.batch = startBatch(batches, this.candidates)
    // A batch file comes last, because a game that already starts without it must keep its program.
    const program =
      bestVariant(this.candidates) ?? wrapperScript(this.candidates) ?? appRun(this.candidates) ?? this.batch
    this.candidates.unshift(...batches)
    return program && { program }
  }

  /** Fills `candidates` as far as the budget reaches. */
  async findAll(): Promise<void> {
    for await (const level of this.#levels()) await this.#addPrograms(level)
    this.candidates.unshift(...(await this.#startingBatches()))
  }

  /** Undefined if the file is no program, or cannot be read. */
  async programAt(path: string): Promise<Program | undefined> {
    const facts = await readProgram(await this.#folder.use(path)).catch((error: unknown) => {
      this.#folder.failure ??= error
    })
    return facts ? { ...facts, path } : undefined
  }

  /** The batch files that run one of the Windows programs. Those of a DOS game run none. */
  async #startingBatches(): Promise<Program[]> {
    const names = this.candidates
      .filter(({ kind }) => kind === 'windows')
      .map(({ path }) => folded(posix.parse(path).name))
    const batches: Program[] = []
    for (const path of names.length === 0 ? [] : this.#batchFiles.slice(0, MAX_BATCH_FILES)) {
      const text = folded(String(await readSmall(await this.#folder.use(path), MAX_BATCH_BYTES).catch(() => '')))
      const isStarting = text.split('\n').some((line) => names.includes(commandOf(line)))
      const batch = isStarting ? await this.programAt(path) : undefined
      if (batch !== undefined) batches.push(batch)
    }
    return batches
  }

  async *#levels(): AsyncGenerator<Entries[]> {
    let paths = ['']
    for (let depth = 0; depth <= MAX_DEPTH && paths.length > 0; depth++) {
      const level: Entries[] = []
      for (const path of paths) level.push(await this.#folder.list(path))
      yield level
      const isLikely = (path: string): number => Number(LIKELY_FOLDER.test(posix.basename(path)))
      paths = level
        .flatMap(({ path, folders }) => folders.map((name) => posix.join(path, name)))
        // An archive's wrapping folder may have any name.
        .filter((path, _, all) => (depth === 0 && all.length === 1 && this.candidates.length === 0) || !isSkipped(path))
        .sort((a, b) => isLikely(b) - isLikely(a))
        .slice(0, MAX_FOLDERS_PER_LEVEL)
    }
  }

  async #readManifests(level: readonly Entries[]): Promise<FoundLaunch[]> {
    const named: FoundLaunch[] = []
    for (const { path } of level) {
      const manifests = await readManifests(this.#folder, path)
      for (const { title, icon } of manifests) {
        this.title ||= title
        this.icon ??= icon && (await this.#folder.find(icon, 'files', path))
      }
      named.push(
        ...(await this.#firstUsable(
          manifests.flatMap(({ launches }) => launches),
          path,
        )),
      )
    }
    // Several games share the folder.
    if (named.length > 1) this.title = this.icon = undefined
    return named
  }

  async #firstUsable(launches: readonly Launch[], from: string): Promise<FoundLaunch[]> {
    for (const { program: written = '', startFolder, arguments: words } of launches.slice(0, MAX_LAUNCHES)) {
      const path = await this.#folder.find(written, 'files', from)
      const program = path === undefined ? undefined : await this.programAt(path)
      if (program === undefined || !isPlayable(program)) continue
      return [
        {
          program,
          arguments: words,
          startFolder: startFolder && (await this.#folder.find(startFolder, 'folders', from)),
        },
      ]
    }
    return []
  }

  async #addPrograms(level: readonly Entries[]): Promise<Program[]> {
    const named = (pattern: RegExp): string[] =>
      level.flatMap(({ path, files }) =>
        files.filter((name) => pattern.test(name) && !HELPER_NAME.test(name)).map((name) => posix.join(path, name)),
      )
    this.#batchFiles.push(...named(BATCH_FILE).filter((path) => !INSTALLER_NAME.test(posix.basename(path))))
    const programs: Program[] = []
    // Half of what is left, so that deeper levels get their turn.
    const paths = [...new Set([...named(PROGRAM_EXTENSION), ...named(BARE_NAME)])]
    for (const path of paths.slice(0, Math.ceil((MAX_OPENED_FILES - this.#opened) / 2))) {
      this.#opened++
      const program = await this.programAt(path)
      if (program === undefined) continue
      if (isPlayable(program) && !INSTALLER_NAME.test(posix.basename(path))) programs.push(program)
      else this.rejected.push(program)
    }
    this.candidates.push(...programs)
    return programs
  }
}

/** Whether a file of this name is worth opening. Shared libraries are not. */
export function mayBeProgram(name: string): boolean {
  return (PROGRAM_EXTENSION.test(name) || BARE_NAME.test(name)) && !/\.so(\.|$)/.test(name)
}

/** Whether it is an `.exe` for DOS or Windows 3. */
export function isDosProgram({ kind, bits, isScript }: ProgramFacts): boolean {
  return kind === 'windows' && bits === undefined && !isScript
}

/** The name of the program that a line of a batch file runs, without its folder and `.exe`. */
function commandOf(line: string): string {
  const words = line.replace(/^[\s@]+/, '').match(/"[^"]*"|\S+/g) ?? []
  if (words[0] === 'call') words.shift()
  else if (words[0] === 'start') {
    words.shift()
    // The first quoted word is the window's title.
    if (words.at(0)?.startsWith('"')) words.shift()
    while (words.at(0)?.startsWith('/')) words.splice(0, words.at(0) === '/d' ? 2 : 1)
  }
  return (words[0] ?? '').replaceAll(/"|.*(\\|%~dp0)|\.exe"?$/g, '')
}

function isPlayable(program: Program): boolean {
  return program.installer === undefined && !program.isForeign && !isDosProgram(program)
}

function isSkipped(path: string): boolean {
  return SKIPPED_FOLDER.test(posix.basename(path)) || OF_WINDOWS.test(path)
}

/** Unity has NAME_Data, and Godot NAME.pck. Unreal has a stub beside `Engine`, which starts NAME-Win64-Shipping.exe. */
function isOfEngine({ path }: Program, { path: folder, files, folders }: Entries): boolean {
  const { dir, name } = posix.parse(path)
  const has = (names: readonly string[], wanted: string): boolean => names.some((one) => folded(one) === folded(wanted))
  return (
    dir === folder &&
    (has(folders, `${name}_Data`) ||
      has(files, `${name}.pck`) ||
      (has(folders, 'Engine') && folders.length > 1) ||
      /\/Binaries\/\w+\/[^/]+-Shipping(\.exe)?$/i.test(`/${path}`))
  )
}

/** Of the builds of one program, that for Linux, then a script, then 64 bits. Undefined for different programs. */
function bestVariant(programs: readonly Program[]): Program | undefined {
  const names = new Set(programs.map(({ path }) => folded(posix.basename(path)).replace(PLATFORM_SUFFIX, '')))
  const rankOf = ({ kind, isScript, bits }: Program): number =>
    // Few machines have the libraries for Linux programs of 32 bits.
    kind === 'windows' ? (bits === 64 ? 2 : 1) : isScript ? 4 : bits === 64 ? 3 : 0
  const [best, next] = programs.toSorted((a, b) => rankOf(b) - rankOf(a))
  return best === undefined || names.size > 1 || (next && rankOf(next) === rankOf(best)) ? undefined : best
}

/**
 * A batch file starts the game if its name says so, or if it is the only one above all programs. Others beside a program
 * usually start it in a special mode.
 */
function startBatch(batches: readonly Program[], programs: readonly Program[]): Program | undefined {
  if (programs.some(({ kind }) => kind !== 'windows')) return undefined
  const depthOf = ({ path }: Program): number => path.split('/').length
  const outermost = Math.min(...programs.map(depthOf))
  const named = batches.filter((one) => depthOf(one) <= outermost && START_BATCH.test(posix.basename(one.path)))
  const above = batches.filter((one) => depthOf(one) < outermost && !TOOL_BATCH.test(posix.basename(one.path)))
  return [named, above].find(({ length }) => length === 1)?.[0]
}

/** An unpacked AppImage starts with AppRun, which lies above its other programs or is a link to one. */
function appRun(programs: readonly Program[]): Program | undefined {
  const found = programs.find(({ path }) => posix.basename(path) === 'AppRun')
  const folder = found?.path.slice(0, -'AppRun'.length) ?? ''
  return programs.every(({ path }) => path.startsWith(folder)) ? found : undefined
}

/** The only script of a Linux game usually sets the path of its libraries, and starts a program beside or below it. */
function wrapperScript(programs: readonly Program[]): Program | undefined {
  const [script, ...others] = programs.filter(({ isScript }) => isScript)
  const folder = posix.dirname(script?.path ?? '')
  const isWrapped = ({ kind, path }: Program): boolean =>
    kind !== 'windows' && (folder === '.' || path.startsWith(`${folder}/`))
  return others.length === 0 && programs.every(isWrapped) ? script : undefined
}
