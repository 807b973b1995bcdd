// SPDX-License-Identifier: Apache-2.0
// The RetroArch image, which only some journeys need.

import assert from 'node:assert/strict'
import type { Cluster } from '@nestri/cluster'
import { buildImages, loadBuilt } from '@nestri/deploy'
import { ROOT } from '../config.ts'
import type { Suite } from './suite.ts'

/** Adds it to the suite's images unless it is there. Returns the cluster, which must be one of our own. */
export async function withRetroArch({ cluster, images }: Suite): Promise<Cluster> {
  assert.ok(cluster, 'this journey loads an image, so it needs a cluster of its own')
  if (images['runner-retroarch'] !== undefined) return cluster
  const built = await buildImages(`${ROOT}scripts/images.mjs`, ['runner-retroarch'], console.log)
  Object.assign(images, await loadBuilt({ cluster, loadImages: async (all) => await cluster.loadImages(all) }, built))
  return cluster
}
