// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Moves a program's clock to the time of a recording, so that its invites and devices have not expired:
// NODE_OPTIONS=--import=URL#SHIFT_MS. A data: URL of this file also works in a sandbox.

const shiftMs = Number(new URL(import.meta.url).hash.slice(1))
const realNow = Date.now
Date.now = () => realNow() + shiftMs
globalThis.Date = new Proxy(Date, {
  construct: (Real, args) => /** @type {Date} */ (Reflect.construct(Real, args.length === 0 ? [Date.now()] : args)),
})
