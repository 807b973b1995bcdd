// SPDX-License-Identifier: Apache-2.0
// A graphics card for the node of a test cluster: its device plugin hands out the VA-API test driver through CDI.

import assert from 'node:assert/strict'
import { chmod, chown, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { openTestGpu } from '@nestri/gpu-drivers'
import { runLocal, type Suite } from './suite.ts'

/** The cluster's device plugin has two of these. */
export const RESOURCE = 'example.com/resource'
/** As on Debian, only this group may open the render node. */
export const GROUP = 993
/** Where the node has the test driver. */
const ON_NODE = '/var/lib/test-gpu'

/** Makes both devices of the plugin a Radeon, and returns the path of its render node. */
export async function plugCardIn({ cluster }: Suite, stack: AsyncDisposableStack): Promise<string> {
  assert.ok(cluster, 'this journey changes the node, so it needs a cluster of its own')
  using gpu = await openTestGpu(['amd'])
  const folder = join(cluster.root, ON_NODE)
  await rm(folder, { recursive: true, force: true })
  await runLocal('cp', ['-a', gpu.folder, folder])
  const paths = {
    '': '/usr/src',
    '/root/dev/dri': '/dev/dri',
    '/root/sys/class': '/sys/class',
    '/root/sys/module': '/sys/module',
  }
  const containerEdits = {
    // Each pod keeps a registry of its own, as with a real card.
    env: gpu.withCards.slice(gpu.withCards.indexOf('env') + 1).filter((one) => !one.startsWith('GST_REGISTRY')),
    mounts: Object.entries(paths).map(([from, to]) => ({
      hostPath: ON_NODE + from,
      containerPath: to,
      options: ['bind'],
    })),
  }
  const file = `/proc/${await cluster.initPid()}/root/run/cdi/example.com.json`
  const replace = async (content: string): Promise<void> => {
    await writeFile(`${file}.new`, content)
    await rename(`${file}.new`, file)
  }
  const original = await readFile(file, 'utf8')
  await replace(JSON.stringify({ ...(JSON.parse(original) as object), containerEdits }))
  stack.defer(async () => await replace(original))
  const renderNode = join(folder, 'root/dev/dri/renderD128')
  await chown(renderNode, 0, GROUP)
  await chmod(renderNode, 0o660)
  return renderNode
}
