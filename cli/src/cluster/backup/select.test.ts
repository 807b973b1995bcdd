// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RESULT_FILES_NAME } from '@nestri/operator/api/home-jobs'
import { MANAGED_BY } from '@nestri/operator/api/labels'
import type { Saved } from './kinds.ts'
import { savesClaims, selectObjects } from './select.ts'

function claim(name: string, app: string): Saved {
  const labels = { 'app.kubernetes.io/managed-by': MANAGED_BY, 'app.kubernetes.io/name': app }
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name, labels } }
}

test("a backup has a home, and neither the claim of testers' files nor its content", () => {
  const [home, files] = [claim('ada-home', 'nestri-runner'), claim('nestri-result-files', RESULT_FILES_NAME)]
  assert.deepEqual([selectObjects([home, files]), savesClaims([home, files])], [[home], [home]])
})
