// SPDX-License-Identifier: Apache-2.0
// Finds the credentials that Docker or Podman has stored for a registry: in a file, or with a credential helper.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { Environment } from '@nestri/protocol'
import { fileProblem, messageOf } from '@nestri/runtime'
import * as v from 'valibot'
import { DOCKER_HUB } from './reference.ts'
import type { Reference } from './reference.ts'

/** A `refreshToken` is what Docker calls an identity token. */
export type Credentials = { username: string; password: string } | { refreshToken: string }
/** `source` names the file, variable or helper that has them. */
export type Login = Credentials & { source: string }

/** The name under which Docker stores the login of Docker Hub. */
const DOCKER_HUB_SERVER = 'https://index.docker.io/v1/'
const PODMAN_FILE = 'auth.json'
/** A helper may ask its user to unlock a keyring. */
const HELPER_WITHIN_MS = 120_000

const optionalText = v.optional(v.string(), '')
const login = v.object({
  auth: optionalText,
  username: optionalText,
  password: optionalText,
  identitytoken: optionalText,
})
const dockerConfig = v.pipe(
  v.string(),
  v.transform((json) => json.trim() || '{}'),
  v.parseJson(undefined, 'it is not JSON'),
  v.object({
    auths: v.nullish(v.record(v.string(), login), {}),
    credHelpers: v.nullish(v.record(v.string(), v.string()), {}),
    credsStore: optionalText,
  }),
)
const helperAnswer = v.pipe(v.string(), v.parseJson(), v.object({ Username: v.string(), Secret: v.string() }))

/**
 * Docker's login, else Podman's, else that of DOCKER_AUTH_CONFIG. Undefined if there is none for this repository.
 * @throws if a file or its helper is broken. The message quotes neither.
 */
export async function findCredentials(reference: Reference, env: Environment): Promise<Login | undefined> {
  for (const file of loginFiles(env)) {
    const stored = await readFile(file, 'utf8').catch((error: NodeJS.ErrnoException) => {
      // A container often inherits the path of a folder that belongs to another user.
      if (['ENOENT', 'ENOTDIR'].includes(error.code ?? '') || (error.code === 'EACCES' && file.endsWith(PODMAN_FILE)))
        return ''
      throw new Error(fileProblem(error) ?? messageOf(error))
    })
    const found = await loginIn({ stored, source: file }, reference, env)
    if (found !== undefined) return found
  }
  return await loginIn({ stored: env['DOCKER_AUTH_CONFIG'] ?? '', source: 'DOCKER_AUTH_CONFIG' }, reference, env)
}

function loginFiles(env: Environment): string[] {
  const home = homeOf(env)
  const below = (folder: string | undefined, path: string): string | undefined => folder && join(folder, path)
  return [
    below(env['DOCKER_CONFIG'] || below(home, '.docker'), 'config.json'),
    env['REGISTRY_AUTH_FILE'],
    below(env['XDG_RUNTIME_DIR'], `containers/${PODMAN_FILE}`) ||
      `/run/containers/${process.getuid?.()}/${PODMAN_FILE}`,
    below(env['XDG_CONFIG_HOME'] || below(home, '.config'), `containers/${PODMAN_FILE}`),
  ].filter((file): file is string => Boolean(file))
}

/** Undefined for a user that passwd lacks, as in some CI containers. */
function homeOf(env: Environment): string | undefined {
  try {
    return env['HOME'] || homedir()
  } catch {
    return undefined
  }
}

async function loginIn(
  { stored, source }: { stored: string; source: string },
  reference: Reference,
  env: Environment,
): Promise<Login | undefined> {
  const { success, output: config } = v.safeParse(dockerConfig, stored)
  if (!success) throw new Error(`${source} is not a configuration of Docker or Podman`)
  const helper = entryFor(reference, config.credHelpers) ?? config.credsStore
  const program = `docker-credential-${helper}`
  const server = reference.registry === DOCKER_HUB ? DOCKER_HUB_SERVER : reference.registry
  const ofHelper = helper === '' ? undefined : await askHelper(program, server, env)
  if (ofHelper !== undefined) return { ...ofHelper, source: program }
  const own = fromLogin(entryFor(reference, config.auths))
  return own && { ...own, source }
}

/** Podman can store a login for a part of a registry, and the narrowest one counts. Older logins are stored under a URL. */
function entryFor<T>({ registry, repository }: Reference, entries: Record<string, T>): T | undefined {
  const scopeOf = (key: string): string =>
    key.replace(/^https?:\/\/([^/]*).*|\/(v[12]\/?)?$/, '$1').replace(/^index\.docker\.io$/, DOCKER_HUB)
  return Object.entries(entries)
    .filter(([key]) => `${registry}/${repository}/`.startsWith(`${scopeOf(key)}/`))
    .sort(([a], [b]) => scopeOf(b).length - scopeOf(a).length)[0]?.[1]
}

function fromLogin(entry: v.InferOutput<typeof login> | undefined): Credentials | undefined {
  if (entry?.identitytoken) return { refreshToken: entry.identitytoken }
  const pair = /^(.*?):(.*)$/s.exec(Buffer.from(entry?.auth ?? '', 'base64').toString())
  const [, username = entry?.username, password = entry?.password ?? ''] = pair ?? []
  return username ? { username, password } : undefined
}

async function askHelper(program: string, server: string, env: Environment): Promise<Credentials | undefined> {
  const helper = spawn(program, ['get'], {
    env,
    stdio: ['pipe', 'pipe', 'inherit'],
    signal: AbortSignal.timeout(HELPER_WITHIN_MS),
  })
  // A helper may end without reading. Its exit status then says why.
  helper.stdin.on('error', () => undefined).end(server)
  const [output] = await Promise.all([text(helper.stdout), once(helper, 'close')]).catch((error: unknown) => {
    throw new Error(`your login names the helper ${program}, which cannot be run: ${messageOf(error)}`)
  })
  if (helper.exitCode !== 0 && /credentials not found/i.test(output)) return undefined
  if (helper.exitCode !== 0) throw new Error(`${program} has failed: ${output.trim().slice(0, 200)}`)
  const { success, output: answer } = v.safeParse(helperAnswer, output)
  if (!success) throw new Error(`${program} did not answer with credentials`)
  if (answer.Username === '<token>') return { refreshToken: answer.Secret }
  return answer.Secret === '' ? undefined : { username: answer.Username, password: answer.Secret }
}
