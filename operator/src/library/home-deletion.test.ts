// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { ERASE_SCRIPT } from './home-deletion.ts'

/** Root would not notice a missing permission. */
const user = process.getuid?.() === 0 ? { uid: 1000, gid: 1000 } : undefined
const own = (path: string) => user && fs.lchownSync(path, user.uid, user.gid)
const erase = (home: string) => spawnSync('sh', ['-c', ERASE_SCRIPT, 'sh', home], { ...user, encoding: 'utf8' })

function site() {
  const folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-erase-'))
  const [home, outside] = [join(folder.path, 'home'), join(folder.path, 'outside')]
  for (const path of [home, outside]) fs.mkdirSync(path, 0o700)
  fs.writeFileSync(join(outside, 'save'), 'kept', { mode: 0o400 })
  for (const path of [folder.path, home, outside, join(outside, 'save')]) own(path)
  return { ...folder, home, outside }
}

test('erases whatever a game has left, and changes nothing that its links lead to', async () => {
  const name = fc.constantFrom('.hidden', '-rf', 'a b\nc', '*', 'Zoë', '..data')
  const entry = fc.record({
    name,
    kind: fc.constantFrom('file', 'folder', 'link'),
    mode: fc.constantFrom(0, 0o500, 0o700),
  })
  await fc.assert(
    fc.property(fc.array(entry, { maxLength: 8 }), (entries) => {
      using folders = site()
      const { home, outside } = folders
      const modes: [string, number][] = []
      let parent = home
      for (const { name: base, kind, mode } of entries) {
        const path = join(parent, base)
        if (fs.existsSync(path)) continue
        if (kind === 'link') fs.symlinkSync(mode === 0 ? outside : join(outside, 'save'), path)
        else if (kind === 'file') fs.writeFileSync(path, 'secret')
        else fs.mkdirSync((parent = path))
        own(path)
        if (kind !== 'link') modes.unshift([path, mode])
      }
      for (const [path, mode] of modes) fs.chmodSync(path, mode)
      assert.equal(erase(home).status, 0)
      assert.deepEqual(fs.readdirSync(home), [])
      assert.equal(fs.statSync(join(outside, 'save')).mode & 0o777, 0o400)
    }),
    { seed: 79, numRuns: 25 },
  )
})

test('fails and names what stays', () => {
  using folders = site()
  fs.writeFileSync(join(folders.home, 'save'), '')
  fs.chmodSync(folders.home, 0o500)
  assert.partialDeepStrictEqual(erase(folders.home), { status: 1, stderr: './save cannot be removed\n' })
  fs.chmodSync(folders.home, 0o700)
})
