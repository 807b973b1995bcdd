// SPDX-License-Identifier: Apache-2.0
// What the files of a release mean on one machine: which rooms `npm start` takes, what environments set, and the certificate that
// `npm start -- --lan` keeps.

import { spawnSync } from 'node:child_process'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import {
  fromRelayEnv,
  fromStreamerEnv,
  gatewayEnv,
  IGNORED_STREAMER_NAMES,
  operatorEnv,
  parseEnv,
  portalEnv,
  relayEnv,
  streamerEnv,
  variableNames,
} from '@nestri/protocol'
import type { Environment } from '@nestri/protocol'
import { NODE, ROOT } from '../support/config.ts'

/** Writes `rooms.json`, `settings.json`, `variables.json` and `lan/` into `out`. */
export async function recordMachine(out: string): Promise<void> {
  const files = (await readdir(join(out, 'rooms'))).sort()
  const taken = files.map((file): [string, boolean] => [file, isTaken(join(out, 'rooms', file))])
  await write(join(out, 'rooms.json'), Object.fromEntries(taken))

  const environments = (await readdir(join(out, 'environment'))).filter((file) => file.endsWith('.env')).sort()
  const settings = environments.map(async (file): Promise<[string, object]> => {
    return [file, settingsOf(file, environmentOf(await readFile(join(out, 'environment', file), 'utf8')))]
  })
  await write(join(out, 'settings.json'), Object.fromEntries(await Promise.all(settings)))

  // Programs of the release end where they meet another name that begins with NESTRI_.
  const names = [...variableNames(streamerEnv), ...variableNames(relayEnv)]
  await write(
    join(out, 'variables.json'),
    [...names, ...IGNORED_STREAMER_NAMES].filter((name) => name.startsWith('NESTRI_')),
  )

  // The launcher's own module: no command makes the certificate without opening the machine to its network.
  const module = join(ROOT, 'local', 'src', 'network', 'certificate.ts')
  const { openCertificate } = (await import(module)) as { openCertificate: (options: object) => Promise<unknown> }
  const path = process.env['PATH'] ?? ''
  await openCertificate({ folder: join(out, 'lan'), addresses: ['192.0.2.10'], nowUnixMs: Date.now(), path })
}

async function write(file: string, value: object): Promise<void> {
  await writeFile(file, `${JSON.stringify(value, undefined, 2)}\n`)
}

/** Whether `npm start -- FILE --check` is content. */
function isTaken(file: string): boolean {
  const { status, stdout, stderr } = spawnSync(
    NODE,
    ['--conditions=source', join(ROOT, 'local', 'src', 'main.ts'), file, '--check'],
    { encoding: 'utf8' },
  )
  process.stderr.write(`${stdout}${stderr}`)
  return status === 0
}

/** The variables of a file as Compose and systemd read it. */
function environmentOf(text: string): Environment {
  return Object.fromEntries([...text.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value]))
}

/** @throws Error where a value is wrong */
function settingsOf(file: string, env: Environment): object {
  const other = parseEnv(
    file.startsWith('portal') ? portalEnv : file.startsWith('gateway') ? gatewayEnv : operatorEnv,
    env,
  )
  const { settings, problems } = file.startsWith('relay')
    ? fromRelayEnv(env)
    : file.startsWith('runner')
      ? fromStreamerEnv(env)
      : { settings: other.values, problems: other.problems }
  if (problems.length > 0) throw new Error(`${file}: ${JSON.stringify(problems)}`)
  return settings
}
