// SPDX-License-Identifier: Apache-2.0
// Real keys and certificates for the gateway's tests.

import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readIdentity } from '../src/pairing/identity.ts'
import type { Identity } from '../src/pairing/identity.ts'

/** @param files replace the generated ones */
export async function newIdentity(algorithm = 'rsa:2048', files: Record<string, string> = {}): Promise<Identity> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-gateway-'))
  const words = `req -x509 -newkey ${algorithm} -nodes -subj /CN=test -keyout tls.key -out tls.crt`
  execFileSync('openssl', words.split(' '), { cwd: folder.path, stdio: 'ignore' })
  for (const [name, text] of Object.entries({ secret: 'made-up-made-up-made-up\n', ...files }))
    writeFileSync(join(folder.path, name), text)
  return await readIdentity(folder.path)
}
