// SPDX-License-Identifier: Apache-2.0
// Sign-in by OpenID Connect: the code flow with PKCE, state and nonce. No token of the provider is kept.

import type { PortalSettings } from '@nestri/protocol'
import * as client from 'openid-client'
import type { Identity } from '../core/provider-accounts.ts'
import { displayName } from './names.ts'

/** The relay waits 15 s for our answer, and a sign-in makes up to three requests. */
const TIMEOUT_SECONDS = 4

export class Oidc {
  readonly name: string
  readonly #settings: PortalSettings
  /** Discovered at the first sign-in, so that the portal starts while the provider is down. */
  #configuration: client.Configuration | undefined

  constructor(settings: PortalSettings) {
    this.#settings = settings
    this.name = settings.oidcName || new URL(settings.oidcIssuer).hostname
  }

  /** Returns where to send the browser, and what it has to bring back in a cookie. */
  async begin(redirectUri: string): Promise<{ location: string; checks: string }> {
    // Discovering again tells a person here that the provider is down, and not on the browser's error page.
    const configuration = await this.#discover()
    const [state, nonce, verifier] = [client.randomState(), client.randomNonce(), client.randomPKCECodeVerifier()]
    const { oidcScopes } = this.#settings
    const offered = configuration.serverMetadata().scopes_supported ?? ['profile']
    const scopes = oidcScopes.length > 0 ? oidcScopes : ['profile', 'groups'].filter((one) => offered.includes(one))
    const url = client.buildAuthorizationUrl(configuration, {
      redirect_uri: redirectUri,
      scope: [...new Set(['openid', ...scopes])].join(' '),
      state,
      nonce,
      code_challenge: await client.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    })
    return { location: url.href, checks: [state, nonce, verifier].join('.') }
  }

  async finish(callback: URL, checks: string): Promise<Identity> {
    const [expectedState, expectedNonce, pkceCodeVerifier] = checks.split('.')
    if (!expectedState || !expectedNonce || !pkceCodeVerifier) throw new Error('this browser has not begun a sign-in')
    const configuration = this.#configuration ?? (await this.#discover())
    const tokens = await client.authorizationCodeGrant(configuration, callback, {
      expectedState,
      expectedNonce,
      pkceCodeVerifier,
    })
    const id = tokens.claims()
    if (id === undefined) throw new Error('the provider sent no ID token')
    // Some providers give the name and the groups only here.
    const hasUserInfo = configuration.serverMetadata().userinfo_endpoint !== undefined
    const claims: Record<string, unknown> = {
      ...id,
      ...(hasUserInfo && (await client.fetchUserInfo(configuration, tokens.access_token, id.sub))),
    }
    return {
      by: 'oidc',
      issuer: id.iss,
      subject: id.sub,
      name: displayName(claims['name'], claims['preferred_username'], claims['nickname']),
      groups: [claims[this.#settings.oidcGroupsClaim]].flat().filter((group) => typeof group === 'string'),
    }
  }

  async #discover(): Promise<client.Configuration> {
    const { oidcIssuer, oidcClientId, oidcClientSecret: secret } = this.#settings
    const authenticate: client.ClientAuth = (server, ...rest) => {
      // Some providers do not undo the escaping of a Basic secret.
      const takesPost = server.token_endpoint_auth_methods_supported?.includes('client_secret_post') === true
      const method = takesPost ? client.ClientSecretPost : client.ClientSecretBasic
      return (secret === '' ? client.None() : method(secret))(server, ...rest)
    }
    const execute = oidcIssuer.startsWith('http:') ? [client.allowInsecureRequests] : []
    this.#configuration = await client.discovery(new URL(oidcIssuer), oidcClientId, undefined, authenticate, {
      execute,
      timeout: TIMEOUT_SECONDS,
    })
    return this.#configuration
  }
}
