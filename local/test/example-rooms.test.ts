// SPDX-License-Identifier: Apache-2.0
// Every room that the README and examples/ show is started as a reader would, with the real game, relay and runner.

import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { GAME_LAUNCHERS } from '@nestri/protocol'
import { findProgram, waitFor } from '@nestri/runtime'
import { line, startLauncher } from './support/launcher.ts'

const ROOT = new URL('../../', import.meta.url).pathname
const IS_ROOM = /^kind: NestriRoom$/m
const folder = mkdtempSync(join(tmpdir(), 'nestri-examples-'))
after(() => rmSync(folder, { recursive: true }))

interface Example {
  name: string
  text: string
}

function examples(): Example[] {
  const files = readdirSync(join(ROOT, 'examples'))
    .filter((name) => name.endsWith('.yaml'))
    .map((name) => ({
      name: `examples/${name}`,
      text: readFileSync(join(ROOT, 'examples', name), 'utf8'),
    }))
  const blocks = [...readFileSync(join(ROOT, 'README.md'), 'utf8').matchAll(/^```yaml\n([^]*?)^```$/gm)]
  return [...files, ...blocks.map(([, text = ''], i) => ({ name: `room ${i + 1} of the README`, text }))].filter(
    ({ text }) => IS_ROOM.test(text),
  )
}

/** Packages of games that are called otherwise. */
const PACKAGES: Readonly<Record<string, string>> = {
  etr: 'extremetuxracer',
  retroarch: 'retroarch libretro-.*',
  steam: 'steam-installer',
}
const PATH = `${process.env['PATH'] ?? '/usr/bin:/bin'}:/usr/games`

test('the README and examples/ show rooms', () => {
  const names = examples().map(({ name }) => name)
  assert.ok(names.includes('room 1 of the README') && names.includes('examples/room.yaml'), names.join())
})

for (const { name, text } of examples()) {
  test(`${name} starts by npm start, or names the one package that it needs`, async (t) => {
    const [, program] = /launchCommand: \[([\w-]+)/.exec(text) ?? /flavor: (steam|lutris|retroarch)$/m.exec(text) ?? []
    if (GAME_LAUNCHERS.includes(program ?? '') && findProgram(program ?? '', PATH) !== undefined) {
      t.skip(`${program} is installed here, and would contact its servers`)
      return
    }
    const file = join(folder, `${name.replaceAll(/\W/g, '-')}.yaml`)
    writeFileSync(file, text)
    await using launcher = startLauncher(folder, [file])
    if (program !== undefined && findProgram(program, PATH) === undefined) {
      await launcher.child.exited
      await waitFor(() => launcher.err.length === 2, { what: 'the message', deadlineMs: 2_000 })
      assert.equal(launcher.err[0], `a program is missing: ${program} is not installed (ERR_PROGRAM_MISSING)`)
      assert.match(launcher.err[1] ?? '', new RegExp(`apt-get install --no-remove ${PACKAGES[program] ?? program}\\.$`))
      return
    }
    await line(launcher, /^ {2}Play /, 90_000)
    if (!text.includes('capture: test')) await line(launcher, /game ready$/)
  })
}
