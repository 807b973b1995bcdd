// SPDX-License-Identifier: Apache-2.0
// npm's settings of the user do not decide over what the set-up installs.

import assert from 'node:assert/strict'
import { access, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'node:test'
import { run } from './command.mjs'
import { findNpm, installLocked, provideNodeLibrary } from './npm.mjs'
import { pinnedNode } from './paths.mjs'

/** What people have set for other projects. */
const SETTINGS = [
  { NODE_ENV: 'production' },
  { npm_config_omit: 'dev' },
  { npm_config_production: 'true' },
  { npm_config_bin_links: 'false', npm_config_package_lock: 'false' },
  { npm_config_dry_run: 'true' },
]

async function makeProject(folder) {
  const write = (path, value) => writeFile(join(folder, path), JSON.stringify(value))
  await mkdir(join(folder, 'tool'))
  await writeFile(join(folder, 'tool', 'tool.js'), '#!/usr/bin/env node\n')
  await write('tool/package.json', { name: 'tool', version: '1.0.0', bin: 'tool.js' })
  await write('package.json', { name: 'project', version: '1.0.0', devDependencies: { tool: 'file:tool' } })
  const args = ['install', '--package-lock-only', '--offline', '--no-audit', '--no-fund']
  await run('npm', args, { cwd: folder })
}

test('tools for building are installed whatever the user has told npm', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-npm-'))
  t.after(() => rm(folder, { recursive: true, force: true }))
  await makeProject(folder)
  const npm = await findNpm()
  for (const settings of SETTINGS) {
    const saved = Object.fromEntries(Object.keys(settings).map((name) => [name, process.env[name]]))
    Object.assign(process.env, settings)
    try {
      await installLocked(folder, { npm, node: pinnedNode })
    } finally {
      for (const [name, value] of Object.entries(saved)) {
        if (value === undefined) delete process.env[name]
        else process.env[name] = value
      }
    }
    const tool = join(folder, 'node_modules', '.bin', 'tool')
    await assert.doesNotReject(access(tool), JSON.stringify(settings))
    await rm(join(folder, 'node_modules'), { recursive: true })
  }
})

test('a system without libatomic gets the command that installs it', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-npm-'))
  t.after(() => rm(folder, { recursive: true, force: true }))
  const node = join(folder, 'node')
  const complaint = 'error while loading shared libraries: libatomic.so.1: cannot open shared object file'
  await writeFile(node, `#!/bin/sh\necho '${complaint}' >&2\nexit 127\n`, { mode: 0o755 })
  process.env.NESTRI_SKIP_PACKAGES = '1'
  t.after(() => delete process.env.NESTRI_SKIP_PACKAGES)
  await assert.rejects(provideNodeLibrary(node), { message: /lacks libatomic\.so\.1/, whatToDo: /libatomic1/ })
  await assert.doesNotReject(provideNodeLibrary(pinnedNode))
})
