// SPDX-License-Identifier: Apache-2.0
// Unpacks zips, GOG's `.sh` and Inno Setup files. Their tools parse untrusted files, so they run in a sandbox without
// network that has only the download and an empty folder.

import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Arguments } from '@nestri/cli'
import { onDisk } from '@nestri/homes'
import { NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import { findProgram, pause, printable, spawnChild } from '@nestri/runtime'
import type { LaunchConfig } from '../../config.ts'
import { enterCommand, gameAccount, sandboxCommand } from '../../sandbox/command.ts'
import { find } from '../../sandbox/find.ts'
import { limitsOf, sizeText } from '../../sandbox/limits.ts'
import type { SandboxSupport } from '../../sandbox/probe.ts'
import { MAX_FILES, requireRoom } from './merge-tree.ts'

/** The sandbox has no other programs. */
const SYSTEM_PATH = '/usr/local/bin:/usr/bin:/bin:/run/current-system/sw/bin'
/** A fast disk takes some tens of megabytes meanwhile. */
const RESERVE_POLL_MS = 20
const PROGRESS_MS = 1_000
/** Standard input ends when the launcher dies, and nothing would guard the disk then. */
const UNTIL_INPUT_ENDS = 'exec 3<&0; { read -r _ <&3; kill -KILL -1; } >/dev/null 2>&1 &'
const BOILERPLATE = /^WARNING|Error exit delayed|^Done with|^If you are sure|filing a bug|^Stream error/

interface Tool {
  program: string
  debianPackage: string
  list: string[]
  /** Finds a file's size in a line of the list. */
  size: RegExp
  extract: string[]
}

/** Without a passphrase, bsdtar would ask for one. */
const BSDTAR_FILE = ['--passphrase', 'none', '--file']
const TOOLS = {
  zip: {
    program: 'bsdtar',
    debianPackage: 'libarchive-tools',
    list: ['-tv', '--numeric-owner', ...BSDTAR_FILE],
    size: /^\S+(?: +\d+){3} +(\d+) /,
    extract: ['-x', '--no-same-owner', '--no-same-permissions', ...BSDTAR_FILE],
  },
  inno: {
    program: 'innoextract',
    debianPackage: 'innoextract',
    list: ['--silent', '--list', '--list-sizes', '--exclude-temp', '--'],
    size: /^(\d+) /,
    extract: ['--silent', '--extract', '--gog', '--exclude-temp', '--'],
  },
} satisfies Record<string, Tool>

export interface UnpackOptions {
  format: keyof typeof TOOLS
  /** Real paths: the download, and then its parts. */
  files: readonly string[]
  /** Gets subfolders. */
  workFolder: string
  support: SandboxSupport
  limits: Arguments['limits']
  config: LaunchConfig
  signal: AbortSignal
  onProgress: (percent: number) => void
}

/** The tool is missing, or cannot read the download. */
export class UnpackError extends Error {}

/**
 * Returns the folder with the untrusted result.
 * @throws {UnpackError} or another error with a sentence for the host, or the signal's reason
 */
export async function unpack(options: UnpackOptions): Promise<string> {
  const { format, workFolder, limits, onProgress } = options
  const tool: Tool = TOOLS[format]
  if (findProgram(tool.program, SYSTEM_PATH) === undefined)
    throw new UnpackError(`${tool.program} is not installed; install the package ${tool.debianPackage}`)
  const output = join(workFolder, 'unpacked')
  for (const folder of [output, join(workFolder, 'cache')]) await mkdir(folder, 0o700)
  let [count, totalBytes] = [0, 0]
  await runTool(options, [tool.program, ...tool.list], (line) => {
    count++
    totalBytes += onDisk(Number(tool.size.exec(line)?.[1] ?? 0))
  })
  if (count > MAX_FILES) throw new Error(`it has more than ${MAX_FILES} files`)
  try {
    requireRoom(output, totalBytes, limits['free-disk'])
  } catch (cause) {
    throw new Error(`it needs ${sizeText(totalBytes)}, and ${(cause as Error).message}`, { cause })
  }
  using stack = new DisposableStack()
  const ended = stack.adopt(new AbortController(), (aborter) => aborter.abort())
  const report = async (): Promise<void> => {
    for (; !ended.signal.aborted; await pause(PROGRESS_MS, ended.signal)) {
      const sizes = await find([output, '-printf', String.raw`%s\0`])
      const written = sizes.reduce((sum, bytes) => sum + onDisk(Number(bytes)), 0)
      if (!ended.signal.aborted) onProgress(Math.min(99, Math.floor((100 * written) / Math.max(1, totalBytes))))
    }
  }
  void report().catch(() => undefined)
  await runTool(options, [tool.program, ...tool.extract])
  return output
}

async function runTool(options: UnpackOptions, tool: string[], onStdout?: (line: string) => void): Promise<void> {
  const { files, workFolder, support, config, signal } = options
  const limits = limitsOf(NESTRI_ROOM_DEFAULT_SPEC, options.limits)
  const home = join(workFolder, 'unpacked')
  // The shell stands in for a runner, so it must stay the parent.
  const script = `${UNTIL_INPUT_ENDS}\ncd "$0" && ${enterCommand(limits, 'none')} -- "$@" </dev/null; exit $?`
  const { words } = sandboxCommand(
    support,
    {
      network: 'none',
      limits,
      shares: files.map((path) => ({ path, real: path, access: 'read' })),
      hidden: [config.homeFolder, config.dataFolder, config.runsFolder()],
      saved: { home, cache: join(workFolder, 'cache'), account: gameAccount(config.env), aliases: [] },
      publicAddresses: [],
    },
    ['/bin/sh', '-c', script, home, 'env', `PATH=${SYSTEM_PATH}`, 'LC_ALL=C.UTF-8', ...tool, files[0] ?? ''],
  )
  const [command = '', ...args] = words
  signal.throwIfAborted()
  const env = { PATH: `${config.path}:${SYSTEM_PATH}` }
  const child = spawnChild({ name: 'the unpacker', command, args, env, ...(onStdout && { onStdout }) })
  try {
    // The list is only the download's own claim.
    while (child.status === undefined) {
      requireRoom(home, 0, options.limits['free-disk'])
      await pause(RESERVE_POLL_MS, signal)
      signal.throwIfAborted()
    }
  } finally {
    await child.stop({ graceMs: 0 })
  }
  if (child.status.code === 0) return
  const lines = child.stderrTail().filter((line) => line.trim() !== '' && !BOILERPLATE.test(line))
  const cause = lines
    .slice(-2)
    .map((line) =>
      line.replace(/^.*error reason: /, '').replace(/(: (Success|iostream error|Unknown error -?\d+)|[.!])$/, ''),
    )
  throw new UnpackError(`it cannot be unpacked: ${printable(cause.join('; '))}`)
}
