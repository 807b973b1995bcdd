// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isAsShown } from './expected-output.ts'

test('output may differ from a guide only in what it leaves out, in ages and in addresses', () => {
  const shown = 'NAME  AGE  URL\n…\nracer  48s  http://192.0.2.10:31234/?room=a#token=…\n'
  const printed = 'NAME AGE URL\nracer 2m3s http://10.0.0.2:30001/?room=a#token=x'
  assert.ok(isAsShown(printed, shown))
  assert.ok(isAsShown(printed.replace('\n', '\ndoom\n\n'), shown))
  for (const wrong of [
    printed.replace('racer', 'doom'),
    printed.replace('?', ''),
    `Warning\n${printed}`,
    `${printed}\nmore`,
  ])
    assert.ok(!isAsShown(wrong, shown), wrong)
})
