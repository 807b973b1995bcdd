// SPDX-License-Identifier: Apache-2.0
// The dashboard's table of lagging rooms, with real runners, a relay, players in Chromium and a real Prometheus. Game and
// node come from the operator's metrics code, with rooms that are made up to match.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { pause, waitFor } from '@nestri/runtime'
import { lagTableQuery, startPrometheus } from '@nestri/cluster'
import '@nestri/testing/end-process'
import { X11_CLOCK } from '../support/config.ts'
import {
  descendants,
  openBrowser,
  openMediaProxies,
  openPage,
  openRelay,
  openRunner,
  SMALL_WINDOW,
  startOurs,
} from '../support/index.ts'

/** A browser that is short of CPU answers late, which the relay cannot tell from a long line. */
const CHEAP_TO_DECODE = { VIDEO_BITRATE: '1000', VIDEO_BITRATE_MAX: '1000' }
const SMALL = { ...CHEAP_TO_DECODE, RESOLUTION: '768x432', FRAMERATE: '10' }
const DEMANDING = {
  ...CHEAP_TO_DECODE,
  RESOLUTION: '1920x1080',
  FRAMERATE: '60',
  VIDEO_LATENCY_CONTROL: 'highest-quality',
}
const ROOMS = {
  // It holds a rate of its own, far below the room's.
  healthy: { env: { ...SMALL, FRAMERATE: '15' }, game: `${X11_CLOCK} --fps 6` },
  lossy: { env: SMALL },
  still: { env: SMALL, game: 'sleep infinity' },
  unwatched: { env: SMALL },
  // The same rate, but it takes all the CPU that it gets.
  crawling: { env: { ...SMALL, FRAMERATE: '15' }, game: `sh -c 'nice sha1sum /dev/zero & exec ${X11_CLOCK} --fps 6'` },
  slow: { env: DEMANDING },
}
/** One a second. */
const SCRAPES = 45
const NICE = 10
/** An ordinary user may change a session's nice value ten times a second. */
const AUTOGROUP_EVERY_MS = 110
const WAIT = { deadlineMs: 120_000, everyMs: 1_000 }

/** Two rooms take all the CPU that they get, which would make the other rooms lag too. */
async function lowerPriority(runner: number, programs: RegExp): Promise<void> {
  await waitFor(() => descendants(runner, programs).length > 0, { what: 'the busy program', ...WAIT })
  for (const pid of descendants(runner, programs)) {
    // Where the kernel schedules by session, only the session's own nice value counts against other sessions.
    spawnSync('sh', ['-c', `echo ${NICE} >/proc/${pid}/autogroup; renice ${NICE} $(ls /proc/${pid}/task)`])
    await pause(AUTOGROUP_EVERY_MS)
  }
}

test('the table names a slow encoder, a lossy line and a slow game, and no healthy, still or unwatched room', async (t) => {
  await using stack = new AsyncDisposableStack()
  const relay = stack.use(await openRelay())
  const operator = stack.use(startOurs('operator/test/support/sample-metrics-main.ts', {}, Object.keys(ROOMS)))
  for (const [name, options] of Object.entries(ROOMS)) {
    const runner = stack.use(await openRunner(relay, { room: `play.${name}`, ...options }))
    const pid = runner.child.pid ?? assert.fail('no runner')
    if (name === 'slow') await lowerPriority(pid, /./)
    if (name === 'crawling') await lowerPriority(pid, /^sha1sum/)
  }
  const line = stack.use(await openMediaProxies(relay, 'play.lossy'))
  const browser = stack.use(await openBrowser())
  const lossy = await line.openPage(browser, 'player')
  await lossy.setViewportSize(SMALL_WINDOW)
  const pages = [lossy]
  for (const name of ['healthy', 'still', 'crawling', 'slow'])
    pages.push(await openPage(browser, await relay.link(`play.${name}`, 'player'), SMALL_WINDOW))
  for (const page of pages) {
    await page.waitForFunction(() => (document.querySelector('video')?.currentTime ?? 0) > 0, null, {
      timeout: WAIT.deadlineMs,
    })
    await page.mouse.click(SMALL_WINDOW.width / 2, SMALL_WINDOW.height / 2)
  }
  line.impair({ loss: 0.08 })
  const { query } = stack.use(
    await startPrometheus([
      { port: relay.metricsPort, labels: { namespace: 'play', pod: 'relay-0' } },
      {
        port: await waitFor(() => Number(operator.lines[0]) || undefined, { what: 'a port', ...WAIT }),
        labels: { pod: 'operator-0' },
      },
    ]),
  )
  const play = async (): Promise<boolean> => {
    for (const page of pages) await page.keyboard.press('a')
    return (
      (await query(`count_over_time(nestri_relay_room_frames_per_second[2m]) >= ${SCRAPES}`)).length === pages.length
    )
  }
  await waitFor(play, { what: 'enough scrapes of the watched rooms', ...WAIT })

  for (const { metric, value } of await query('quantile_over_time(0.5, nestri_relay_room_lag_ratio[2m]) > 0.2'))
    t.diagnostic(`${metric['room']} ${metric['cause']} ${Number(value[1]).toFixed(2)}`)
  const table = await query(await lagTableQuery())
  assert.deepEqual(
    table.map(({ metric: { room, cause, game, node } }) => [room, cause, game, node].join(' ')).toSorted(),
    ['play.crawling game demo gpu-1', 'play.lossy line demo gpu-1', 'play.slow encoder demo gpu-1'],
  )
  const ratios = table.map(({ value }) => Number(value[1]))
  assert.deepEqual(
    ratios,
    ratios.toSorted((a, b) => b - a),
    'worst first',
  )

  line.impair({ loss: 0 })
  await lossy.close()
  const areGone = async (): Promise<boolean> =>
    (await query('{pod="relay-0",room=~"play.(lossy|unwatched)"}')).length === 0
  await waitFor(areGone, { what: 'the end of the series of rooms without viewers', ...WAIT })
})
