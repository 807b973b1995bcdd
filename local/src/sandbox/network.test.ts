// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NETWORKS } from '@nestri/protocol/library'
import { chooseNetwork, desktopSocket, internetFilter } from './network.ts'

test('a game never gets more network than is wanted, and a notice if it gets less', () => {
  const cases = [
    [true, '@X0', undefined, 'none internet host'],
    [false, undefined, undefined, 'none internet host'],
    [false, '@X0', undefined, 'none internet internet'],
    [true, '@X0', 'no tun', 'none none host'],
    [false, '@X0', 'no tun', 'none none none'],
  ] as const
  for (const [hasLandlock, desktop, internetProblem, expected] of cases) {
    const chosen = NETWORKS.map((wanted) => chooseNetwork(wanted, { hasLandlock, internetProblem }, desktop))
    assert.equal(chosen.map(({ network }) => network).join(' '), expected)
    for (const [at, { network, notice }] of chosen.entries())
      assert.equal(notice === undefined, network === NETWORKS[at])
  }
})

test("a desktop's abstract sockets are found, and not those with a path", () => {
  assert.equal(desktopSocket('0: 2 0 1 1 1 7 /tmp/.X11-unix/X0\n0: 2 0 1 1 1 8 @nestri-lock\n'), undefined)
  assert.equal(desktopSocket('0: 2 0 1 1 1 7 @/tmp/.X11-unix/X0\n'), '@/tmp/.X11-unix/X0')
})

test("the filter refuses the router's public address, and takes nothing but addresses", () => {
  const rules = internetFilter(['203.0.113.7', '2001:db8::1', '; flush ruleset'])
  assert.match(rules, /ip daddr 203\.0\.113\.7 goto refuse/)
  assert.doesNotMatch(rules, /db8|flush/)
})
