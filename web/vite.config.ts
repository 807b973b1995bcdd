// SPDX-License-Identifier: Apache-2.0
// Builds the pages into dist/: one HTML file and hashed assets. There are no inline scripts or styles, which allows a
// strict Content-Security-Policy. Paths are relative, so the pages work behind a proxy's path prefix.

import { defaultClientConditions, type UserConfig } from 'vite'
import { BROWSERS } from './compat/browsers.ts'

const config: UserConfig = {
  root: import.meta.dirname,
  base: './',
  resolve: { conditions: ['source', ...defaultClientConditions] },
  build: {
    outDir: 'dist',
    emptyOutDir: true,
    target: [...new Set(BROWSERS.map(({ target, version }) => target + version))],
    // A data: URL would need an exception in the policy.
    assetsInlineLimit: 0,
    // The notices of the bundled libraries. Relays serve text files, but no Markdown.
    license: { fileName: 'licences.txt' },
    modulePreload: { polyfill: false },
    reportCompressedSize: true,
  },
}

export default config
