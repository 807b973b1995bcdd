// SPDX-License-Identifier: Apache-2.0
// The seccomp profile for sandboxes, and the Compose file that uses it. e2e/cluster/launchers.test.ts runs games under it.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { test } from 'node:test'
import { fromStreamerEnv } from '@nestri/protocol'
import { parse } from 'yaml'
import { ROOT } from '../support/config.ts'

const PROFILE = `${ROOT}charts/nestri/files/seccomp/sandbox.json`

test('the profile allows what a sandbox needs, also in 32 bits, and none of the usual ways into the kernel', () => {
  const { defaultAction, architectures, syscalls } = JSON.parse(readFileSync(PROFILE, 'utf8')) as {
    defaultAction: string
    architectures: string[]
    syscalls: { names: string[] }[]
  }
  const allowed = syscalls.flatMap(({ names }) => names)
  assert.equal(defaultAction, 'SCMP_ACT_ERRNO')
  assert.ok(architectures.includes('SCMP_ARCH_X86'))
  for (const name of ['unshare', 'mount', 'pivot_root', 'socketcall']) assert.ok(allowed.includes(name), name)
  const risky = /^(bpf|keyctl|add_key|io_uring|userfaultfd|perf_event|fsconfig|open_by_handle|kexec|\w+_module)/
  assert.deepEqual(
    allowed.filter((name) => risky.test(name)),
    [],
  )
})

test('the Compose file for launchers names that profile, and has an environment that a runner accepts', () => {
  const text = readFileSync(`${ROOT}examples/compose-launcher.yaml`, 'utf8').replaceAll(/\$\{\w+:-([^}]*)\}/g, '$1')
  const { services } = parse(text, { schema: 'failsafe' }) as {
    services: { runner: { environment: Record<string, string>; security_opt: string[] } }
  }
  const path = /^seccomp=(.*)$/m.exec(services.runner.security_opt.join('\n'))?.[1] ?? ''
  assert.equal(resolve(ROOT, 'examples', path), PROFILE)
  const { settings, problems } = fromStreamerEnv(services.runner.environment)
  assert.deepEqual([problems, settings.allowSandbox], [[], true])
})
