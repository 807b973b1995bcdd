// SPDX-License-Identifier: Apache-2.0
// Text from a phone's keyboard arrives whole in a text field of Wine, on both desktops and with several layouts.

import { execFileSync } from 'node:child_process'
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { PHONE } from '../support/library/controller.ts'
import { buildChecks, READ_REPORTS, typesWhole } from '../support/pc/checks.ts'
import { DESKTOPS, openWindowsRooms } from '../support/pc/runner.ts'
import type { WindowsRooms } from '../support/pc/runner.ts'
import { NEEDS_ROOT } from '../support/pc/system.ts'

const range = (first: number, count: number): string =>
  String.fromCodePoint(...Array.from({ length: count }, (_, at) => first + at))
const LINES = [
  'Jörg ABCD-1234 データ',
  range(0x20, 95),
  'Ärger ÖÜß éÈñ €£ Ведьма Ωμέγα 한글 中文 🎮',
  // More different characters than the spare keys hold.
  range(0x3041, 80),
]

describe('typed text in Wine', { skip: NEEDS_ROOT }, () => {
  let rooms: WindowsRooms

  before(async () => {
    rooms = await openWindowsRooms()
    copyFileSync(await buildChecks(32), join(rooms.gameFolder, 'checks.exe'))
  })
  after(async () => await rooms?.[Symbol.asyncDispose]())

  const reports = async (): Promise<string> =>
    execFileSync('sh', ['-c', READ_REPORTS], { cwd: rooms.home, encoding: 'utf8' })

  for (const [desktop, capture] of DESKTOPS) {
    for (const [layout, locale] of Object.entries({ us: 'C', de: 'de_DE', fr: 'ja_JP', ru: 'ru_RU' })) {
      test(`${desktop}: capitals, symbols and other scripts arrive with the layout ${layout} in ${locale}`, async () => {
        const env = { NESTRI_CAPTURE: capture, NESTRI_KEYBOARD_LAYOUT: layout, GAME_ENV_LANG: `${locale}.UTF-8` }
        await rooms.play('checks.exe field', env, async (phone) => await typesWhole(phone, LINES, reports), PHONE)
      })
    }
  }
})
