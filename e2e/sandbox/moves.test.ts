// SPDX-License-Identifier: Apache-2.0
// Saves follow a game that the host moves or updates, and a home that gets another user and path.

import assert from 'node:assert/strict'
import { dirname } from 'node:path'
import { test } from 'node:test'
import { enterTestMachine, HostUser, ORDINARY_UID } from './support/machine.ts'
import { PLAY_SCRIPT, Player } from './support/player.ts'

const skip = enterTestMachine(import.meta.url)

test('a save beside the game follows it into a folder of its own, and back', { skip }, async () => {
  await using user = new HostUser()
  const playAt = async (folder: string, line: string): Promise<string> => {
    const player = await Player.asHost(user, { runner: { launchCommand: [`${user.home}/${folder}/kart.sh`] } })
    const output = await player.play(line)
    await player.stopLibrary()
    return output
  }
  user.put('Downloads/kart.sh', `#!/bin/sh\ncd "$(dirname "$0")"; ${PLAY_SCRIPT}`, 0o755)
  await playAt('Downloads', 'mkdir slots; echo lap3 >slots/1; chmod 500 slots')
  // Earlier releases record only the folder.
  user.put('.local/share/nestri/layers/host/a/folders', `${user.home}/Downloads`)
  user.sh('mkdir Downloads/kart; mv Downloads/kart.sh Downloads/kart')
  assert.equal(await playAt('Downloads/kart', 'cat slots/1; echo lap4 >slots/1'), 'lap3')
  user.sh('mv Downloads/kart/kart.sh Downloads')
  assert.equal(await playAt('Downloads', 'cat slots/1'), 'lap4')
})

for (const uid of [ORDINARY_UID, 0]) {
  test(`the update of user ${uid} reaches a game whose start script runs chmod`, { skip }, async () => {
    await using user = new HostUser(uid)
    const install = (version: number): void => {
      for (const name of ['engine', 'tool', 'score', 'slots/1'])
        user.put(`kart/${name}`, `echo ${name} ${version}\n`, name === 'engine' ? 0o755 : 0o644)
    }
    install(1)
    const player = await Player.asHost(user, { runner: { workingDirectory: `${user.home}/kart` } })
    await player.play('chmod +x *; echo mine >score; cp -a slots new; rm -r slots; mv new slots')
    const line = 'echo $(./engine; ./tool; cat score; sh slots/1)'
    for (const version of [2, 3]) {
      install(version)
      assert.equal(await player.play(line), `engine ${version} tool ${version} mine slots/1 1`)
    }
    await player.goBack()
    assert.equal(await player.play(line), 'engine 3 tool 3 mine slots/1 1')
  })
}

test('a game finds saves by its earlier user name and path, and a recorded path covers nothing', { skip }, async () => {
  await using first = new HostUser()
  await using second = new HostUser(ORDINARY_UID + 1)
  const from = await Player.asHost(first, { env: { USER: 'first' } })
  await from.play('echo lap3 | tee ~/$USER ~/$(id -un) >~/save; echo ~/save >~/settings')
  second.put('kart/nestri/homes/a/data', 'shipped')
  const to = await Player.asHost(second, { runner: { workingDirectory: `${second.home}/kart` } })
  await to.upload(await from.download())
  assert.equal(
    await to.play('echo $(cat ~/$USER ~/$(id -un) $(cat ~/settings)) ~'),
    `lap3 lap3 lap3 ${second.home}/${to.home}`,
  )

  const other = dirname(second.put('.local/share/nestri/homes/ada/save', 'private'))
  const paths = [other, '/etc', '/usr/nestri/homes/a', `${second.home}/kart/nestri/homes/a`]
  second.put(`${to.home}/.nestri-identity`, JSON.stringify({ user: 'root', account: 'root', paths }))
  assert.equal(await to.play(`id -u; cat ${other}/save nestri/homes/a/data`), `${second.uid}\nlap3\nshipped`)
})
