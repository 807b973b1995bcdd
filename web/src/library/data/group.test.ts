// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SessionView } from '@nestri/protocol/library'
import { isScreenOnly } from './group.ts'

const SESSION: SessionView = {
  id: 'portal-0',
  game: 'kart',
  title: 'Kart',
  step: 'ready',
  sinceUnixMs: 0,
  isOpen: false,
  screen: { device: 'tv', isOnly: true },
  visitors: [{ id: 'a', role: 'player', isHere: true, asks: false, phone: {} }],
}

test('a screen plays again when the last phone is gone, unless another device has taken the game over', () => {
  const alone = { ...SESSION, visitors: [] }
  assert.equal(isScreenOnly(SESSION, 'tv'), true)
  assert.equal(isScreenOnly(alone, 'tv'), false)
  assert.equal(isScreenOnly({ ...alone, shownOn: 'laptop' }, 'tv'), undefined)
  assert.equal(isScreenOnly({ ...alone, screen: { device: 'phone', isOnly: false } }, 'tv'), undefined)
})
