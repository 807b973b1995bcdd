// SPDX-License-Identifier: Apache-2.0
// Which cluster everything runs against where the user names one.

import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { clusterTarget } from '../src/target.ts'

/** Points KUBECONFIG to a file with this text for one test. */
async function withKubeconfig(t: TestContext, text: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-target-'))
  const file = join(folder, 'config')
  const before = process.env['KUBECONFIG']
  t.after(async () => {
    if (before === undefined) delete process.env['KUBECONFIG']
    else process.env['KUBECONFIG'] = before
    await rm(folder, { recursive: true })
  })
  if (text !== '') await writeFile(file, text)
  process.env['KUBECONFIG'] = `${file}:/somewhere/else`
  return file
}

const config = (context: string): string => `
apiVersion: v1
kind: Config
current-context: ${context}
contexts: [{name: kind-a, context: {cluster: c}}, {name: other, context: {cluster: c}}]
clusters: [{name: c, cluster: {server: "https://192.0.2.7:6443"}}]
`

test('the first file of KUBECONFIG names the cluster, and nothing is brought up', async (t) => {
  const file = await withKubeconfig(t, config('other'))
  const target = await clusterTarget()
  assert.deepEqual(
    [target.kubeconfig, target.own, target.cluster, target.nodeAddress],
    [file, false, undefined, '192.0.2.7'],
  )
  await assert.rejects(target.loadImages(['a.tar']), {
    code: 'ERR_CLUSTER',
    message: /context "other"/,
    hint: /Push the images to a registry/,
  })
})

test('images reach a cluster of kind through kind', async (t) => {
  await withKubeconfig(t, config('kind-a'))
  const target = await clusterTarget()
  // Where kind is not installed, or knows no such cluster.
  await assert.rejects(target.loadImages(['/nowhere/a.tar']), /^Error: kind load image-archive \/nowhere\/a\.tar/)
})

test('a file that is missing, is none or names no cluster is told', async (t) => {
  const file = await withKubeconfig(t, '')
  await assert.rejects(clusterTarget(), { code: 'ERR_CLUSTER', message: /there is no such file/ })
  for (const text of ['[', 'words', ' ']) {
    await withKubeconfig(t, text)
    await assert.rejects(clusterTarget(), { code: 'ERR_CLUSTER', message: /which is no kubeconfig/ })
  }
  process.env['KUBECONFIG'] = dirname(file)
  await assert.rejects(clusterTarget(), { code: 'ERR_CLUSTER', message: /which is no file that can be read/ })
  await withKubeconfig(t, config('none'))
  await assert.rejects(clusterTarget(), { code: 'ERR_CLUSTER', message: /the current context "none"/ })
})
