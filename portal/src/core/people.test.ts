// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Site } from '../../test/site.ts'

test('an invite gets an existing home only if the host gives its handle', async () => {
  await using site = await Site.open()
  const { host } = site
  site.homes.push('ada', 'ada-2', 'bo--steam', 'cy-2')
  assert.deepEqual(await host.send('read-handle', { name: 'Ada' }), { handle: 'ada', hasHome: true })
  assert.deepEqual(await host.send('read-handle', { name: 'Ada', handle: 'cy' }), { handle: 'cy', hasHome: false })
  for (const [name, handle] of Object.entries({ Ada: 'ada-3', Bo: 'bo-2', Cy: 'cy' }))
    assert.equal((await host.send('invite', { name })).handle, handle)
  const owner = await site.client().accept(await host.send('invite', { name: 'Ada', handle: 'ada' }))
  await owner.send('play', { game: 'kart' })
  assert.equal(site.world.wishes[0]?.home, 'ada')
})

test("an invite works once, also in a race, and a removed person's handle is not used again", async () => {
  await using site = await Site.open()
  const invite = await site.host.send('invite', { name: 'Ada' })
  const outcomes = await Promise.all([1, 2, 3].map(async () => await site.client().attempt('accept-invite', invite)))
  assert.deepEqual(outcomes.sort(), ['ERR_INVITE', 'ERR_INVITE', 'ok'])
  await site.host.send('remove-person', { person: 'ada' })
  assert.equal((await site.host.send('invite', { name: 'Ada' })).handle, 'ada-2')
})
