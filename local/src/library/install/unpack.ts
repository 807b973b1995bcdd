// SPDX-License-Identifier: Apache-2.0
// Unpacks archives, disc images, GOG's `.sh` and Inno Setup files, with the first tool that can read them.

import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { onDisk } from '@nestri/homes'
import type { Language } from '@nestri/protocol/library'
import { pause } from '@nestri/runtime'
import { find } from '../../sandbox/find.ts'
import { sizeText } from '../../sandbox/limits.ts'
import { removeGameFolder } from '../../sandbox/remove-folder.ts'
import type { ArchiveKind } from './download-kind.ts'
import { MAX_FILES, requireRoom } from './merge-tree.ts'
import { findTool, makeToolFolder, runTool, UnpackError } from './run-tool.ts'
import type { ToolOptions } from './run-tool.ts'
import { guessLanguage, legacyName } from './zip-names.ts'

const DISC_OVERHEAD_BYTES = 2 * 2 ** 20
const PROGRESS_MS = 1_000
const HAS_PASSWORD = /passphrase|password|encrypted/i

interface Tool {
  /** Its names on different systems. */
  programs: string[]
  debianPackage: string
  list: string[]
  /** Finds a file's size in a line of the list. */
  size: RegExp
  extract: string[]
  /** The options by which it reads a zip's names in this code page. */
  inCodePage?: (codePage: number) => string[]
}

/** An installed tool, with its folder from `makeToolFolder`. */
type ReadyTool = Tool & { program: string; folder: string }

/** Without a passphrase, bsdtar and 7-Zip would ask for one. */
const BSDTAR_FILE = ['--passphrase', 'none', '--file']
const BSDTAR: Tool = {
  programs: ['bsdtar'],
  debianPackage: 'libarchive-tools',
  list: ['-tv', '--numeric-owner', ...BSDTAR_FILE],
  size: /^\S+(?: +\d+){3} +(\d+) /,
  extract: ['-x', '--no-same-owner', '--no-same-permissions', ...BSDTAR_FILE],
  inCodePage: (codePage) => ['--options', `zip:hdrcharset=CP${codePage}`],
}
const SEVEN_ZIP: Tool = {
  programs: ['7z', '7zz'],
  debianPackage: '7zip',
  list: ['l', '-ba', '-slt', '-pnone', '--'],
  size: /^Size = (\d+)/,
  extract: ['x', '-y', '-bso0', '-bsp0', '-pnone', '--'],
  inCodePage: (codePage) => [`-mcp=${codePage}`],
}
const INNOEXTRACT: Tool = {
  programs: ['innoextract'],
  debianPackage: 'innoextract',
  list: ['--silent', '--list', '--list-sizes', '--exclude-temp', '--'],
  size: /^(\d+) /,
  extract: ['--silent', '--extract', '--gog', '--exclude-temp', '--'],
}
const TOOLS: Record<UnpackOptions['kind'], readonly Tool[]> = {
  zip: [BSDTAR, SEVEN_ZIP],
  gog: [BSDTAR],
  '7z': [BSDTAR, SEVEN_ZIP],
  rar: [BSDTAR, SEVEN_ZIP],
  cab: [BSDTAR, SEVEN_ZIP],
  tar: [BSDTAR],
  // bsdtar reads no UDF, and succeeds with the few files that such a disc has for older systems.
  disc: [SEVEN_ZIP, BSDTAR],
  inno: [INNOEXTRACT],
}

export interface UnpackOptions extends ToolOptions {
  kind: ArchiveKind | 'gog' | 'inno'
  /** Decides the code page of a zip's names that are not UTF-8. */
  language: Language | undefined
  /** Further options for the tool. */
  toolOptions?: readonly string[]
  onProgress: (percent: number) => void
}

export interface Unpacked {
  /** Nothing in it is trusted. */
  folder: string
  /** Set if the names are not UTF-8, and there was no `language`. */
  guessedLanguage: Language | undefined
}

/** @throws {UnpackError} or another error with a sentence for the host, or the signal's reason */
export async function unpack(options: UnpackOptions): Promise<Unpacked> {
  const [failures, missing]: [string[], string[]] = [[], []]
  // bsdtar writes names that are not UTF-8 in a form that tells their bytes, which 7-Zip then needs too.
  const legacyNames: Buffer[] = []
  for (const tool of TOOLS[options.kind]) {
    const program = findTool(tool.programs)
    if (program === undefined) {
      missing.push(tool.debianPackage)
      continue
    }
    const folder = await makeToolFolder(options)
    try {
      return await unpackWith({ ...tool, program, folder }, legacyNames, options)
    } catch (error) {
      if (!(error instanceof UnpackError)) throw error
      failures.push(error.message)
      await removeGameFolder(folder)
    }
  }
  throw new UnpackError(`it cannot be unpacked: ${explain(options.kind, failures, missing)}`)
}

function explain(kind: UnpackOptions['kind'], failures: readonly string[], missing: readonly string[]): string {
  if (failures.some((text) => HAS_PASSWORD.test(text)))
    return 'it has a password; unpack it into the folder pc yourself'
  const [cause] = failures
  if (cause === undefined) return `install the package ${missing[0]}`
  // Debian's 7-Zip lacks the decoder for RAR, which is not free.
  const packages = kind === 'rar' ? [...missing, '7zip-rar'] : missing
  return packages.length === 0
    ? cause
    : `${cause}. If the download is complete, install the package ${packages.join(' and ')}`
}

async function unpackWith(tool: ReadyTool, legacyNames: Buffer[], options: UnpackOptions): Promise<Unpacked> {
  const { language, toolOptions = [] } = options
  const output = join(tool.folder, 'output')
  const totalBytes = await listWith(tool, legacyNames, options)
  const ofNames = legacyNames.length === 0 ? undefined : (language ?? guessLanguage(legacyNames))
  const [verb = '', ...rest] = tool.extract
  const inCodePage = (ofNames && tool.inCodePage?.(ofNames.codePage)) ?? []
  using _progress = reportProgress(output, totalBytes, options.onProgress)
  const command = [tool.program, verb, ...toolOptions, ...inCodePage, ...rest]
  const failure = await runTool(options, tool.folder, command).catch((error: unknown) => {
    if (ofNames && error instanceof UnpackError && /converted|pathname/i.test(error.message)) return error
    throw error
  })
  if (ofNames && (failure || (await find([output, '-print0'])).some((path) => path.includes('\uFFFD'))))
    throw new Error(`its file names cannot be read as ${ofNames.name}; choose the game's Language`)
  return { folder: output, guessedLanguage: language === undefined ? ofNames : undefined }
}

/** Checks that the download's files fit, and returns their size. It adds to `legacyNames`. */
async function listWith(tool: ReadyTool, legacyNames: Buffer[], options: UnpackOptions): Promise<number> {
  const { kind, toolOptions = [] } = options
  let [count, totalBytes] = [0, 0]
  await runTool(options, tool.folder, [tool.program, ...toolOptions, ...tool.list], (line) => {
    const size = tool.size.exec(line)?.[1]
    if (size === undefined) return
    count++
    totalBytes += onDisk(Number(size))
    if (kind === 'zip' && count <= MAX_FILES) legacyNames.push(...legacyName(line))
  })
  if (count > MAX_FILES) throw new Error(`it has more than ${MAX_FILES} files`)
  if (kind === 'disc' && tool.program === 'bsdtar') await requireWholeDisc(options.files[0] ?? '', totalBytes)
  try {
    requireRoom(tool.folder, totalBytes, options.limits['free-disk'])
  } catch (cause) {
    throw new Error(`it needs ${sizeText(totalBytes)}, and ${(cause as Error).message}`, { cause })
  }
  return totalBytes
}

async function requireWholeDisc(file: string, listedBytes: number): Promise<void> {
  if ((await stat(file)).size > 2 * listedBytes + DISC_OVERHEAD_BYTES)
    throw new UnpackError('most of the disc is not in the format ISO 9660')
}

function reportProgress(output: string, totalBytes: number, onProgress: UnpackOptions['onProgress']): Disposable {
  const ended = new AbortController()
  const report = async (): Promise<void> => {
    for (; !ended.signal.aborted; await pause(PROGRESS_MS, ended.signal)) {
      const sizes = await find([output, '-printf', String.raw`%s\0`])
      const written = sizes.reduce((sum, bytes) => sum + onDisk(Number(bytes)), 0)
      if (!ended.signal.aborted) onProgress(Math.min(99, Math.floor((100 * written) / Math.max(1, totalBytes))))
    }
  }
  void report().catch(() => undefined)
  return { [Symbol.dispose]: () => ended.abort() }
}
