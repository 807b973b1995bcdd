// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { homeAliases } from './home-paths.ts'

test('an earlier path of a home never lies in or above another mount or alias', () => {
  const homeIn = (folder: string): string => `${folder}/nestri/homes/a`
  const refused = [
    '/usr/lib',
    '/etc',
    '/proc',
    '/dev',
    '/run/nestri-runner',
    '/tmp/.X11-unix',
    '/games',
    '/$a',
    homeIn('/old'),
  ]
  const paths = [homeIn('/old'), ...refused.map(homeIn), '/home/nestri', homeIn('/run/media/disk')]
  assert.deepEqual(homeAliases(paths, ['/games', '/home/nestri/roms']), ['/old', '/run/media/disk'].map(homeIn))
})
