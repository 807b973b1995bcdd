// SPDX-License-Identifier: Apache-2.0
// Rooms in the virtual GPU machine, with relay and browser outside of it.

import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { PROJECT } from '../../scripts/images/inside.mjs'
import { ROOT } from '../support/config.ts'
import { type GpuMachine, type Job, OUTSIDE, startGpuMachine } from '../support/gpu-machine.ts'
import { inboundStats, openBrowser, openPage, openRelay, type Relay, runnerEnv } from '../support/index.ts'

const LOGS = join(ROOT, 'build', 'log')
const RUNNER = ['/usr/local/bin/node', '/opt/nestri/streamer/dist/src/runner/main.js']
/** The X11 test program, which draws what reaches it. */
export const CLOCK: string = `${PROJECT}/streamer/native/build/nestri-x11-clock`
/** Everything in the machine takes ten times as long, and thirty on a slow host. A card's trial may come first. */
const LIVE_MS = 420_000

type Env = Readonly<Record<string, string>>

export interface MachineRooms extends AsyncDisposable {
  machine: GpuMachine
  relay: Relay
  /** Starts a runner in the machine and waits until its room is live. */
  open: (room: string, env: Env) => Promise<Job & AsyncDisposable>
  /** Opens a player's page and waits for its video. */
  watch: (room: string) => Promise<Page>
}

/** Starts machine, relay and browser. */
export async function startMachineRooms(): Promise<MachineRooms> {
  await using stack = new AsyncDisposableStack()
  const relay = stack.use(await openRelay({ WEBRTC_NAT_IPS: `127.0.0.1,${OUTSIDE}` }))
  const browser = stack.use(await openBrowser())
  const machine = stack.use(await startGpuMachine())
  const owned = stack.move()
  return {
    machine,
    relay,
    open: async (room, env) => await openRoom(machine, relay, room, env),
    watch: async (room) => {
      const page = await openPage(browser, await relay.link(room, 'player'))
      await waitFor(async () => ((await inboundStats(page))?.framesDecoded ?? 0) > 5, {
        what: 'a picture',
        deadlineMs: 60_000,
      })
      return page
    },
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  }
}

async function openRoom(machine: GpuMachine, relay: Relay, room: string, env: Env): Promise<Job & AsyncDisposable> {
  const job = machine.start(RUNNER, {
    cwd: '/home/nestri',
    env: await runnerEnv(relay, {
      room,
      env: {
        RELAY_URL: `ws://${OUTSIDE}:${relay.port}`,
        NESTRI_CAPTURE: 'auto',
        RESOLUTION: '800x480',
        FRAMERATE: '10',
        // To end in order takes its time here, too.
        NESTRI_GRACE: '30',
        ...env,
      },
    }),
  })
  let ended = false
  void job.ended.then(() => {
    ended = true
  })
  // A room that is left running takes the time of the next one.
  const end = async (): Promise<void> => {
    job.signal('SIGTERM')
    await job.ended
    await mkdir(LOGS, { recursive: true })
    await writeFile(join(LOGS, `gpu-machine-${room}.log`), job.output())
  }
  await waitFor(
    async () => {
      if (ended) throw new Error('the runner has ended')
      return (await relay.room(room))?.state === 'live'
    },
    { what: `live room ${room}`, deadlineMs: LIVE_MS, everyMs: 500 },
  ).catch(async (error: unknown) => {
    await end()
    throw new Error(`${String(error)}\n${job.output().slice(-8_000)}`)
  })
  return { ...job, [Symbol.asyncDispose]: end }
}
