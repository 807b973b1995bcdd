// SPDX-License-Identifier: Apache-2.0
// Copies and going back, on real files.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { copyHome, recoverHome, volumePlaces } from '../src/index.ts'
import { NEVER, ODD_SAVES, TestHome } from './test-home.ts'

const NEEDS_ROOT = { skip: process.getuid?.() !== 0 && 'needs root' }

test("going back restores odd names, links and a layer's markers, and can be undone", async () => {
  using home = new TestHome(ODD_SAVES)
  const good = home.state()
  const copy = await home.play(`rm -r home/*; mkdir home/save; echo 7 >'home/a b'; cd layers/kart/files/games/kart
    rm deleted score; mknod score c 0 0; setfattr -x user.overlay.opaque opaque; setfattr -n user.overlay.opaque -v y plain`)
  const spoilt = home.state()
  await home.restore(copy)
  const { undo } = await home.restore(copy)
  assert.equal(home.state(), good)
  await home.restore(undo)
  assert.equal(home.state(), spoilt)
})

test('names what it leaves out, and going back keeps those files with their neighbours', async () => {
  using home = new TestHome('echo 1 >home/save; echo 1 >home/grows; truncate -s 1T home/shrinks')
  const copy =
    await home.play(`cd home; mkdir -p .cache .new/steamapps/{common,compatdata}; echo 2 | tee save shrinks .cache/a .new/steamapps/{common,compatdata}/a
    mkfifo fifo; truncate -s 1G grows`)
  assert.deepEqual(
    (await home.run({ kind: 'read' })).current?.leftOut.map(({ path, reason }) => `${path} ${reason}`),
    ['~/grows limit', '~/.new/steamapps/common installed', '~/.cache cache', '~/fifo special'],
  )
  assert.match(String((await home.restore(copy)).notes), /Not replaced.*~\/grows/)
  assert.equal(
    home.sh('cd home; echo $(cat save shrinks .cache/a; echo .new/steamapps/*/a fif*; stat -c %s grows)'),
    '2 2 2 .new/steamapps/common/a fifo 1073741824',
  )
})

test("keeps five sessions and the day's first; idle ones, restarts and going back push none out", async () => {
  using home = new TestHome()
  const copies: string[] = []
  for (const level of [-1, 0, 1, 2, 3, 4, 5, 6])
    copies.unshift(await home.play(`echo ${level} >home/save`, `game-${Math.max(5, level)}`))
  const before = (await home.run({ kind: 'read' })).copies
  assert.deepEqual(
    before.map(({ id }) => id),
    [...copies.slice(0, 5), copies.at(-1)],
  )
  assert.deepEqual(before[1]?.affects, ['game-5', 'game-6'])
  const { undo } = await home.restore(copies[0])
  for (const copy of copies.slice(1, 5)) await home.restore(copy)
  for (let idle = 0; idle < 6; idle++) await home.play('touch home/save')
  for (const level of [7, 8]) {
    await copyHome(home.places, { game: 'kart', room: 'restarted' }, NEVER)
    home.sh(`echo ${level} >home/save`)
  }
  assert.deepEqual(
    new Set((await home.run({ kind: 'read' })).copies.map(({ id }) => id)),
    new Set([undo, ...before.map(({ id }) => id)]),
  )
  assert.equal(home.sh('ls copies | wc -l'), '15', 'six contents, seven lists, the history and the last change')
})

test('notices a write that keeps the size and the time', async () => {
  using home = new TestHome('echo 1 >home/save; touch -d @5 home/save')
  await home.play('echo 2 >home/save; touch -d @5 home/save')
  await home.restore(await home.play('rm home/save'))
  assert.equal(home.sh('cat home/save; stat -c %Y home/save'), '2\n5')
})

test('follows no link that a game has left in the home or in the store', async () => {
  using home = new TestHome(
    'mkdir host home/saves; echo secret >host/a; echo 1 >home/saves/a; ln -s ../host home/.nestri-copies; ln -s ../host/a home/peek',
  )
  home.places = volumePlaces(home.places.home)
  const copy = await home.play(
    'rm -r home/saves; ln -s ../host home/saves; ln -s ../host home/.nestri-staging; ln -s ../../host/a home/.nestri-copies/draft-0; mkfifo home/.nestri-copies/journal.json; echo 2 >home/new',
  )
  await home.restore(copy)
  home.sh(
    `mkdir home/.nestri-staging; echo '[{"path":"home/../host/a","action":"put"}]' >home/.nestri-copies/journal.json`,
  )
  await recoverHome(home.places, NEVER)
  assert.equal(home.sh('ls -A host; cat host/a home/saves/a; grep -rl secret home || true'), 'a\nsecret\n1')
})

test('refuses a copy whose content or list was changed', async () => {
  for (const [damage, message] of [
    ['echo 9 >$(grep -lx 1 *)', /damaged/],
    ['sed -i s,home/save,home/../save, *.json', /leads outside/],
    ['sed -i s,home/save,home/..įsave, *.json', /leads outside/],
  ] as const) {
    using home = new TestHome('echo 1 >home/save')
    const copy = await home.play(`echo 2 >home/save; cd copies; ${damage}`)
    const before = home.state()
    await assert.rejects(home.restore(copy), message)
    assert.equal(home.state(), before)
  }
})

test('an ordinary user gets past unreadable files and read-only folders', NEEDS_ROOT, () => {
  using home = new TestHome(
    'mkdir home/{fixed,closed}; echo 1 | tee home/fixed/save home/hidden; chmod 0 home/{closed,hidden}; chown -R 65534 .',
  )
  // The jobs load these two on demand, and the user may be unable to read the clone.
  const script = `import { TestHome } from "${import.meta.resolve('./test-home.ts')}"
    import "${import.meta.resolve('../src/changes/change.ts')}"
    import "${import.meta.resolve('../src/changes/undo.ts')}"
    process.setuid(65534)
    const home = Object.assign(Object.create(TestHome.prototype), ${JSON.stringify(home)})
    const { copies } = await home.restore(await home.play("echo 2 >home/fixed/save; mkdir -p home/new/in; chmod a-w home home/{fixed,new,new/in}"))
    console.log(copies[0].leftOut.map(Object.values).join())`
  assert.equal(
    home.sh(`'${process.execPath}' --conditions=source --input-type=module -e '${script}'`),
    '~/closed,unreadable,~/hidden,unreadable',
  )
  assert.equal(home.sh('echo $(ls -A home; cat home/fixed/save)'), 'closed fixed hidden 1')
})

test('on a full disk, a restore changes nothing, a failed copy is told, and a download works', NEEDS_ROOT, async () => {
  using home = new TestHome('mount -t tmpfs -o size=1m none home; head -c 200k /dev/urandom >home/save')
  using _mounted = { [Symbol.dispose]: () => void home.sh('umount home') }
  home.places = volumePlaces(home.places.home)
  const copy = await home.play(
    'echo 2 >home/save; mkdir home/.cache; cat /dev/zero >home/.cache/fill 2>/dev/null || true',
  )
  assert.match((await copyHome(home.places, { game: 'kart', room: 'full' }, NEVER)) ?? '', /too full/)
  assert.match((await home.run({ kind: 'download', titles: [] })).failure ?? '', /too full/)
  for (const freed of ['0', '100k']) {
    home.sh(`truncate -s -${freed} home/.cache/fill`)
    const before = home.state()
    await assert.rejects(home.restore(copy), /too full/)
    assert.equal(home.state(), before)
  }
  home.sh('rm home/.cache/fill')
  await home.play()
  assert.equal((await home.restore(copy)).failure, undefined)
})

test('Undo is not offered for a change that was rolled back, or whose record an earlier release has dropped', async () => {
  for (const script of [
    'echo [] >copies/journal.json',
    String.raw`sed -Ei 's/"lastChange":\{[^}]*\}/"other":0/' copies/history.json`,
  ]) {
    using home = new TestHome('echo 1 >home/save')
    const { lastChange, undo } = await home.restore(await home.play('echo 2 >home/save'))
    assert.deepEqual(lastChange?.games, ['kart'])
    home.sh(script)
    await recoverHome(home.places, NEVER)
    assert.equal((await home.run({ kind: 'read' })).lastChange, undefined)
    await home.restore(undo)
    assert.equal(home.sh('cat home/save'), '2')
  }
})
