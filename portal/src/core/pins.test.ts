// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Client, Site } from '../../test/site.ts'
import { providerHandle } from './people.ts'

const PIN = '04711234'

/** A browser with the host and a child, who is its current person. The host then sets a PIN on another device. */
async function sharedBrowser(site: Site): Promise<Client> {
  const browser = await site.client().accept(await site.host.send('invite-again', { person: 'host' }))
  await browser.accept(await site.host.send('invite', { name: 'Kid' }))
  await site.host.send('set-pin', { pin: PIN })
  return browser
}

async function liftLimits(browser: Client): Promise<string> {
  return await browser.attempt('edit-person', { person: 'kid', limits: {} })
}

test('switching to a profile needs its PIN each time, until the PIN is removed', async () => {
  await using site = await Site.open()
  const browser = await sharedBrowser(site)
  for (let round = 0; round < 2; round++) {
    assert.equal(await browser.attempt('switch', { person: 'host' }), 'ERR_PROFILE_LOCKED')
    assert.equal(await browser.attempt('switch', { person: 'host', pin: '0000' }), 'ERR_WRONG_PIN')
    assert.equal(await liftLimits(browser), 'ERR_NOT_ALLOWED')
    await browser.send('switch', { person: 'host', pin: PIN })
    assert.equal(await liftLimits(browser), 'ok')
    await browser.send('switch', { person: 'kid' })
  }
  assert.ok(!JSON.stringify([site.world.texts, site.audit]).includes(PIN))
  await assert.rejects(site.host.send('set-pin', { pin: '12a4' }), /4 to 8 digits/)
  await site.host.send('set-pin', { pin: null })
  assert.equal(await browser.attempt('switch', { person: 'host' }), 'ok')
})

const DETOURS: Record<string, (browser: Client) => Promise<unknown>> = {
  'signing out': async (browser) => await browser.send('sign-out', {}),
  "removing one's own device": async (browser) =>
    await browser.send('remove-device', { id: (await browser.view('state')).me.device }),
  'editing the cookie': async (browser) => {
    await browser.send('switch', { person: 'host', pin: PIN })
    await browser.send('switch', { person: 'kid' })
    browser.cookies.set('nestri', browser.cookies.get('nestri')?.split('.')[1] ?? '')
  },
}
for (const [name, detour] of Object.entries(DETOURS))
  test(`${name} does not open the next profile, also after a restart`, async () => {
    await using site = await Site.open()
    const browser = await sharedBrowser(site)
    await detour(browser)
    await site.restart()
    assert.equal(await liftLimits(browser), 'ERR_PROFILE_LOCKED')
  })

test('ten wrong PINs sign the profile out of that browser only', async () => {
  await using site = await Site.open()
  const browser = await sharedBrowser(site)
  for (let i = 0; i < 10; i++) {
    await browser.send('lock', {})
    assert.equal(await browser.attempt('switch', { person: 'host', pin: `000${i}` }), 'ERR_WRONG_PIN')
  }
  assert.equal(await browser.attempt('switch', { person: 'host', pin: PIN }), 'ERR_SIGNED_OUT')
  assert.equal(await liftLimits(site.host), 'ok')
})

test("a provider's sign-in does not replace the PIN, and a host can remove a forgotten one", async () => {
  await using site = await Site.open({ playerGroups: ['*'] })
  const browser = site.client()
  await browser.signInByProxy('ada')
  await browser.send('set-pin', { pin: PIN })
  await browser.signInByProxy('ada')
  assert.equal(await browser.attempt('dismiss', {}), 'ERR_PROFILE_LOCKED')
  await site.host.send('remove-pin', { person: providerHandle('proxy', 'ada') })
  assert.equal(await browser.attempt('dismiss', {}), 'ok')
})
