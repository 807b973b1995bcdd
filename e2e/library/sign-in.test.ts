// SPDX-License-Identifier: Apache-2.0
// Sign-in through real providers and a real proxy, without e-mail addresses.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { freePorts } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { without } from '../support/index.ts'
import { openMachineSite } from '../support/library/machine.ts'
import {
  click,
  control,
  inspect,
  newFriend,
  openDevice,
  pressPlay,
  sees,
  showsGame,
  signIn,
} from '../support/library/pages.ts'
import {
  SECRET,
  setUpGlewlwyd,
  startGlewlwyd,
  startOauth2Proxy,
  startOidcProvider,
} from '../support/library/providers.ts'

const port = await freePorts(8)
const [providerPort, proxyPort] = [port + 6, port + 7]
const [LIBRARY, PROVIDER] = [`http://localhost:${port}`, `http://127.0.0.1:${providerPort}`]
const CALLBACK = `${LIBRARY}/portal/oidc-callback`
const OIDC = {
  NESTRI_PORTAL_OIDC_ISSUER: PROVIDER,
  NESTRI_PORTAL_OIDC_CLIENT_SECRET: SECRET,
  NESTRI_PORTAL_OIDC_NAME: 'Home ID',
}

async function logIn(page: Page, login: string): Promise<void> {
  await page.fill('[name=login]', login)
  await page.fill('[name=password]', 'any')
  await click(page, 'Sign-in', 'Continue')
}

test('oidc-provider: a newcomer waits for the host and keeps their groups, and invites work while it is down', async () => {
  await using site = await openMachineSite({ port, env: OIDC })
  const page = await openDevice(site.browser, LIBRARY)
  await click(page, 'Sign in with Home ID')
  await sees(page, 'did not confirm who you are')
  await inspect(page, 'sign-in')
  const host = await signIn(site.browser, site.hostLink)
  await sees(await newFriend(host, 'Ada'), 'All games')

  using _provider = await startOidcProvider(providerPort, CALLBACK)
  await click(page, 'Sign in with Home ID')
  const callback = page.waitForRequest(/\/portal\/oidc-callback/)
  await logIn(page, 'Zoë+adults')
  await sees(page, 'Waiting for the host')
  await inspect(page, 'waiting')
  await click(host, 'Host', 'People (1 waiting)', 'Let in Zoë')
  await control(page, 'Secret').waitFor()
  await sees(await openDevice(site.browser, (await callback).url()), 'did not confirm who you are')
})

test('Glewlwyd: a person signs in', async () => {
  await using site = await openMachineSite({
    port,
    env: { ...OIDC, NESTRI_PORTAL_OIDC_ISSUER: `${PROVIDER}/api/oidc`, NESTRI_PORTAL_PLAYER_GROUPS: '*' },
  })
  await using _provider = await startGlewlwyd(providerPort, site.home)
  const page = await openDevice(site.browser, LIBRARY)
  await setUpGlewlwyd(page.request, `${PROVIDER}/api`, CALLBACK)
  const authorization = page.waitForRequest(/\/oidc\/auth/)
  await click(page, 'Sign in with Home ID')
  // What the Continue button of its login page does. That page does not work from an unpacked package.
  await page.goto(`${(await authorization).url()}&g_continue`)
  await sees(page, 'Gwen')
  await sees(page, 'All games')
})

test('oauth2-proxy: a host signs in and plays, and the same headers count for nothing beside the proxy', {
  skip: without('micromamba'),
}, async () => {
  const proxy = `http://127.0.0.1:${proxyPort}`
  await using site = await openMachineSite({
    port,
    env: { NESTRI_PORTAL_PROXY_SECRET: SECRET, NESTRI_PORTAL_HOST_GROUPS: 'admins' },
  })
  using _provider = await startOidcProvider(providerPort, `${proxy}/oauth2/callback`)
  await using _proxy = await startOauth2Proxy({ own: proxyPort, provider: providerPort, relay: port })
  const page = await openDevice(site.browser, proxy)
  await logIn(page, 'Zoë+admins')
  await click(page, 'Continue with your account', 'Host', 'Library')
  await sees(page, 'Zoë')
  await pressPlay(page)
  await showsGame(page)
  const headers = {
    'x-forwarded-user': 'eve',
    'x-forwarded-groups': 'admins',
    authorization: `Basic ${btoa('eve:guess')}`,
  }
  const direct = await fetch(`${LIBRARY}/portal/proxy-login`, { headers, redirect: 'manual' })
  assert.deepEqual(
    [direct.headers.get('location'), direct.headers.get('set-cookie')],
    ['../#problem=ERR_PROXY_LOGIN', null],
  )
})
