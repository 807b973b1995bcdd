// SPDX-License-Identifier: Apache-2.0
// Downloads that another system has unpacked and packed again, and zips beyond the limits.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { checkUpload } from '../src/index.ts'
import { TestHome } from './test-home.ts'

const UPLOAD = { kind: 'upload' as const, titles: [] }

/** Zips the download without the UTF-8 flag. It edits `edited`, and adds `added` beside it. */
const repack = (name: string): string => `python3 -c "
import re, tarfile, unicodedata, zipfile
zipfile.ZipInfo._encodeFilenameFlags = lambda self: ((lambda name: ${name})(self.filename), 0)
with tarfile.open('file') as old, zipfile.ZipFile('up', 'w') as new:
  for one in old:
    new.writestr('saves/' + one.name, 'new' if 'edited' in one.name else old.extractfile(one).read())
    if 'edited' in one.name: new.writestr('saves/' + one.name.replace('edited', 'added'), 'new')"; mv up file`

for (const [title, folder, name] of [
  ['in code page 866', 'Новый мир', "name.encode('cp866')"],
  ['in code page 850', 'Verão', "name.encode('cp850')"],
  ['in code page 932, where a character can hold a backslash', 'ソフト表', "name.encode('cp932')"],
  ['with decomposed accents', 'Café', "unicodedata.normalize('NFD', name).encode()"],
  ['with placeholders for letters', 'Łódź', "name.encode('ascii', 'replace').replace(b'?', b'_')"],
  ['without the dot that ends a folder', 'Studio Inc.', "re.sub(r'[. ]+/', '/', name).encode()"],
  ['without the dot that an earlier release left plain', 'Studio Inc.', "name.replace('%2e', '').encode()"],
  ['with the dot that an earlier release left plain', 'Studio Inc.', "name.replace('%2e', '.').encode()"],
] as const)
  test(`an edited download keeps its folders ${title}`, async () => {
    using home = new TestHome(`mkdir -p 'home/a/${folder}'; cd home/a/*; printf old >edited; printf same >same`)
    await home.run({ ...UPLOAD, kind: 'download' })
    home.sh(repack(name))
    await home.run(UPLOAD)
    assert.equal(home.sh(`ls home/a | wc -l; cat 'home/a/${folder}'/{added,edited,same}`), '1\nnewnewsame')
  })

test('an upload names what it would remove, follows a rename, and keeps what `home/*` has missed', async () => {
  using home = new TestHome('mkdir -p home/{kart,.config/mine} out; echo 1 | tee home/{kart/slot1,.config/mine/save}')
  await home.run({ ...UPLOAD, kind: 'download' })
  home.sh('cd out; tar -xf ../file; mv home/kart/slot{1,2}; tar -czf ../file *.json home/*')
  const { preview, notes } = await home.run({ ...UPLOAD, isPreview: true })
  assert.deepEqual(preview?.removed.names, ['~/kart/slot1'])
  assert.deepEqual(preview.kept.names, ['~/.config/mine (missing from the archive)'])
  assert.match(String(notes), /Pack the folder home itself/)
  assert.match(String((await home.run(UPLOAD)).notes), /Removed: ~\/kart\/slot1/)
  assert.equal(home.sh('echo home/{kart,.config/mine}/*'), 'home/kart/slot2 home/.config/mine/save')
})

test('a zip over a limit is refused by its directory, before its damaged first file is read', async () => {
  using home = new TestHome()
  const job = { ...UPLOAD, limits: { bytes: 4_096, fileBytes: 2_048, files: 100 } }
  for (const [files, bytes, message] of [
    [120, 0, /more than 100 files/],
    [5, 1_000, /larger than 4 KiB together/],
    [1, 3_000, /home\/0 is larger than 2 KiB; the host can raise/],
  ] as const) {
    home.sh(`python3 -c "
import zipfile
with zipfile.ZipFile('file', 'w') as new:
  new.writestr('home/first', 'intact')
  for at in range(${files}): new.writestr(f'home/{at}', bytes(${bytes}))"; sed -i s/intact/broken/ file`)
    await assert.rejects(checkUpload(job, `${home.root}/file`), message)
    await assert.rejects(home.run(job), message)
  }
})
