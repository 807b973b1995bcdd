// SPDX-License-Identifier: Apache-2.0
// Overlayfs copies a game's data into the player's layer. It is no save, and leaves the home again.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { enterTestMachine, HostUser, ORDINARY_UID, whileRunning } from './support/machine.ts'
import { Player } from './support/player.ts'

const skip = enterTestMachine(import.meta.url)

const DATA = '.local/share/nestri'
const GAME = String.raw`mkdir game; cd game; head -c 300M /dev/zero >'big [1].pck'
  printf '#!/bin/sh\necho started; exit\n' >engine; head -c 40M /dev/zero >>engine`

async function untilClean(user: HostUser, { library }: Player): Promise<void> {
  const homeMiB = (): string => user.sh(`du -smc ${DATA}/{homes,layers,copies} 2>&- | tail -1`)
  await whileRunning(library.launcher, 'a small home', () => Number.parseInt(homeMiB(), 10) < 30, 120_000)
}

for (const [copying, uid] of [
  ['chmod +x *', ORDINARY_UID],
  [': <>"big [1].pck"', 0],
] as const) {
  test(`after ${copying}, the save of user ${uid} goes back, downloads and is backed up`, { skip }, async () => {
    await using user = new HostUser(uid)
    user.sh(GAME)
    const player = await Player.asHost(user, { runner: { workingDirectory: `${user.home}/game` } })
    const line = (day: string): string => `${copying}; echo ${day} >>slot.sav; xargs <slot.sav`
    await player.play(line('mon'))
    await player.play(line('tue'))
    assert.deepEqual((await player.goBack()).notes, [])
    assert.equal(await player.begin(line('wed')), 'mon wed')

    const listed = async (): Promise<string> => {
      // It warns of a record that the running session has changed meanwhile.
      await user.nestri('backup', `${user.home}/all.tar.gz`).catch((error) => assert.match(String(error), /Backed up/))
      return user.sh("tar -tf all.tar.gz | grep -oE '[^/]*[.](pck|sav)$' | xargs")
    }
    await whileRunning(player.library.launcher, 'a backup without data', async () => (await listed()) === 'slot.sav')
    await player.library.send('host', 'end')
    await untilClean(user, player)
    user.put('saves.tar.gz', await player.download())
    assert.equal(user.sh("tar -xOf saves.tar.gz --wildcards '*/files/*' | xargs"), 'mon wed')
  })
}

test('after a kill, the next library removes the copies, and the program stays executable', { skip }, async () => {
  await using user = new HostUser()
  user.sh(`${GAME}; truncate -s 2G huge`)
  const options = { runner: { workingDirectory: `${user.home}/game` } }
  const first = await Player.asHost(user, options)
  await first.begin('chmod +x *; echo mon >slot.sav')
  first.library.launcher.child.signal('SIGKILL')
  await first.library.launcher.child.exited
  assert.match(user.sh(`find ${DATA}/layers/host/a/files -name huge`), /huge/)

  user.sh(`rm ${DATA}/library/people.json*`)
  const second = await Player.asHost(user, options)
  await untilClean(user, second)
  assert.equal(await second.play('echo $(./engine; cat slot.sav)'), 'started mon')
})
