// SPDX-License-Identifier: Apache-2.0
// Unmodified OpenGL programs on a test card, in the system of the runner's image: the player sees the same picture with
// direct frames as through Xvfb.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as wait } from 'node:timers/promises'
import { openTestGpu } from '@nestri/gpu-drivers'
import { waitFor } from '@nestri/runtime'
import { look, showsPicture } from '../support/game-picture.ts'
import { START_MS } from '../support/pc/runner.ts'
import { cardInImage } from './card-in-image.support.ts'
import { play, type Playing, skip } from './direct3d.support.ts'

const LINUX = { NESTRI_FLAVOR: 'custom' }
const GAMES = {
  'Extreme Tux Racer': { ...LINUX, NESTRI_LAUNCH_CMD: '/usr/games/etr' },
  "SDL's renderer": {
    ...LINUX,
    NESTRI_LAUNCH_CMD: '/usr/libexec/installed-tests/SDL2/testgeometry --geometry 640x360',
  },
  'Direct3D 11 in Wine': {},
}
/** Tux Racer's menu has falling snow, which the median of some frames leaves out. */
const LOOKS = 9
/** Two runs differ by their snow and by the encoder's noise. */
const MIN_PSNR_DB = 38

async function stillPicture({ page, info }: Playing, isDirect: boolean): Promise<number[]> {
  await showsPicture(page, START_MS)
  if (isDirect)
    await waitFor(async () => (await info())?.encoder?.directFrames, { what: 'direct frames', deadlineMs: START_MS })
  else await wait(5_000)
  const looks: number[][] = []
  for (; looks.length < LOOKS; await wait(300)) looks.push(await look(page))
  assert.equal((await info())?.stats?.isDirect ?? false, isDirect)
  return (looks[0] ?? []).map((_, at) => looks.map((one) => one[at] ?? 0).sort((a, b) => a - b)[LOOKS >> 1] ?? 0)
}

function psnrDb(first: readonly number[], second: readonly number[]): number {
  const errors = first.flatMap((level, at) => (at % 4 === 3 ? [] : (level - (second[at] ?? 0)) ** 2))
  return 10 * Math.log10((255 ** 2 * errors.length) / errors.reduce((sum, error) => sum + error))
}

for (const [name, game] of Object.entries(GAMES)) {
  test(`${name} looks the same with direct frames as through Xvfb`, { skip }, async (t) => {
    using gpu = await openTestGpu(['nvidia-h200'], {}, { draws: true })
    const { env: ofCard, binds } = cardInImage(gpu)
    const env = { ...ofCard, ...game, RESOLUTION: '640x360' }
    const pictures: number[][] = []
    for (const off of [undefined, { GAME_ENV_DISABLE_NESTRI_DIRECT_FRAMES: '1' }]) {
      const keep = async (room: Playing) => void pictures.push(await stillPicture(room, off === undefined))
      await play('probe.exe full=640x360', { ...env, ...off }, keep, binds)
    }
    const db = psnrDb(pictures[0] ?? [], pictures[1] ?? [])
    t.diagnostic(`${db.toFixed(1)} dB`)
    assert.ok(db >= MIN_PSNR_DB, `the two pictures agree to ${db} dB`)
  })
}
