// SPDX-License-Identifier: Apache-2.0
// A library that installs downloads with the real tools in the real sandbox. It runs no sessions.

import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { writeFiles } from '@nestri/collections/pc-files'
import type { InstallRequest, InstallView } from '@nestri/protocol/library'
import { waitFor } from '@nestri/runtime'
import { readConfig } from '../../src/config.ts'
import { Installs } from '../../src/library/install/installs.ts'
import { probeSandbox } from '../../src/sandbox/probe.ts'
import { Collection, plain } from './collection.ts'

const support = await probeSandbox(readConfig())

export class Host extends Collection implements AsyncDisposable {
  installs!: Installs

  static async open(freeDisk?: number): Promise<Host> {
    const host = new Host(plain('bin/wine', 'games/README', 'Downloads/taxes.pdf'))
    await host.start()
    Object.assign(host.catalog.sandboxes?.support ?? {}, support)
    const config = { ...readConfig(), env: {}, homeFolder: host.home, dataFolder: `${host.home}/data` }
    const args = { limits: freeDisk === undefined ? {} : { 'free-disk': freeDisk } }
    const scan = async (): Promise<unknown> => await host.catalog.rescan()
    host.installs = new Installs({ catalog: host.catalog, config, args, scan, onChange: () => undefined })
    return host
  }

  /** Puts a zip or an ISO into Downloads. A text that starts with `->` is a link. */
  zip(name: string, files: Record<string, string | Buffer>, script = ''): string {
    using source = fs.mkdtempDisposableSync(join(this.home, 'source-'))
    for (const [path, content] of Object.entries(files)) {
      fs.mkdirSync(dirname(join(source.path, path)), { recursive: true })
      if (typeof content === 'string' && content.startsWith('->'))
        fs.symlinkSync(content.slice(2), join(source.path, path))
      else writeFiles(source.path, { [path]: content })
    }
    const file = join(this.home, 'Downloads', name)
    const args = [`--format=${name.endsWith('.iso') ? 'iso9660' : 'zip'}`, '-cf', file, ...fs.readdirSync(source.path)]
    execFileSync('bsdtar', args, { cwd: source.path, env: { ...process.env, LC_ALL: 'C.UTF-8' } })
    fs.writeFileSync(file, Buffer.concat([Buffer.from(script), fs.readFileSync(file)]))
    return file
  }

  async install(request: InstallRequest): Promise<InstallView> {
    await this.installs.start(request, 'host')
    return await this.reaches('done', 'failed', 'ready', 'confirming', 'waiting')
  }

  async reaches(...steps: InstallView['step'][]): Promise<InstallView> {
    const view = (): InstallView | undefined => [this.installs.view()].find((one) => one && steps.includes(one.step))
    return await waitFor(view, { what: steps.join(' or '), deadlineMs: 60_000 })
  }

  /** Every entry of the library's folder that is no folder with entries, with its mode. */
  get files(): string[] {
    const args = [`${this.home}/games`, '(', '!', '-type', 'd', '-o', '-empty', ')', '-printf', String.raw`%P %m\n`]
    return execFileSync('find', args, { encoding: 'utf8' })
      .trim()
      .split('\n')
      .filter((line) => !line.startsWith('README'))
      .sort()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.installs[Symbol.asyncDispose]()
    this[Symbol.dispose]()
  }
}
