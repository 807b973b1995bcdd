// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { findUsersCluster } from './user-config.ts'

const folder = mkdtempSync(join(tmpdir(), 'nestri-user-config-'))
after(() => rmSync(folder, { recursive: true }))

function write(name: string, content: object | string): string {
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content), { mode: 0o700 })
  return join(folder, name)
}

function config(name: string, user: object = {}): string {
  return write(name, {
    'current-context': name,
    contexts: [{ name, context: { cluster: 'default', user: name, namespace: name } }],
    clusters: [{ name: 'default', cluster: { server: `https://${name}.example` } }],
    users: [{ name, user }],
  })
}

test('a KUBECONFIG list skips missing and empty files, and the first entry of a name wins', async () => {
  const env = { KUBECONFIG: [join(folder, 'gone'), '', write('empty', ''), config('one'), config('two')].join(':') }
  const found = async (choice: object): Promise<string> => {
    const { server, namespace } = await findUsersCluster({ env, ...choice })
    return `${server} ${namespace}`
  }
  assert.equal(await found({}), 'https://one.example one')
  assert.equal(await found({ context: 'two' }), 'https://one.example two')
  assert.equal(await found({ file: config('three') }), 'https://three.example three')
  await assert.rejects(found({ context: 'four' }), /has no context "four"/)
})

test('token files and plugins are found beside their kubeconfig, and a plugin is told the API version', async () => {
  write('token', 'of-file\n')
  write('plugin', `#!/bin/sh\ncase $KUBERNETES_EXEC_INFO in *example/v1*) echo '{"status":{"token":"'$1$B'"}}'; esac`)
  const exec = { apiVersion: 'example/v1', command: './plugin', args: ['of-'], env: [{ name: 'B', value: 'plugin' }] }
  for (const [name, user] of Object.entries({ 'of-file': { tokenFile: 'token' }, 'of-plugin': { exec } })) {
    const { credentials } = await findUsersCluster({ env: {}, file: config(name, user) })
    assert.equal((await credentials()).headers['Authorization'], `Bearer ${name}`)
  }
})

test('an unusable kubeconfig is named, without quoting it', async () => {
  await assert.rejects(findUsersCluster({ env: { HOME: folder } }), /\.kube\/config does not exist/)
  const file = write('broken', 'users: [\n token: secret: }')
  await assert.rejects(findUsersCluster({ env: {}, file }), /broken is not a kubeconfig(?!.*secret)/s)
  const exec = { command: './absent', installHint: 'Install it.' }
  const { credentials } = await findUsersCluster({ env: {}, file: config('no-plugin', { exec }) })
  await assert.rejects(credentials(), /absent cannot be run .* Install it\./)
})
