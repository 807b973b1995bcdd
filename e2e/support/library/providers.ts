// SPDX-License-Identifier: Apache-2.0
// Three real programs that vouch for people: oidc-provider, Glewlwyd and oauth2-proxy. All listen on loopback.

import assert from 'node:assert/strict'
import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { type Program, startProgram } from '@nestri/testing'
import Provider from 'oidc-provider'
import type { APIRequestContext } from 'playwright-core'
import { provideDebianPackage } from '../foreign/debian-package.ts'
import { condaWith } from '../foreign/foreign-programs.ts'
import { until } from './pages.ts'

/** With a hyphen, which Glewlwyd refuses in a Basic header. */
export const SECRET = 'a-secret-of-thirty-two-letters-1'

/** Anybody signs in as `NAME` or `NAME+GROUP`. Nobody has an e-mail address, and name and groups are only at UserInfo. */
export async function startOidcProvider(port: number, redirectUri: string): Promise<Disposable> {
  const provider = new Provider(`http://127.0.0.1:${port}`, {
    clients: [{ client_id: 'nestri', client_secret: SECRET, redirect_uris: [redirectUri] }],
    claims: { profile: ['preferred_username'], groups: ['groups'] },
    findAccount: (_, sub) => {
      const [name, ...groups] = sub.split('+')
      return { accountId: sub, claims: () => ({ sub, preferred_username: name, groups }) }
    },
  })
  // Its pages would load a font from the Internet.
  provider.use(async (context, next) => {
    context.set('content-security-policy', "default-src 'self' 'unsafe-inline'")
    await next()
  })
  const server = provider.listen(port, '127.0.0.1')
  await once(server, 'listening')
  return { [Symbol.dispose]: () => server.close().closeAllConnections() }
}

async function listening(program: Program, url: string): Promise<Program> {
  await until(url, async () => {
    assert.equal(program.child.status, undefined, program.lines.join('\n'))
    return await fetch(url).catch(() => false)
  })
  return program
}

export async function startOauth2Proxy(ports: { own: number; provider: number; relay: number }): Promise<Program> {
  const options = {
    provider: 'oidc',
    'http-address': `127.0.0.1:${ports.own}`,
    'redirect-url': `http://127.0.0.1:${ports.own}/oauth2/callback`,
    'oidc-issuer-url': `http://127.0.0.1:${ports.provider}`,
    upstream: `http://127.0.0.1:${ports.relay}`,
    'client-id': 'nestri',
    'client-secret': SECRET,
    'cookie-secret': SECRET,
    'cookie-secure': false,
    'basic-auth-password': SECRET,
    scope: 'openid profile groups',
    'oidc-email-claim': 'sub',
    'email-domain': '*',
    'skip-provider-button': true,
  }
  const command = join(await condaWith('oauth2-proxy=7.15.1'), 'oauth2-proxy')
  const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`)
  return await listening(startProgram({ name: 'oauth2-proxy', command, args }), `http://127.0.0.1:${ports.own}/ping`)
}

/** Runs unpacked, on a new database in `folder`. */
export async function startGlewlwyd(port: number, folder: string): Promise<Program> {
  const root = await provideDebianPackage('glewlwyd', console.log)
  const [file, path] = [join(folder, 'glewlwyd.conf'), join(folder, 'glewlwyd.db')]
  using database = new DatabaseSync(path)
  database.exec(readFileSync(join(root, 'usr/share/dbconfig-common/data/glewlwyd/install/sqlite3'), 'utf8'))
  const modules = {
    user: 'user',
    user_middleware: 'user',
    client: 'client',
    user_auth_scheme: 'scheme',
    plugin: 'plugin',
  }
  const settings = {
    ...{
      port,
      bind_address: '127.0.0.1',
      external_url: `http://127.0.0.1:${port}`,
      login_url: 'login.html',
      api_prefix: 'api',
    },
    ...{ cookie_secure: 0, log_mode: 'console', log_level: 'INFO' },
    ...Object.fromEntries(
      Object.entries(modules).map(([name, below]) => [`${name}_module_path`, join(root, 'usr/lib/glewlwyd', below)]),
    ),
  }
  const lines = Object.entries(settings).map(([name, value]) => `${name}=${JSON.stringify(value)}`)
  writeFileSync(file, `${lines.join('\n')}\ndatabase={type="sqlite3"; path="${path}"}\n`)
  const env = { LD_LIBRARY_PATH: globSync(`${root}/usr/lib/*-linux-gnu`).join(':') }
  return await listening(
    startProgram({ name: 'glewlwyd', command: join(root, 'usr/bin/glewlwyd'), args: [`--config-file=${file}`], env }),
    `http://127.0.0.1:${port}/config`,
  )
}

/** Sets up OIDC as the new database's administrator, and leaves the browser signed in as Gwen, who has no e-mail address. */
export async function setUpGlewlwyd(browser: APIRequestContext, api: string, redirectUri: string): Promise<void> {
  const { privateKey: key, publicKey: cert } = generateKeyPairSync('rsa', {
    modulusLength: 2_048,
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  })
  const parameters = {
    ...{
      iss: `${api}/oidc`,
      'jwt-type': 'rsa',
      'jwt-key-size': '256',
      key,
      cert,
      'name-claim': 'mandatory',
      'pkce-allowed': true,
    },
    ...{
      'access-token-duration': 60,
      'refresh-token-duration': 60,
      'code-duration': 60,
      'auth-type-code-enabled': true,
    },
  }
  const client = {
    client_id: 'nestri',
    confidential: true,
    password: SECRET,
    redirect_uri: [redirectUri],
    authorization_type: ['code'],
    token_endpoint_auth_method: ['client_secret_post'],
    scope: [],
  }
  for (const [method, path, data] of [
    ['POST', 'auth', { username: 'admin', password: 'password' }],
    ['POST', 'mod/plugin', { module: 'oidc', name: 'oidc', parameters }],
    ['PUT', 'scope/openid', { password_required: true, scheme: {} }],
    ['POST', 'client', client],
    ['POST', 'user', { username: 'gwen', name: 'Gwen', password: SECRET, scope: ['openid', 'g_profile'] }],
    ['POST', 'auth', { username: 'gwen', password: SECRET }],
    ['PUT', 'auth/grant/nestri', { scope: 'openid' }],
  ] as const) {
    const response = await browser.fetch(`${api}/${path}/`, { method, data })
    assert.ok(response.ok(), `${path}: ${response.status()} ${await response.text()}`)
  }
}
