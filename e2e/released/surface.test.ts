// SPDX-License-Identifier: Apache-2.0
// Commands, options, folders and metrics that people rely on in scripts and dashboards (e2e/released) are still there.

import assert from 'node:assert/strict'
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { ROOT } from '../support/config.ts'
import { commandFolders, serveCertificate, viewAsks } from './record-folders.ts'
import { explained } from './record-surface.ts'
import type { Surface } from './record-surface.ts'

const HERE = join(ROOT, 'e2e', 'released')
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8')
const releases = JSON.parse(read(HERE, 'releases.json')) as { commit: string; folder: string }[]

/** What the release had and we have not. */
const missing = (had: readonly string[], have: readonly string[]): string[] =>
  had.filter((name) => !have.includes(name))

/** Today's options by command line: each help is asked for once. */
const helps = new Map<string, string[]>()

for (const { commit, folder } of releases) {
  const then = JSON.parse(read(HERE, folder, 'surface.json')) as Surface

  test(`${commit}: every npm script is there`, () => {
    const { scripts } = JSON.parse(read(ROOT, 'package.json')) as { scripts: object }
    assert.deepEqual(missing(then.commands, Object.keys(scripts)), [])
  })

  for (const [line, names] of Object.entries(then.help)) {
    test(`${commit}: ${line} has the options that it had`, async () => {
      const now = helps.get(line) ?? (await explained(line))
      helps.set(line, now)
      assert.deepEqual(missing(names, now), [])
    })
  }

  test(`${commit}: every metric is described`, () => {
    const described = read(ROOT, 'docs/metrics.md')
    for (const metrics of Object.values(then.metrics)) {
      assert.deepEqual(
        Object.keys(metrics).filter((name) => !described.includes(name)),
        [],
      )
    }
  })
}

// The first release had no `nestri` command.
for (const { commit, folder } of releases.slice(1)) {
  test(`${commit}: nestri finds its programs and its cache where they were`, async () => {
    assert.deepEqual(await commandFolders(), JSON.parse(read(HERE, folder, 'folders.json')))
  })

  test(`${commit}: nestri view does not ask again about a certificate that the player trusts`, async (t) => {
    const data = mkdtempSync(join(tmpdir(), 'nestri-released-'))
    t.after(() => rmSync(data, { recursive: true }))
    cpSync(join(HERE, folder, 'data'), data, { recursive: true })
    await using relay = await serveCertificate(join(HERE, folder, 'lan'))
    const file = join(data, 'nestri', 'trusted-relays')
    writeFileSync(file, read(file).replace(/127\.0\.0\.1:\d+/, relay.host))
    assert.equal(await viewAsks(relay.host, data), false)
  })
}
