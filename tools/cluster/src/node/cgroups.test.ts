// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { makeCgroup, readCgroups, removeCgroup } from './cgroups.ts'
import type { Cgroups } from './cgroups.ts'

test('version 2 is used where it is alone, version 1 wherever it is', () => {
  const v2 = 'cgroup2 /sys/fs/cgroup cgroup2 rw 0 0'
  assert.deepEqual(readCgroups(v2), { version: 2, mounts: ['/sys/fs/cgroup'], beside: [] })
  const both = [
    'tmpfs /sys/fs/cgroup tmpfs rw 0 0',
    'cgroup /sys/fs/cgroup/cpu cgroup rw,cpu 0 0',
    'cgroup /sys/fs/cgroup/memory cgroup rw,memory 0 0',
    'cgroup2 /sys/fs/cgroup/unified cgroup2 rw 0 0',
    'cgroup2 /somewhere/else cgroup2 rw 0 0',
  ]
  assert.deepEqual(readCgroups(both.join('\n')), {
    version: 1,
    mounts: ['/sys/fs/cgroup/cpu', '/sys/fs/cgroup/memory'],
    beside: ['/sys/fs/cgroup/unified'],
  })
})

test('a machine without cgroups is told so', () => {
  assert.throws(() => readCgroups('tmpfs / tmpfs rw 0 0'), { code: 'ERR_CLUSTER', hint: /--privileged/ })
})

test('a version 2 root gives its children the controllers that pods need, or says which it cannot', async (t) => {
  // Folders and files stand in for the kernel's, which a machine with version 1 does not have.
  const root = await mkdtemp(join(tmpdir(), 'nestri-cgroups-'))
  t.after(async () => await rm(root, { recursive: true }))
  const cgroups = { version: 2 as const, mounts: [root], beside: [] }
  await writeFile(join(root, 'cgroup.controllers'), 'cpuset cpu io memory pids\n')
  await writeFile(join(root, 'cgroup.subtree_control'), 'cpuset cpu io memory\n')
  await makeCgroup(cgroups, 'nestri-a')
  assert.equal(await readFile(join(root, 'cgroup.subtree_control'), 'utf8'), '+pids')
  assert.ok((await stat(join(root, 'nestri-a'))).isDirectory())
  await writeFile(join(root, 'cgroup.controllers'), 'cpuset cpu memory pids\n')
  await assert.rejects(makeCgroup(cgroups, 'nestri-b'), {
    code: 'ERR_CLUSTER',
    message: /the cgroup controller io cannot be given to pods/,
  })
})

test('a cgroup is removed with all that is under it, wherever it is', async (t) => {
  const root = await mkdtemp(join(tmpdir(), 'nestri-cgroups-'))
  t.after(async () => await rm(root, { recursive: true }))
  await mkdir(join(root, 'cpu', 'nestri-a', 'kubepods', 'pod1'), { recursive: true })
  await mkdir(join(root, 'unified', 'nestri-a', 'kubepods'), { recursive: true })
  const cgroups = {
    version: 1 as const,
    mounts: [join(root, 'cpu'), join(root, 'memory')],
    beside: [join(root, 'unified')],
  }
  assert.equal(await removeCgroup(cgroups, 'nestri-a'), true)
  await assert.rejects(stat(join(root, 'cpu', 'nestri-a')))
  await assert.rejects(stat(join(root, 'unified', 'nestri-a')))
  assert.equal(await removeCgroup(cgroups, 'nestri-a'), false)
})

test('a hierarchy that cannot be written is told with what to do', async () => {
  const cgroups: Cgroups = { version: 1, mounts: [process.execPath], beside: [] }
  await assert.rejects(makeCgroup(cgroups, 'x'), { code: 'ERR_CLUSTER', message: /node\/x cannot be made/ })
})
