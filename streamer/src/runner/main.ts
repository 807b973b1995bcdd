// SPDX-License-Identifier: Apache-2.0
// The runner's entry point. It runs one room's desktop, sound server, streamer and game as supervised processes. Its
// settings come only from environment variables. It reports its steps as JSON lines on standard output, and logs to
// standard error. `--doctor`, `--try-desktop` and `--try-room` test the machine instead.
// To follow a room, continue with run-runner.ts, room.ts, steps/supervisor.ts and steps/plan.ts.

import { releaseStartMemory, stopOptimizing } from '@nestri/runtime'
import { StreamHost } from '../stream/stream-host.ts'
import { EarlyEncoder } from './early-encoder.ts'
import { runRunner } from './run-runner.ts'

// Switch off V8's optimizing compilers, now that the imports have loaded.
stopOptimizing()
const args = process.argv.slice(2)
// The test modes are imported on demand, so that their code takes no memory in a running room.
if (args.includes('--doctor')) {
  await (await import('../doctor/run-doctor.ts')).runDoctor(args)
} else if (args.includes('--try-desktop')) {
  await (await import('./desktop-trial.ts')).runDesktopTrial()
} else if (args.includes('--try-room')) {
  await (await import('./room-trial.ts')).runRoomTrial()
} else {
  await runRunner(
    (log) => (config, onStatus) => {
      const { room, epoch } = config.settings
      return new StreamHost({
        config,
        log: log.child({ name: 'streamer', room, epoch }),
        onStatus: (status) => {
          if (status.state === 'streaming') releaseStartMemory()
          onStatus(status)
        },
      })
    },
    { encoder: new EarlyEncoder(), args },
  )
}
