// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Site } from '../../test/site.ts'
import { PER_MINUTE } from './rates.ts'

test("a correct invite works after a stranger's wrong ones from the same address", async () => {
  await using site = await Site.open()
  const { secret } = await site.host.send('invite', { name: 'Ada' })
  const guess = async (): Promise<string> => await site.client().attempt('read-invite', { secret: 'x'.repeat(22) })
  for (let i = 0; i < PER_MINUTE['wrong links']; i++) assert.equal(await guess(), 'ERR_INVITE')
  for (const command of ['read-invite', 'accept-invite'] as const) {
    assert.equal(await guess(), 'ERR_TOO_OFTEN')
    assert.equal(await site.client().attempt(command, { secret }), 'ok')
  }
})

test('a correct code is refused after too many wrong ones', async () => {
  await using site = await Site.open()
  const { code } = await site.client().send('new-code', {})
  const wrong = (code.startsWith('B') ? 'C' : 'B') + code.slice(1)
  for (let i = 0; i < PER_MINUTE['wrong codes']; i++) await site.host.attempt('read-code', { code: wrong })
  assert.equal(await site.host.attempt('confirm-code', { code }), 'ERR_TOO_OFTEN')
})
