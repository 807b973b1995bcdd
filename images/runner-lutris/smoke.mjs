// SPDX-License-Identifier: Apache-2.0
// Lutris finds its Python modules and GTK's bindings. Its window is tested in a pod (e2e/cluster/launchers.test.ts),
// because it contacts its servers as soon as it opens.

import assert from 'node:assert/strict'

const IMPORT = 'import lutris.gui.widgets.utils; print("Lutris", lutris.__version__)'

/** @param {import('../../scripts/images/smoke.mjs').Bench} bench */
export async function smoke({ start, say }) {
  const lutris = await start('runner-lutris', {
    command: ['/bin/sh', '-ec', `command -v lutris; python3 -c '${IMPORT}'`],
  })
  assert.equal((await lutris.ended).code, 0, lutris.lastLines())
  say(lutris.lines.at(-1))
}
