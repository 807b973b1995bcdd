// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Site } from '../../test/site.ts'
import { providerHandle } from '../core/people.ts'

const CUSTOM = { hostGroups: ['admins'], proxyUserHeader: 'Remote-User' }

async function roleWith(site: Site, user: string, groups: string): Promise<string> {
  const client = site.client()
  await client.signInByProxy(user, groups, site.settings.proxyUserHeader)
  return (await client.view('state')).me.role
}

test('with a custom user header, the default groups header makes no host until a host confirms it', async () => {
  await using site = await Site.open(CUSTOM)
  assert.equal(await roleWith(site, 'kid', 'admins'), 'waiting')
  for (const said of [site.logged.join(), (await site.host.view('host')).problems[0]?.hint ?? ''])
    assert.match(said, /NESTRI_PORTAL_PROXY_GROUPS_HEADER.*portal\.proxy\.groupsHeader/)
  await site.host.send('trust-groups-header', {})
  await site.restart()
  assert.equal(await roleWith(site, 'kid', 'admins'), 'host')
  assert.deepEqual((await site.host.view('host')).problems, [])
  site.settings.proxyUserHeader = 'X-Another-User'
  assert.equal(await roleWith(site, 'eve', 'admins'), 'waiting')
})

test('the unconfirmed header still admits players and keeps hosts', async () => {
  await using site = await Site.open({ ...CUSTOM, playerGroups: ['family'], proxyGroupsHeader: 'x-forwarded-groups' })
  assert.equal(await roleWith(site, 'bo', 'admins'), 'waiting')
  assert.equal(await roleWith(site, 'ada', 'family,admins'), 'player')
  await site.host.send('edit-person', { person: providerHandle('proxy', 'ada'), role: 'host' })
  assert.equal(await roleWith(site, 'ada', 'admins'), 'host')
  assert.equal(await roleWith(site, 'ada', 'family'), 'player')
})

test('two default headers, or two custom ones, need no confirmation', async () => {
  await using usual = await Site.open({ hostGroups: ['admins'] })
  await using custom = await Site.open({ ...CUSTOM, proxyGroupsHeader: 'Remote-Groups' })
  assert.equal(await roleWith(usual, 'ada', 'admins'), 'host')
  assert.equal(await roleWith(custom, 'ada', 'admins'), 'waiting')
  assert.deepEqual([...usual.logged, ...custom.logged], [])
})
