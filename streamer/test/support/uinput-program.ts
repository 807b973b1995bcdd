// SPDX-License-Identifier: Apache-2.0
// Compiles and drives uinput-ways.c, which creates gamepads through /dev/uinput or reads them.

import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { waitFor } from '@nestri/runtime'
import { Reader } from './gamepad-reader.ts'

/** Returns the program's path in `folder`. */
export async function compileUinputProgram(folder: string, bits: 32 | 64): Promise<string> {
  const program = join(folder, `uinput${bits}`)
  const source = join(import.meta.dirname, 'uinput-ways.c')
  await promisify(execFile)('/usr/bin/gcc', [...(bits === 32 ? ['-m32'] : []), source, '-o', program])
  return program
}

export class UinputProgram extends Reader {
  /** Runs the commands in order, and returns the result of each: a number, or the name of an errno. */
  async run(...commands: readonly string[]): Promise<string> {
    const from = this.said.length
    this.child.stdin?.write(commands.map((command) => `${command}\n`).join(''))
    const results = (): string[] => this.said.slice(from).match(/(?<=^= ).*(?=\n)/gm) ?? []
    await waitFor(() => results().length === commands.length, { what: commands.join(), deadlineMs: 20_000, everyMs: 5 })
    return results().join(' ')
  }

  /** What it has printed besides results. */
  get lines(): string[] {
    return this.said.split('\n').filter((line) => line !== '' && !line.startsWith('= '))
  }
}
