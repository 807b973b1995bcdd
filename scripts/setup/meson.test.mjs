// SPDX-License-Identifier: Apache-2.0
// A build folder that was configured before a package was there.

import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'node:test'
import { plainEnvironment, run } from './command.mjs'
import { prepareBuild, runtimeOptions, surroundings, workFor } from './meson.mjs'
import { hasProgram } from './system.mjs'

const skip = !['cc', 'meson', 'ninja', 'pkg-config'].every(hasProgram) && 'needs cc, meson, ninja and pkg-config'
const PROJECT = `project('late', 'c')
if dependency('nestri-late', required: false).found()
  executable('clock', 'main.c', build_by_default: false)
endif
`

test('a program whose library came after the first build is built, and not an unknown target for good', {
  skip,
}, async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-meson-'))
  t.after(() => rm(folder, { recursive: true, force: true }))
  const [source, build, libraries] = ['source', 'build', 'libraries'].map((name) => join(folder, name))
  await mkdir(source)
  await mkdir(libraries)
  await writeFile(join(source, 'meson.build'), PROJECT)
  await writeFile(join(source, 'main.c'), 'int main(void) { return 0; }\n')
  const how = { env: plainEnvironment({ PKG_CONFIG_PATH: libraries }) }
  const prepare = (targets, now) => prepareBuild({ source, build, targets, now }, how)

  await prepare([], 'as it was')
  assert.equal(workFor(build, ['clock']), 'unknown')

  await writeFile(join(libraries, 'nestri-late.pc'), 'Name: late\nDescription: late\nVersion: 1\n')
  await prepare(['clock'], 'as it was')
  assert.equal(workFor(build, ['clock']), 'something', 'a target that is not known is reason enough')

  await rm(join(libraries, 'nestri-late.pc'))
  await prepare([], 'another machine')
  assert.equal(workFor(build, ['clock']), 'unknown', 'so is a machine that has changed, whatever is asked for')
})

test('new packages, ccache among them, are found without compiling the old targets again', { skip }, async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-meson-'))
  t.after(() => rm(folder, { recursive: true, force: true }))
  const [source, build] = ['source', 'build'].map((name) => join(folder, name))
  await mkdir(source)
  const project = `project('late', 'c')
executable('addon', 'main.c')
if meson.get_compiler('c').has_header('${folder}/late.h')
  executable('clock', 'main.c')
endif
`
  await writeFile(join(source, 'meson.build'), project)
  await writeFile(join(source, 'main.c'), 'int main(void) { return 0; }\n')
  const { CC: _, ...env } = plainEnvironment()
  const prepare = (targets, stamp, more) =>
    prepareBuild({ source, build, targets, now: JSON.stringify(stamp, null, 2) }, { env: { ...env, ...more } })

  // With CC set, meson does not use ccache, as on a machine that lacks it.
  await prepare([], { release: 'one', missing: ['ccache', 'late-dev'] }, { CC: 'cc' })
  await run('ninja', ['-C', build])
  await writeFile(join(folder, 'late.h'), '')
  await prepare(['clock'], { release: 'one', missing: [] })
  assert.deepEqual([workFor(build, ['addon']), workFor(build, ['clock'])], ['nothing', 'something'])

  await prepare([], { release: 'two', missing: [] })
  assert.equal(workFor(build, ['addon']), 'something', 'another system compiles everything again')
})

test('what a build finds on the machine is told by the packages that it lacks', async () => {
  const { source, release, missing } = JSON.parse(await surroundings('/some/clone'))
  assert.equal(source, '/some/clone')
  assert.match(release, /^\w+$/)
  assert.ok(Array.isArray(missing))
})

test("libstdc++ is linked statically only with a compiler that is not the distribution's", () => {
  const optionsWith = (printed) => runtimeOptions(plainEnvironment({ CXX: `printf %s%.0s ${printed}` }))
  for (const archive of ['/opt/gcc/bin/../lib/libstdc++.a', '/usr/local/lib64/libstdc++.a'])
    assert.match(optionsWith(archive).join(), /-static-libstdc\+\+/)
  for (const archive of [
    '/usr/lib/gcc/x86_64-linux-gnu/12/libstdc++.a',
    '/usr/bin/../lib64/libstdc++.a',
    'libstdc++.a',
  ])
    assert.deepEqual(optionsWith(archive), [])
})
