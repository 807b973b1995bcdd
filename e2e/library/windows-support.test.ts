// SPDX-License-Identifier: Apache-2.0
// Windows games find codecs, their language and their own libraries, in the sandbox of an ordinary user on Debian 13.

import { test } from 'node:test'
import { PHONE } from '../support/library/controller.ts'
import { newFriend } from '../support/library/pages.ts'
import { playsJapanese, playsMedia, playsModded, putChecks } from '../support/pc/checks.ts'
import { openPcLibrary } from '../support/pc/journeys.ts'
import { NEEDS_ROOT, openDebian13 } from '../support/pc/system.ts'

const OPTIONS = { skip: NEEDS_ROOT, timeout: 600_000 }

test("videos and music play, Japanese shows, a game's own libraries load, and a phone types", OPTIONS, async () => {
  await using system = await openDebian13(32)
  // GStreamer looks there for the instruments of MIDI files.
  await using library = await openPcLibrary(system, putChecks, { XDG_DATA_DIRS: '/usr/share' })
  const { site, host, pc } = library
  const phone = await newFriend(host, 'Ada', PHONE)
  await playsMedia(site, host)
  await playsJapanese(site, pc, phone)
  await playsModded(site, phone)
})
