// SPDX-License-Identifier: Apache-2.0
// Fuzzes our native parsers with libFuzzer. The corpus grows in build/fuzz/, and an input that fails is saved there.

import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { LONG, ROOT } from '../support/index.ts'
import { installPackages } from '../support/real-games.ts'

const SECONDS = 600
const SHARED = 'packages/native'
/** By program and target, the sources under test. */
const TARGETS = {
  'streamer runner_input': [`${SHARED}/input/input_decoder.cpp`],
  'streamer runner_rtcp': ['streamer/native/publish/video_sender.cpp', `${SHARED}/rtp/srtp_cipher.cpp`],
  'view view_packets': [`${SHARED}/receive/rtcp.cpp`, `${SHARED}/receive/video_receiver.cpp`],
  'view view_frames': [],
  'gateway gateway_app': ['gateway/native/stream/app_session.cpp', `${SHARED}/input/input_sender.cpp`],
  'gateway gateway_room': [],
}
const LIBRARIES = ['gstreamer-1.0', 'libcrypto', 'libenet', 'libisal', 'opus']
const FLAGS =
  '-std=c++23 -g -O1 -fsanitize=fuzzer,address,undefined -fno-sanitize-recover=all -D_GLIBCXX_ASSERTIONS -DNESTRI_LIBFUZZER'

describe('fuzzing', { skip: !LONG && 'it runs in npm run verify:long', concurrency: 2 }, () => {
  const execute = promisify(execFile)
  before(async () => await installPackages(['clang-19', 'libclang-rt-19-dev']))

  for (const [title, sources] of Object.entries(TARGETS)) {
    const [program, name] = title.split(' ')
    test(`${name} survives ten minutes`, async (t) => {
      const folder = `${ROOT}build/fuzz/${name}`
      mkdirSync(`${folder}/corpus`, { recursive: true })
      const libraries = execFileSync('pkg-config', ['--cflags', '--libs', ...LIBRARIES], { encoding: 'utf8' })
      const files = [`${program}/native/tests/fuzz/${name}.cpp`, `${SHARED}/fuzz/driver.cpp`, ...sources]
      const flags = `${FLAGS} -Ipackages -I${program}/native ${libraries}`.trim().split(/\s+/)
      await execute('clang++-19', [...files, ...flags, '-o', `${folder}/fuzzer`], { cwd: ROOT })
      const limits = [`-max_total_time=${SECONDS}`, '-timeout=10', '-rss_limit_mb=2048', '-max_len=4096']
      const { stderr } = await execute('./fuzzer', ['corpus', ...limits], { cwd: folder, maxBuffer: 2 ** 27 })
      const done = /^#\d+\s+DONE\s+cov: \d+/m.exec(stderr)
      assert.ok(done, stderr.slice(-2_000))
      t.diagnostic(`${name}: ${done[0]}`)
    })
  }
})
