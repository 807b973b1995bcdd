// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempDisposable, readdir, readFile, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { replaceFile } from './replace-file.ts'

const skip = spawnSync('unshare', ['-rm', 'true']).status !== 0 && 'needs user namespaces'

for (const name of ['replaceFile', 'replaceFileSync']) {
  test(`${name} on a full disk keeps the old file and leaves nothing else`, { skip }, async () => {
    await using folder = await mkdtempDisposable(`${tmpdir()}/nestri-full-`)
    const program = `
      import { ${name} as replace } from '${import.meta.resolve('./replace-file.ts')}'
      await replace('saved', 'old')
      try { await replace('saved', Buffer.alloc(1e6)) } catch ({ code }) { console.log(code) }`
    const script = 'mount -t tmpfs -o size=64k small "$0" && cd "$0" && "$@" && ls -A && cat saved'
    const args = ['-rm', 'sh', '-c', script, folder.path, process.execPath, '--input-type=module', '-e', program]
    const { stdout, stderr } = spawnSync('unshare', args, { encoding: 'utf8' })
    assert.equal(stdout, 'ENOSPC\nsaved\nold', stderr)
  })
}

test('of several writers at once, none fails and one wins whole', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/nestri-replace-`)
  const file = `${folder.path}/saved`
  const texts = [4, 3, 2, 1].map((digit) => String(digit).repeat(digit * 1_000))
  await Promise.all(texts.map(async (text) => await replaceFile(file, text)))
  assert.ok(texts.includes(await readFile(file, 'utf8')))
  assert.deepEqual([await readdir(folder.path), (await stat(file)).mode & 0o777], [['saved'], 0o600])
})
