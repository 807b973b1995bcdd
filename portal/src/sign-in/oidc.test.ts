// SPDX-License-Identifier: Apache-2.0
// The defaults of common providers, played by a small one on loopback. e2e/library/sign-in.test.ts uses real ones.

import assert from 'node:assert/strict'
import { generateKeyPairSync, sign } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { test, type TestContext } from 'node:test'
import type { PortalSettings } from '@nestri/protocol'
import { type Client, Site } from '../../test/site.ts'

const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 })
const [BASIC, POST] = ['client_secret_basic', 'client_secret_post'] as const
const FAMILY = { groups: ['family'] }

interface Scene {
  site: Site
  browser: Client
  /** How each token request sent the secret. */
  methods: string[]
  signIn: (claims: object) => Promise<string>
}

function idToken(claims: object): string {
  const iat = Math.floor(Date.now() / 1_000)
  const body = [{ alg: 'RS256' }, { aud: 'nestri', sub: 'ada', iat, exp: iat + 60, ...claims }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  return `${body}.${sign('sha256', Buffer.from(body), privateKey).toString('base64url')}`
}

/** The provider lists both methods, and accepts only the registered one. */
async function open(t: TestContext, settings: Partial<PortalSettings> = {}, registered: string = POST): Promise<Scene> {
  const methods: string[] = []
  let token = ''
  const server = createServer((request, response) => {
    const json = (status: number, body: object): void =>
      void response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
    if (request.url !== '/token')
      return json(200, {
        issuer,
        authorization_endpoint: `${issuer}/auth`,
        token_endpoint: `${issuer}/token`,
        token_endpoint_auth_methods_supported: [BASIC, POST],
      })
    void text(request).then((body) => {
      const isBasic = request.headers.authorization === `Basic ${btoa('nestri:madeup')}`
      methods.push(body.includes('client_secret=madeup') ? POST : isBasic ? BASIC : 'none')
      if (methods.at(-1) !== registered) return json(401, { error: 'invalid_client' })
      json(200, { access_token: 'a', token_type: 'bearer', id_token: token })
    })
  }).listen(0, '127.0.0.1')
  t.after(() => server.close().closeAllConnections())
  await once(server, 'listening')
  const issuer: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const site = await Site.open({
    oidcIssuer: issuer,
    oidcClientSecret: 'madeup',
    playerGroups: ['family'],
    ...settings,
  })
  t.after(async () => await site[Symbol.asyncDispose]())
  const browser = site.client()
  const signIn = async (claims: object): Promise<string> => {
    const asked = new URL((await browser.request('GET', 'oidc-login')).headers.location ?? '').searchParams
    token = idToken({ iss: issuer, nonce: asked.get('nonce'), ...claims })
    return (await browser.request('GET', `oidc-callback?code=c&state=${asked.get('state')}`)).outcome
  }
  return { site, browser, methods, signIn }
}

for (const [title, settings, registered, outcome, expected] of [
  ["finds and remembers Basic for Authelia's default client", {}, BASIC, 'ok', [POST, BASIC, BASIC]],
  ['keeps POST for a client that takes it', {}, POST, 'ok', [POST, POST]],
  ['sends no secret for a public client', { oidcClientSecret: '' }, 'none', 'ok', ['none', 'none']],
  ['tries only the method that is set', { oidcAuthMethod: BASIC }, POST, 'ERR_PROVIDER', [BASIC, BASIC]],
] as const)
  test(title, async (t) => {
    const { signIn, methods } = await open(t, settings, registered)
    assert.deepEqual([await signIn(FAMILY), await signIn(FAMILY), methods], [outcome, outcome, expected])
  })

for (const [title, claims, settings, outcome] of [
  ["admits a group path of Keycloak's default mapper", { groups: ['/family'] }, {}, 'ok'],
  ['admits a path that is set with its slash', { groups: ['/family'] }, { playerGroups: ['/family'] }, 'ok'],
  ['admits a group in another case', { groups: ['Family'] }, {}, 'ok'],
  ['refuses a subgroup of the same name', { groups: ['/other/family'] }, {}, 'ERR_NOT_ADMITTED'],
  ['reads a nested claim', { realm_access: { roles: ['family'] } }, { oidcGroupsClaim: 'realm_access.roles' }, 'ok'],
  ['reads a claim with dots in its name', { 'example.org/g': 'family' }, { oidcGroupsClaim: 'example.org/g' }, 'ok'],
  ['refuses a wrong nonce', { ...FAMILY, nonce: 'x' }, {}, 'ERR_PROVIDER'],
] satisfies [string, object, Partial<PortalSettings>, string][])
  test(title, async (t) => assert.equal(await (await open(t, settings)).signIn(claims), outcome))

test('group paths count for games, and the host sees who is behind a name', async (t) => {
  const { site, browser, signIn } = await open(t)
  await signIn({ groups: ['/family', '/adults'], name: 'Mum', email: 'ada@example.org', preferred_username: 'ada' })
  assert.equal(await browser.attempt('play', { game: 'horror' }), 'ok')
  assert.equal((await site.host.view('people'))[1]?.login, 'ada@example.org, ada')
})

test('a refusal logs the groups and signs devices out, unless the provider has withheld the groups', async (t) => {
  const { site, browser, signIn } = await open(t)
  await signIn(FAMILY)
  assert.equal(await signIn({ _claim_names: { groups: 'src1' } }), 'ERR_NOT_ADMITTED')
  assert.equal(await browser.attempt('dismiss', {}), 'ok')
  assert.equal(await signIn({ groups: ['neighbours'] }), 'ERR_NOT_ADMITTED')
  assert.equal(await browser.attempt('dismiss', {}), 'ERR_SIGNED_OUT')
  assert.match(site.logged.join(), /neighbours/)
})
