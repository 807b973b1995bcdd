// SPDX-License-Identifier: Apache-2.0
// The oldest browsers that the pages support. The build lowers syntax for them, and page.test.ts checks the rest.

/** `id` is a browser's name in MDN's compatibility data, and `target` that in Vite. */
export const BROWSERS: readonly { name: string; id: string; target: string; version: number }[] = [
  { name: 'Chromium', id: 'chrome', target: 'chrome', version: 94 },
  { name: 'Chromium', id: 'chrome_android', target: 'chrome', version: 94 },
  { name: 'Firefox', id: 'firefox', target: 'firefox', version: 140 },
  { name: 'Safari', id: 'safari', target: 'safari', version: 16 },
  { name: 'iOS', id: 'safari_ios', target: 'ios', version: 16 },
]
