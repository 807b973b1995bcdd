// SPDX-License-Identifier: Apache-2.0
// Downloads and uploads, repacked with real programs.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { volumePlaces } from '../src/index.ts'
import { ODD_SAVES, TestHome } from './test-home.ts'

const UPLOAD = { kind: 'upload' as const, titles: [['kart', 'Kart']] as [string, string][] }
const ZIP = 'python3 -m zipfile -c'

/** A home whose download is `file`, and is unpacked in `My saves`. */
async function downloaded(script: string): Promise<TestHome> {
  const home = new TestHome(script)
  await home.run({ ...UPLOAD, kind: 'download' })
  home.sh('mkdir "My saves"; tar -xzf file -C "My saves"')
  return home
}

test('a download comes back whole, also repacked', async () => {
  using source = await downloaded(ODD_SAVES)
  for (const repack of [
    'cp file up',
    'zcat <file >up',
    'tar -czf up ./My*',
    `mkdir __MACOSX; touch __MACOSX/._a "My saves/.DS_Store"; ${ZIP} up My* __MACOSX`,
  ]) {
    using target = new TestHome('echo mine >home/other')
    const before = target.state()
    source.sh(repack)
    const { undo } = await target.run(UPLOAD, `${source.root}/up`)
    assert.equal(target.state(), source.state(), repack)
    await target.restore(undo)
    assert.equal(target.state(), before)
  }
})

test("paths with a slash at the end of a header's name or prefix survive a download and a repacked upload", async () => {
  using source = await downloaded(String.raw`cd home; for bytes in {90..104} {150..158} 240; do
      folder=$(printf "%0$bytes"d 0); mkdir $folder; head -c 1024 /dev/zero >$folder/a; echo 1 >$folder/$folder
    done`)
  for (const repack of ['cp file up', ...['gnu', 'posix'].map((format) => `tar -czf up -H ${format} -C My* .`)]) {
    using target = new TestHome()
    source.sh(repack)
    await target.run(UPLOAD, `${source.root}/up`)
    assert.equal(target.state(), source.state(), repack)
  }
})

test('a layer goes to the game of the same title, and a library without that game says so', async () => {
  using source = await downloaded(`ln -s / home/root; ${ODD_SAVES}`)
  using target = new TestHome()
  assert.deepEqual(
    (await target.run({ kind: 'upload', titles: [['found-1', 'KART']] }, `${source.root}/file`)).notes,
    [],
  )
  assert.equal(target.sh('cat layers/found-1/files/games/kart/score'), '6')
  target.places = volumePlaces(target.places.home)
  assert.match(
    String((await target.run({ kind: 'upload', titles: [] }, `${source.root}/file`)).notes),
    /Kart saved beside its own files is not used/,
  )
})

test('a battery save that was replaced in the archive loses its automatic state', async () => {
  using home = await downloaded('echo 1 | tee home/{a,b}.{srm,state.auto}')
  home.sh('echo 2 >"My saves/home/a.srm"; touch "My saves/home/.nestri-lock,a,b,c,d"; tar -czf file My*')
  await home.run(UPLOAD)
  assert.equal(home.sh('echo $(ls -A home; cat home/a.srm)'), 'a.srm b.srm b.state.auto 2')
})

test("another system's ROM of the same name keeps its automatic state", async () => {
  using home = await downloaded(
    'mkdir -p home/retroarch/{saves,states}/{gb,gbc}; echo 1 | tee home/retroarch/{saves/{gb,gbc}/a.srm,states/{gb,gbc}/a.state.auto}',
  )
  home.sh('echo 2 >"My saves/home/retroarch/saves/gb/a.srm"; tar -czf file My*')
  await home.run(UPLOAD)
  assert.equal(home.sh('echo home/retroarch/states/*/*'), 'home/retroarch/states/gbc/a.state.auto')
})

test('a wrong archive is refused with its cause, and changes nothing', async () => {
  using home = await downloaded('echo precious >home/save')
  await home.play()
  const state = (): string => home.state() + home.sh('md5sum copies/*')
  const before = state()
  const tar = 'tar -Pczf ../up *'
  for (const [script, message] of [
    ['echo text >../up', /not a .tar.gz or .zip/],
    ['head -c -4 ../file >../up', /damaged or incomplete/],
    ['zcat <../file | head -c 1024 >../up', /damaged or incomplete/],
    [
      'tar -cf ../up *.json home/save; dd if=/dev/zero of=../up bs=512 count=1 conv=notrunc status=none seek=$(tar -Rtf ../up | sed -nE "s/block ([0-9]+): home.*/\\1/p")',
      /a header is empty/,
    ],
    ['gzip <../file >../up', /damaged or incomplete/],
    [
      `python3 -c "import zipfile; zipfile.ZipFile('../up', 'w').write('home/save')"; sed -i s/precious/precioux/ ../up`,
      /wrong checksum/,
    ],
    [`rm *.json; ${tar}`, /not a download of saved games/],
    [`rm -r home; ${tar}`, /has no saved games/],
    [`sed -i 's/"version":1/"version":2/' *.json; ${tar}`, /newer release/],
    [`${tar} --transform s,home/save,home/../../out,`, /leads outside/],
    [`${tar} "$PWD/home/save"`, /leads outside/],
    [`ln -s ../.. home/link; ${tar}`, /leads outside/],
    [`ln -s "$PWD" home/link; ${tar}`, /leads outside/],
    [`mkdir home/a; ln -s .. home/a/up; ln -s a/up/.. home/link; ${tar}`, /leads outside/],
    [`mkdir layers; ln -s other layers/kart; ${tar}`, /leads outside/],
    [`ln -s a home/link; ${tar} --transform s,home/save,home/link/save,`, /behind a link/],
    [`mkfifo home/fifo; ${tar}`, /special file/],
    [`truncate -s 1M home/holes; ${tar} --sparse --format=posix`, /special file/],
    ['truncate -s 1G home/big; tar -c home/big | head -c 9999 >../up', /larger than 128 MiB/],
  ] as const) {
    home.sh(`rm -rf work; cp -r My* work; cd work; ${script}`)
    await assert.rejects(home.run(UPLOAD, `${home.root}/up`), message, script)
    assert.equal(state(), before, script)
  }
})

test('a download lacks what a restored backup has set aside, and our records alone are no saves', async () => {
  using home = await downloaded('mkdir home/.nestri-restore-1; touch home/.nestri-{restore-1/login,identity}')
  assert.equal(home.sh('tar -tf file | grep ^home'), 'home/.nestri-identity')
  assert.equal((await home.run({ kind: 'read' })).current?.files, 0)
  await assert.rejects(home.run(UPLOAD), /has no saved games/)
})
