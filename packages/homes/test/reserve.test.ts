// SPDX-License-Identifier: Apache-2.0
// Copies, uploads and downloads on a small disk leave its reserve to the games.

import assert from 'node:assert/strict'
import { statfsSync } from 'node:fs'
import { test } from 'node:test'
import { copyHome, volumePlaces } from '../src/index.ts'
import { NEVER, TestHome } from './test-home.ts'

const NEEDS_ROOT = { skip: process.getuid?.() !== 0 && 'needs root' }
const RESERVE = 20 << 20

/** Makes the home a volume with 10 MiB beyond its reserve. */
function mount(home: TestHome): Disposable {
  home.sh('mount -t tmpfs -o size=30m none home; mkdir home/{kart,mine}; echo 1 >home/kart/save')
  home.places = { ...volumePlaces(home.places.home), freeDisk: RESERVE }
  // A failed download closes its file a moment later.
  return { [Symbol.dispose]: () => void home.sh('umount --lazy home') }
}

test(
  'an upload that would use the reserve for unpacking or staging is refused, and leaves nothing',
  NEEDS_ROOT,
  async () => {
    using home = new TestHome()
    using _mounted = mount(home)
    const free = statfsSync(home.places.home).bavail
    for (const size of ['6M', '12M']) {
      using source = new TestHome(`truncate -s ${size} home/world`)
      await source.run({ kind: 'download', titles: [] })
      source.sh('tar -xf file; python3 -m zipfile -c zip home *.json')
      for (const file of ['file', 'zip']) {
        await assert.rejects(home.run({ kind: 'upload', titles: [] }, `${source.root}/${file}`), /too full/)
        assert.equal(statfsSync(home.places.home).bavail, free)
      }
    }
  },
)

test(
  'a save that the disk cannot copy costs no other its copy, and its download stops at the reserve',
  NEEDS_ROOT,
  async () => {
    using home = new TestHome()
    using _mounted = mount(home)
    home.sh('head -c 7M /dev/urandom >home/mine/world')
    assert.match((await copyHome(home.places, { game: 'kart', room: 'a' }, NEVER)) ?? '', /largest saves.*too full/)
    home.sh('echo 2 >home/kart/save')
    await home.restore((await home.run({ kind: 'read' })).copies[0]?.id)
    assert.equal(home.sh('cat home/kart/save'), '1')
    await assert.rejects(home.run({ kind: 'download', titles: [] }, `${home.root}/home/file`), /too full/)
    const { bavail, bsize } = statfsSync(home.places.home)
    assert.ok(bavail * bsize > 0.99 * RESERVE)
  },
)
