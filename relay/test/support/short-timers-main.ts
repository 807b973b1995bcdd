// SPDX-License-Identifier: Apache-2.0
// Preloaded into a relay under test (relay-process.ts): shortens timers and socket timeouts of given durations, so that a
// test need not wait them out. Only exact durations match, so a timeout that changes in the relay runs in real time again.

import { Socket } from 'node:net'

const shortened = JSON.parse(process.env['TEST_SHORT_TIMERS'] ?? '{}') as Record<number, number>

/** Wraps a function whose argument at `index` is a duration in ms. */
function shortening<F extends (...args: never[]) => unknown>(original: F, index: number): F {
  return new Proxy(original, {
    apply: (target, self, args: number[]): unknown =>
      Reflect.apply(
        target,
        self,
        args.map((value, at) => (at === index ? (shortened[value] ?? value) : value)),
      ),
  })
}

globalThis.setTimeout = shortening(setTimeout, 1)
// oxlint-disable-next-line typescript/unbound-method -- the proxy passes `this` on
Socket.prototype.setTimeout = shortening(Socket.prototype.setTimeout, 0)
