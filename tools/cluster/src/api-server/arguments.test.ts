// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { apiServerArguments, etcdArguments } from './arguments.ts'

test('etcd listens on no port, and kube-apiserver finds it in the folder', () => {
  const urls = etcdArguments('/tmp/x').filter((flag) => flag.includes('://'))
  assert.equal(urls.length, 5)
  for (const flag of urls) assert.match(flag, /unix:\/\/\/tmp\/x\/(etcd|peer)\.sock$/)
  const flags = apiServerArguments({ folder: '/tmp/x', port: 20_001, audit: false, flags: [] })
  assert.ok(flags.includes('--etcd-servers=unix:///tmp/x/etcd.sock'))
  assert.ok(flags.includes('--bind-address=127.0.0.1') && flags.includes('--secure-port=20001'))
  assert.ok(!flags.some((flag) => flag.startsWith('--audit')))
})

test("the audit log is written before a request ends, and a caller's flags come last", () => {
  const flags = apiServerArguments({ folder: '/tmp/x', port: 20_001, audit: true, flags: ['--v=4'] })
  assert.ok(flags.includes('--audit-log-path=/tmp/x/audit.log') && flags.includes('--audit-log-mode=blocking'))
  assert.equal(flags.at(-1), '--v=4')
})
