// SPDX-License-Identifier: Apache-2.0
// One search for installed games: where the sources look, and what they have found.

import { existsSync } from 'node:fs'
import { extname, isAbsolute, join } from 'node:path'
import type { Environment } from '@nestri/protocol'
import { fileProblem, messageOf } from '@nestri/runtime'

export interface Found {
  source: string
  /** Identifies it within its source, over renames and updates. */
  key: string
  title: string
  command: string[]
  workingDirectory?: string | undefined
  cover?: string | undefined
  /** Set if it needs the host's own home: a `store` starts it, or it is a `package` with a sandbox of its own. */
  launcher?: 'store' | 'package' | undefined
  /** What its sandbox has to see. */
  folders?: string[]
}

export interface Places {
  home: string
  env: Environment
  /** Where programs are found. */
  path: string
  library: string
  /** Whether a game could have written a file. Such a list of games is not read. */
  isWritable?: (file: string) => boolean
}

/** One installation of a launcher: its XDG folders, and the command that starts it. */
export interface Installation {
  data: string
  config: string
  cache: string
  command: string[]
}

export class Scan {
  readonly places: Places
  readonly games: Found[] = []
  readonly problems: string[] = []

  constructor(places: Places) {
    this.places = places
  }

  /** The native one and the Flatpak, whether or not they exist. */
  installations(program: string, flatpak: string): [Installation, Installation] {
    const within = (name: string): string => join(this.places.home, '.var/app', flatpak, name)
    return [
      {
        data: this.dataHome,
        config: this.#xdg('CONFIG', '.config'),
        cache: this.#xdg('CACHE', '.cache'),
        command: [program],
      },
      { data: within('data'), config: within('config'), cache: within('cache'), command: ['flatpak', 'run', flatpak] },
    ]
  }

  get dataHome(): string {
    return this.#xdg('DATA', '.local/share')
  }

  /** Runs `read` if the file exists. A failure becomes a sentence that names the file, and ends nothing else. */
  async attempt<T>(file: string, read: () => Promise<T> | T, part = ''): Promise<T | undefined> {
    // A folder of ROMs has no extension, and names no commands or paths.
    const isList = part === '' && extname(file) !== ''
    try {
      if (!existsSync(file)) return undefined
      if (isList && this.places.isWritable?.(file)) throw new Error('a game can write its folder')
      return await read()
    } catch (error) {
      this.problems.push(
        fileProblem(error) ?? `${file}${part && `, ${part},`} is skipped: ${messageOf(error).slice(0, 200)}`,
      )
      return undefined
    }
  }

  #xdg(kind: string, usual: string): string {
    const folder = this.places.env[`XDG_${kind}_HOME`] ?? ''
    return isAbsolute(folder) ? folder : join(this.places.home, usual)
  }
}
