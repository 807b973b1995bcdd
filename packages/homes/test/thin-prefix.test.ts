// SPDX-License-Identifier: Apache-2.0
// The saves of a game of the flavor `windows`: its thin prefix, and what it has written beside its files.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { adoptHome, volumePlaces } from '../src/index.ts'
import { TestHome } from './test-home.ts'

const PREFIX = 'home/.windows-games/Star Mine'
const USER = 'drive_c/users/steamuser'
const SAVES = [
  ...['Documents/a', 'AppData/Roaming/Mine/Cache/a', 'Saved Games/a'].map((path) => `${USER}/${path}`),
  ...['ProgramData', 'Program Files', 'Program Files (x86)', 'GOG Games'].map((name) => `drive_c/${name}/Mine/a`),
  ...['system.changes.reg', 'user.changes.reg', 'nestri-prefix.json'],
].map((path) => `${PREFIX}/${path}`)
const BESIDE = 'mine/files/games/mine/nestri-windows/drive_c/Program Files/Mine/slot'
const REGISTRY = ['system.reg', 'user.reg', 'userdef.reg', 'system.base.gz'].map((name) => `${PREFIX}/${name}`)
const NO_SAVES = [
  ...['drive_c/windows/a', 'dosdevices/a', '.update-timestamp', `${USER}/AppData/Local/Temp/a`, `${USER}/Temp/a`],
  ...['shadercache/a', 'gstreamer-1.0/a'],
].map((path) => `${PREFIX}/${path}`)
/** What a killed runner leaves: links to the game, to a shared template and to a private one. */
const LINKS = `(top=$PWD; mkdir -p game home/.cache/template; echo host | tee game/exe home/.cache/template/dll; cd '${PREFIX}'
  ln -s . pfx; ln -s $top/game drive_c/Game; ln -s /usr 'drive_c/Program Files/Common'
  ln -s $top/home/.cache/template/dll 'drive_c/Program Files/dll')`

function write(text: string, paths: readonly string[]): string {
  return paths.map((path) => `echo ${text} | install -Dm644 /dev/stdin '${path}'\n`).join('')
}

function contentsOf(home: TestHome, paths: readonly string[]): string {
  return home.sh(`cat '${paths.join("' '")}' | sort -u | xargs`)
}

test("all saves of a killed game go back, and those of another game's prefix stay", async () => {
  using home = new TestHome()
  const [all, other] = [[...SAVES, `layers/${BESIDE}`], ['home/.windows-games/Other/user.changes.reg']]
  await home.play(write('good', all), 'mine')
  const copy = await home.play(write('bad', [...all, ...REGISTRY, ...NO_SAVES]) + LINKS, 'mine')
  await home.play(write('other', other), 'other')
  const { notes, undo = '' } = await home.run({ kind: 'restore-game', game: 'mine', copy })
  assert.deepEqual([notes, contentsOf(home, all), contentsOf(home, other)], [[], 'good', 'other'])
  assert.equal(home.sh(`find '${PREFIX}' -name user.reg; cat game/exe home/.cache/template/dll`), 'host\nhost')
  await home.run({ kind: 'restore-game', game: 'mine', copy: undo })
  assert.equal(contentsOf(home, [...all, ...REGISTRY]), 'bad')
})

test("a save takes the place of a killed runner's link, and no link comes back over a save", async () => {
  using home = new TestHome(write('one', SAVES))
  const saved = [`${PREFIX}/drive_c/Program Files/dll`, `${PREFIX}/drive_c/Game/exe`]
  home.sh(LINKS)
  const withLinks = await home.play(`find '${PREFIX}' -type l -delete; ${write('mine', saved)}`)
  const withFiles = await home.play(`rm -r '${saved[0]}' '${PREFIX}/drive_c/Game'; ${LINKS}`)
  await home.restore(withFiles)
  assert.equal(contentsOf(home, saved), 'mine')
  await home.restore(withLinks)
  assert.equal(home.sh(`find '${PREFIX}' -name dll -o -name Game; cat game/exe home/.cache/template/dll`), 'host\nhost')
})

test("a killed game's download has its saves and registry, and a cluster takes them", async () => {
  using machine = new TestHome(write('mine', [...SAVES, ...REGISTRY, ...NO_SAVES, `layers/${BESIDE}`]) + LINKS)
  using cluster = new TestHome()
  cluster.places = volumePlaces(cluster.places.home)
  const titles: [string, string][] = [['mine', 'Star Mine']]
  assert.deepEqual((await machine.run({ kind: 'download', titles })).notes, [])
  assert.deepEqual((await cluster.run({ kind: 'upload', titles }, `${machine.root}/file`)).notes, [])
  const found = cluster.sh('find home -name .nestri-copies -prune -o ! -type d -print').split('\n')
  assert.deepEqual(found.sort(), [...SAVES, ...REGISTRY, `home/.saved-beside/${BESIDE}`].sort())
})

test('a home that has moved keeps its thin prefixes as they are, and takes no user name from them', async () => {
  const files = [`${PREFIX}/drive_c/users/ada/a`, 'layers/mine/files/mine/nestri-windows/drive_c/users/ada/a']
  using home = new TestHome(`${write('a', files)} ln -s /old/nestri/homes/ada/.cache/dll '${PREFIX}/drive_c/dll'`)
  const before = home.state()
  assert.deepEqual(await adoptHome(home.places, {}, 'nestri'), { env: {}, account: 'nestri', earlierPaths: [] })
  home.sh('rm home/.nestri-identity')
  assert.equal(home.state(), before)
})
