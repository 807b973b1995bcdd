// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TestHome } from '../../test/test-home.ts'
import { adoptHome } from './adopt.ts'

const save = (prefix: string, user: string, file = 'save'): string =>
  `install -D <(echo ${user}) '${prefix}/drive_c/users/${user}/${file}';`
const userOf = async (home: TestHome, account: string): Promise<string> =>
  (await adoptHome(home.places, {}, account)).env['USER'] ?? account

test('a home keeps the user name of its first use, also through a download', async () => {
  using from = new TestHome('echo 1 >home/save')
  using to = new TestHome()
  assert.deepEqual((await adoptHome(from.places, {}, 'ada')).env, {})
  assert.equal(await userOf(to, 'nestri'), 'nestri')
  await from.run({ kind: 'download', titles: [] })
  await to.run({ kind: 'upload', titles: [] }, `${from.root}/file`)
  assert.equal(await userOf(to, 'nestri'), 'ada')
})

test('without a record, the name is that of the Wine profile with files, wherever the prefix is', async () => {
  for (const prefix of ['home/.wine', 'home/My Games/kart/pfx', 'layers/kart/files/games/kart/pfx']) {
    const unused =
      save(prefix, 'nestri', 'AppData/Local/Temp/log') + save(prefix, 'Public') + save('home/p', 'steamuser')
    using home = new TestHome(save(prefix, 'ada') + unused)
    assert.equal(await userOf(home, 'nestri'), 'ada', prefix)
  }
})

test("a prefix of another user is linked, and one with both users' saves keeps both", async () => {
  using home = new TestHome(`${save('home/a', 'ada')} ${save('home/b', 'nestri')} ${save('home/b', 'ada')}
    mkdir -p home/a/drive_c/users/nestri/Documents`)
  assert.equal(await userOf(home, 'nestri'), 'nestri')
  assert.equal(home.sh('cat home/{a,b}/drive_c/users/{ada,nestri}/save | xargs'), 'ada ada ada nestri')
})

test('without a record, earlier paths come from links and settings, and the links work again', async () => {
  using home = new TestHome(`cd home; mkdir sub; echo 1 >save; ln -s '/old disk/nestri/homes/ada/save' sub/link
    ln -s /usr/bin other; echo 'folder="/home/nestri/saves"' >settings`)
  for (const start of ['first', 'second'])
    assert.deepEqual(
      (await adoptHome(home.places, {})).earlierPaths,
      ['/old disk/nestri/homes/ada', '/home/nestri'],
      start,
    )
  assert.equal(home.sh('cat home/sub/link; readlink home/other'), '1\n/usr/bin')
})

test('an invalid record is ignored, and no link is followed', async () => {
  const record = (user: string, ...paths: string[]): string =>
    `echo '${JSON.stringify({ user, account: user, paths })}' >home/.nestri-identity`
  const scripts = [
    ...['../a', 'a:x:0', 'a\nb', ''].map((user) => record(user)),
    record('ada', '/', '/etc', 'a/nestri/homes/b', '/a/nestri/homes/..', '/a\0/nestri/homes/b'),
    'mkfifo home/.nestri-identity',
    'mkdir home/.nestri-identity',
    `${record('bob')}; mv home/.nestri-identity outside; ln -s ../outside home/.nestri-identity`,
    `${save('outside', 'bob')} ln -s ../outside home/.wine`,
  ]
  for (const script of scripts) {
    using home = new TestHome(script)
    assert.deepEqual(await adoptHome(home.places, {}, 'ada'), { env: {}, account: 'ada', earlierPaths: [] }, script)
  }
})
