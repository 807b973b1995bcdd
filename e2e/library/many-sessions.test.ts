// SPDX-License-Identifier: Apache-2.0
// The launcher's memory stays level over 200 sessions. Its resident size also follows V8's choice of when to collect, so
// this measures what is left after a collection.

import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { PortalClient } from '../released/record-portal-client.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { until } from '../support/library/pages.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'

const SESSIONS = 200
/** Until here, V8 still compiles code, and bounded lists fill up. */
const WARM_SESSIONS = 50
const MAX_GROWTH_MIB = 2
/** Each may start six sessions a minute. */
const PEOPLE = ['Ada', 'Ben', 'Cy', 'Dee']
const REPORTER = `import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
if (process.argv[1].endsWith('local/src/main.ts')) process.on('SIGUSR2', () => {
  setFlagsFromString('--expose-gc')
  runInNewContext('gc')()
  console.log('memory ' + JSON.stringify(process.memoryUsage()))
})`

/** A fast machine reaches the limit of starts, and then waits for the next minute. */
async function play(client: PortalClient, player: string): Promise<void> {
  const attempt = async () => {
    const exchange = await client.ask(player, 'play', { game: 'diary' })
    return exchange.answer['code'] !== 'ERR_TOO_OFTEN' && exchange
  }
  const { status, answer } = await waitFor(attempt, { what: 'an allowed start', deadlineMs: 90_000, everyMs: 1_000 })
  assert.equal(status, 200, JSON.stringify(answer))
}

test(`the launcher keeps nothing of ${SESSIONS} sessions`, { timeout: 38 * 60_000 }, async (t) => {
  const runner = { launchCommand: ['sh', '-c', 'date >>~/save; exec xev'] }
  await using site = await openMachineSite({
    games: [gameObject('diary', 'Diary', { room: { ...SMALL_ROOM, runner } })],
    env: { NODE_OPTIONS: `--import=data:text/javascript;base64,${btoa(REPORTER)}` },
  })
  const { child, lines } = site.launcher()
  const [origin = '', secret] = site.hostLink.split('/#invite=')
  const client = new PortalClient(origin)
  const { cookie: host } = await client.send('', 'accept-invite', { secret })
  const players: string[] = []
  for (const name of PEOPLE) players.push(await client.admit(host, { name }))

  const measure = async (sessions: number) => {
    await until('the end of the room', async () => (await site.countRooms()) === 0)
    const seen = lines.length
    process.kill(child.pid ?? assert.fail('no launcher'), 'SIGUSR2')
    const line = await until('the report', async () => lines.slice(seen).find((one) => one.startsWith('memory ')))
    const { rss, heapUsed, external } = JSON.parse(line.slice('memory '.length)) as NodeJS.MemoryUsage
    const [liveMiB, descriptors] = [(heapUsed + external) / 2 ** 20, readdirSync(`/proc/${child.pid}/fd`).length]
    t.diagnostic(
      `${sessions} sessions: ${liveMiB.toFixed(1)} MiB live, ${Math.round(rss / 2 ** 20)} MiB resident, ${descriptors} descriptors`,
    )
    return liveMiB
  }
  const warmMiB: number[] = []
  for (let sessions = 1; sessions <= SESSIONS; sessions++) {
    const player = players[sessions % players.length] ?? ''
    await play(client, player)
    await client.events(player, ({ state }) => state?.session?.step === 'ready')
    await client.send(player, 'end')
    if (sessions >= WARM_SESSIONS && sessions % 25 === 0) warmMiB.push(await measure(sessions))
  }
  // A single reading varies by more than 1 MiB, so the medians of three are compared.
  const middle = (three: number[]) => three.toSorted((a, b) => a - b)[1] ?? NaN
  const growthMiB = middle(warmMiB.slice(-3)) - middle(warmMiB.slice(0, 3))
  assert.ok(growthMiB < MAX_GROWTH_MIB, `it grew by ${growthMiB.toFixed(1)} MiB`)
})
