// SPDX-License-Identifier: Apache-2.0
// Debian's Pingus as a studio's build, whose crash handler leaves a dump, and also files that must not be collected.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { machine } from 'node:os'
import { join } from 'node:path'
import type { TestResult } from '@nestri/protocol/library'
import { provideDebianPackage } from '../foreign/debian-package.ts'

export const COLLECT: readonly string[] = ['~/*.dmp', 'logs/*.log']
export const LAST_WORDS = 'FATAL: assertion failed at world.cpp:412'
const ABORTED = 134
/** The build's libraries only fill in for those that the system lacks. The program stands in for a dump of its size. */
const START = `#!/bin/sh
echo "started" >logs/run.log
LD_LIBRARY_PATH=/usr/lib/$(uname -m)-linux-gnu:lib ./pingus --datadir data --renderer sdl --geometry 640x480
[ $? = ${ABORTED} ] || exit 0
echo "${LAST_WORDS}" | tee -a logs/run.log >&2
cp pingus ~/crash.dmp
truncate -s 10G ~/giant.dmp
ln -s /run/nestri/token ~/token.dmp
kill -ABRT $$
`

/** Fills `folder`, whose game starts with `./start.sh`. */
export async function buildPingus(folder: string): Promise<void> {
  const [program, data] = [await provideDebianPackage('pingus', console.log), 'usr/share/games/pingus/data']
  for (const name of ['lib', 'logs']) fs.mkdirSync(join(folder, name), { recursive: true })
  fs.copyFileSync(join(program, 'usr/lib/games/pingus/pingus'), join(folder, 'pingus'))
  fs.cpSync(join(program, data), join(folder, 'data'), { recursive: true, dereference: true })
  const env = { LD_LIBRARY_PATH: join(program, `usr/lib/${machine()}-linux-gnu`) }
  const libraries = execFileSync('/usr/bin/ldd', [join(folder, 'pingus')], { env, encoding: 'utf8' })
  for (const [, name = '', path = ''] of libraries.matchAll(/(\S+) => (\/\S+)/g))
    fs.copyFileSync(path, join(folder, 'lib', name))
  fs.writeFileSync(join(folder, 'logs/of-the-build.log'), 'The game has not written this.')
  fs.writeFileSync(join(folder, 'start.sh'), START, { mode: 0o755 })
}

/** The records that `nestri results` has written, the oldest first. */
export function resultsIn(output: string): TestResult[] {
  return (JSON.parse(fs.readFileSync(join(output, 'sessions.json'), 'utf8')) as TestResult[]).toReversed()
}

/** Checks what `nestri results` has written for the session in which the game of `build` was aborted. */
export function assertCrashFiles({ session, filesNote }: TestResult, output: string, build: string): void {
  const files = join(output, session, 'files')
  assert.deepEqual(fs.readdirSync(files), ['crash.dmp', 'run.log'])
  assert.ok(fs.readFileSync(join(files, 'crash.dmp')).equals(fs.readFileSync(join(build, 'pingus'))))
  assert.equal(fs.statSync(join(files, 'crash.dmp')).mode & 0o111, 0)
  assert.equal(fs.readFileSync(join(files, 'run.log'), 'utf8'), `started\n${LAST_WORDS}\n`)
  assert.match(filesNote ?? '', /at most 32 MiB: giant\.dmp \(10 GiB\)\..* links are not followed: token\.dmp\./)
}
