// SPDX-License-Identifier: Apache-2.0
// A home with layers in a temporary folder, which tests change and read with a shell.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { HomeJob, HomeJobResult, SavesLimits } from '@nestri/protocol/library'
import { copyHome, type HomePlaces, runHomeJob } from '../src/index.ts'

export const NEVER: AbortSignal = new AbortController().signal

/** Everything that a copy has to bring back. */
export const ODD_SAVES: string = String.raw`cd home; mkdir -p 'a b/é' empty; echo 1 >save; : >nothing; echo 2 >$'caf\xe9'
  echo 3 >$'a b/new\nline\\%41:'; echo 4 >"a b/é/$(printf 'ü%.0s' {1..120})"; echo 5 >run; chmod +x run; ln -s ../save 'a b/link'
  cd ../layers; mkdir -p kart/files/games/{kart/opaque,kart/plain}; printf /games/kart >kart/folders; cd kart/files/games/kart
  echo 6 >score; mknod deleted c 0 0; setfattr -n user.overlay.opaque -v y opaque`

export class TestHome implements Disposable {
  readonly root: string = mkdtempSync(join(tmpdir(), 'nestri-homes-'))
  places: HomePlaces = {
    home: join(this.root, 'home'),
    layers: join(this.root, 'layers'),
    copies: join(this.root, 'copies'),
  }
  limits: SavesLimits | undefined

  constructor(script = '') {
    this.sh(`mkdir home layers; ${script}`)
  }

  sh(script: string): string {
    return execFileSync('bash', ['-ec', script], { cwd: this.root, encoding: 'latin1' }).trim()
  }

  /** Names, types, contents and markers of the home and its layers. */
  state(): string {
    return this.sh(String.raw`{ find home layers -name .nestri-copies -prune -o -printf '%p %y %l\n' -type f -size -1000 -exec md5sum {} + -perm -u+x -print
      getfattr -RPh -d layers | grep -a -B1 --no-group-separator '="y"' || true; } | LC_ALL=C sort`)
  }

  /** Starts a session, in which the script runs. Returns the id of the copy before it. */
  async play(script = '', game = 'kart'): Promise<string> {
    assert.equal(
      await copyHome(this.places, { game, room: crypto.randomUUID(), savesLimits: this.limits }, NEVER),
      undefined,
    )
    const { copies } = await this.run({ kind: 'read' })
    this.sh(script)
    return copies[0]?.id ?? ''
  }

  async run(job: HomeJob, file: string = join(this.root, 'file')): Promise<HomeJobResult> {
    return await runHomeJob(this.places, { ...(this.limits && { limits: this.limits }), ...job }, file, NEVER)
  }

  async restore(copy = ''): Promise<HomeJobResult> {
    return await this.run({ kind: 'restore', copy })
  }

  [Symbol.dispose](): void {
    this.sh('chmod -R u+rwX .; rm -rf "$PWD"')
  }
}
