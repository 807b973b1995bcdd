// SPDX-License-Identifier: Apache-2.0
// A game that saves beside its files, in a home that is a volume. The folder `nas` is the host's.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { MirrorSettings } from '../src/index.ts'
import { clearMirrors, fillMirror, mirrorPath, recoverHome, volumePlaces } from '../src/index.ts'
import { NEVER, TestHome } from './test-home.ts'

const GAME = 'mkdir -p data saves; echo v1 | tee config data/map saves/slot old; truncate -s 2M big'
const CONTENTS = 'grep -RI . | LC_ALL=C sort | xargs'

class Volume extends TestHome {
  settings: MirrorSettings = { game: 'quest', folder: '/games/qué st', copyBytes: 2 ** 20 }
  programs: string[] = []

  constructor(game = GAME) {
    super(`mkdir nas; cd nas; ${game}`)
    this.places = volumePlaces(this.places.home)
  }

  inGame(script: string): string {
    const folder = `'home/${mirrorPath(this.settings)}'`
    return this.sh(`ROOT=$PWD; mkdir -p ${folder}; cd ${folder}; ${script}`)
  }

  async fill(signal = NEVER): Promise<string[]> {
    this.inGame('')
    return await fillMirror(
      { home: this.places.home, originals: `${this.root}/nas`, programs: this.programs },
      this.settings,
      signal,
    )
  }

  /** Runs a script as the game, and returns its output. */
  async session(script: string): Promise<string> {
    await this.fill()
    const output = this.inGame(script)
    await clearMirrors(this.places.home, NEVER)
    return output
  }
}

/** Stops its user at the Nth check, with nothing cleaned up. */
function stopAt(count: number): AbortSignal {
  let left = count
  return Object.assign(new AbortController().signal, { throwIfAborted: () => assert.ok(--left > 0, 'stopped') })
}

test("the home keeps only the player's changes, and the host's updates, additions and deletions arrive", async () => {
  using home = new Volume()
  await home.session('echo mine | tee config saves/new; rm saves/slot; chmod 700 data/map')
  assert.equal(home.inGame('find . | sort | xargs'), '. ./config ./saves ./saves/new')
  assert.equal(home.sh(`cd nas; ${CONTENTS}`), 'config:v1 data/map:v1 old:v1 saves/slot:v1')
  home.sh('cd nas; echo v2 | tee config data/map saves/{slot,added} big; rm old')
  assert.equal(await home.session(CONTENTS), 'big:v2 config:mine data/map:v2 saves/added:v2 saves/new:mine')
})

test('a write that keeps size and time, a rename, and a database with a journal are saves', async () => {
  using home = new Volume()
  await home.session('echo me >new; touch -r config new; cp -p new config; rm new; mv saves kept; echo x >old-wal')
  home.sh('cd nas; echo v2 | tee config old saves/slot')
  assert.equal(await home.session(CONTENTS), 'config:me data/map:v1 kept/slot:v1 old-wal:x old:v1')
})

test("a file that the game changes, and deletes in a later session, does not come back as the host's", async () => {
  using home = new Volume()
  await home.session('echo mine | tee config saves/slot')
  await home.session('rm -r config saves')
  assert.equal(await home.session('echo *'), 'big data old')
})

test('an empty NAS, and a folder that the host has made a file, cost no save', async () => {
  using home = new Volume()
  await home.session('echo mine >saves/slot')
  home.sh('mv nas away; mkdir nas')
  assert.equal(await home.session(CONTENTS), 'saves/slot:mine')
  home.sh('mv away/* nas; rm -r nas/saves; echo v2 >nas/saves')
  assert.equal(await home.session(CONTENTS), 'config:v1 data/map:v1 old:v1 saves/slot:mine')
})

test('large files and huge folders are linked, while a large program finds the mirror', async () => {
  using home = new Volume(String.raw`${GAME}; cp /bin/bash game; truncate -s +2M game; chmod +x big; ln -s data/map link
    echo odd >$'caf\xe9\n'; touch $(printf 'n%.0s' {1..255}); mkfifo pipe; mkdir sprites; cd sprites; touch {1..10001}`)
  assert.deepEqual(await home.fill(), ['/games/qué st/sprites', '/games/qué st/big'])
  const script = `./game -c 'echo saved >"$(dirname "$(readlink /proc/$$/exe)")/save"'; cat save link caf* sprites/9 | xargs`
  assert.equal(home.inGame(script), 'saved v1 odd')
  await recoverHome(home.places, NEVER)
  assert.equal(home.inGame('ls -A'), 'save')
})

test('a large program without a mode or an extension can run', async () => {
  using home = new Volume(`${GAME}; cp /bin/echo java; truncate -s +2M java; chmod 644 java`)
  await home.fill()
  assert.equal(home.inGame('./java runs'), 'runs')
})

test('an automatic mirror lets a small game open its large data for writing', async () => {
  using home = new Volume(`${GAME}; truncate -s 100M data.pak`)
  home.settings.isAutomatic = true
  assert.equal(await home.session(': <>data.pak; chmod +x *; echo mine >slot; find . -type l'), '')
  assert.equal(home.inGame('ls -A'), 'slot')
})

test('a large game saves at its top, beside its program and in small folders, whatever crowds them', async () => {
  const bin = 'nestri-windows/drive_c/Program Files/X'
  using home =
    new Volume(`mkdir -p '${bin}'/{saves,cfg} assets/{1..120} Game/Data/Mine Game/SaveGames; truncate -s 1G big
    truncate -s 400k assets/{1..120}/{1..30} '${bin}'/{1..3100} Game/SaveGames/{1..40}; echo v1 >'${bin}/game.ini'`)
  home.settings.isAutomatic = true
  home.programs = [`${home.settings.folder}/${bin}/game.exe`]
  const saves = [
    'Game/Data/Mine/a',
    'Game/SaveGames/a',
    'a',
    ...['a', 'cfg/a', 'game.ini', 'saves/a'].map((name) => `${bin}/${name}`),
  ]
  await home.session(`echo mine | tee '${saves.join("' '")}'`)
  assert.deepEqual(home.inGame("find . ! -type d -printf '%P\\n' | LC_ALL=C sort").split('\n'), saves)
  assert.equal(home.sh('find nas -type f -size 1 -exec cat {} +'), 'v1')
})

test('planted links and records reach nothing outside the mirror', async () => {
  using home = new Volume()
  home.sh('mkdir outside; echo v1 >outside/map')
  await home.session(
    'touch -r data/map $ROOT/outside/map; rm -r data config; ln -s $ROOT/outside data; ln -s $ROOT/outside/new config',
  )
  for (const path of ['/../../../../outside/map', '/link/map']) {
    const entries = [{ type: 'file', path, bytes: 3, mtimeSeconds: 0, hash: '', stamp: '' }]
    home.inGame(`cd ../../..; ln -sfn $ROOT/outside files/link; echo '${JSON.stringify({ inode: 0, entries })}' >filling.json
      mkfifo filled.json; mkdir clearing.json; echo /link >folders; ln -sf $ROOT/outside/map files/.nestri-deleted`)
    await home.session('rm -f old')
    assert.equal(home.sh(`cd outside; ${CONTENTS}`), 'map:v1')
  }
})

test('filling and clearing can be interrupted anywhere', async () => {
  using home = new Volume()
  await home.session('echo mine >config; rm old')
  for (let count = 1, isDone = false; !isDone; count += 2) {
    const signal = stopAt(count)
    const [run] = await Promise.allSettled([
      home.fill(signal).then(async () => await clearMirrors(home.places.home, signal)),
    ])
    isDone = run.status === 'fulfilled'
    if (run.status === 'rejected') assert.match(String(run.reason), /stopped/)
    await recoverHome(home.places, NEVER)
    assert.equal(home.inGame('ls -A'), 'config', `at check ${count}`)
  }
  assert.equal(await home.session(CONTENTS), 'config:mine data/map:v1 saves/slot:v1')
})

test('a backup of a running session that lacks the links does not delete their files', async () => {
  using home = new Volume()
  await home.fill()
  home.sh('mv home live; tar -C live -c . | (mkdir home; tar -C home -x); find home -type l -delete; echo v2 >nas/old')
  assert.equal(await home.session('echo big* $(cat old)'), 'big v2')
})

test('going back undoes saves and deletions, also after a killed session', async () => {
  using home = new Volume()
  await home.session('echo good >saves/slot')
  const copy = await home.play('', 'quest')
  await home.fill()
  home.inGame('echo bad | tee saves/slot config; rm -r data')
  const { preview } = await home.run({ kind: 'restore', copy, isPreview: true })
  assert.deepEqual(preview?.changed.names, ['(saved beside quest)'])
  assert.deepEqual((await home.restore(copy)).current?.leftOut, [])
  assert.equal(await home.session(CONTENTS), 'config:v1 data/map:v1 old:v1 saves/slot:good')
})

test('saves follow a game from one machine to a cluster, to another folder, and back', async () => {
  using machine = new TestHome(`mkdir -p layers/found/files/srv/q; cd layers/found; echo /srv/q >folders
    echo mine >files/srv/q/config; mknod files/srv/q/gone c 0 0`)
  using home = new Volume()
  const file = `${machine.root}/file`
  await machine.run({ kind: 'download', titles: [['found', 'Quest']] })
  assert.deepEqual((await home.run({ kind: 'upload', titles: [['quest', 'Quest']] }, file)).notes, [])
  await home.session('echo more >>config; rm -r old data')
  home.settings.folder = '/games/moved'
  assert.equal(await home.session(CONTENTS), 'config:mine config:more saves/slot:v1')
  await home.run({ kind: 'download', titles: [['quest', 'Quest']] })
  await machine.run({ kind: 'upload', titles: [['found', 'Quest']] }, `${home.root}/file`)
  assert.equal(machine.sh('cd layers/found; cat files$(cat folders)/* | xargs'), 'mine more')
})

test('a game that fills its home keeps its saves and deletions', {
  skip: process.getuid?.() !== 0 && 'mounting needs root',
}, async () => {
  using home = new Volume(`${GAME}; head -c 500k /dev/zero >sound`)
  home.sh('mount -t tmpfs -o size=4m none home')
  using _mount = { [Symbol.dispose]: () => void home.sh('umount home') }
  await home.session('echo mine >config; rm old; cat /dev/zero >$ROOT/home/junk 2>&- || :')
  assert.equal(await home.session(CONTENTS), 'config:mine data/map:v1 saves/slot:v1')
})
