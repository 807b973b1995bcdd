// SPDX-License-Identifier: Apache-2.0
// Kills all processes with a run's NESTRI_RUN_ID in their environment, because games start processes that leave their
// process group. A reaper process does this if the runner itself is killed.

import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { WINE_SERVICES } from '@nestri/protocol'
import { scanMarkedProcesses, spawnChild, startGuard } from '@nestri/runtime'
import { SCREEN_LINK } from '../desktop/display-files.ts'

/** Numbers of X displays whose sockets are removed with the run, one a line. */
const DISPLAYS_FILE = 'displays'

/**
 * $1 = mark: kills all processes whose NESTRI_RUN_ID begins with it. They may be starting others: looks until none is
 * found, and once more. Environments that this user may not read are not of this run. Wine's services are left to exit.
 */
const KILL = `
kill_marked() {
  looks=0
  for round in 1 2 3 4 5 6 7 8 9 10; do
    found=
    for file in $(grep -lzs "^NESTRI_RUN_ID=$1" /proc/[0-9]*/environ); do
      read -r program 2>/dev/null <"\${file%environ}comm"
      case $program in ${WINE_SERVICES.join('|')}) ;; *) found="$found $file" ;; esac
    done
    [ -n "$found" ] || looks=$((looks + 1))
    [ $looks -lt 2 ] || return 0
    for file in $found; do pid=\${file#/proc/}; kill -KILL "\${pid%/environ}" 2>/dev/null; done
    sleep 0.05
  done
}
`

/** $1 = mark, $2 = folder. */
const CLEAR = `${KILL}
kill_marked "$1"
while read -r number; do
  socket=/tmp/.X11-unix/X$number
  grep -q " $socket$" /proc/net/unix || rm -f "$socket" "/tmp/.X$number-lock" # unless another server listens there by now
done <"$2/${DISPLAYS_FILE}"
screen=$(readlink "$2/${SCREEN_LINK}") && rm -rf "$screen"
rm -rf "$2"
`

/** Kills what carries a mark that begins with `mark`; resolves when it is gone. */
export async function killMarked(mark: string, path: string): Promise<void> {
  await spawnChild({
    name: 'sweep',
    command: 'sh',
    args: ['-c', `${KILL}\nkill_marked "$1"`, 'sh', mark],
    env: { PATH: path },
    stdin: 'ignore',
  }).exited
}

/** As `killMarked`, for processes that are rarely there: its second look would cost each start 50 ms. */
export async function killLeftovers(mark: string, path: string): Promise<void> {
  const { pids, isAnyLoading } = scanMarkedProcesses(mark)
  if (pids.length > 0 || isAnyLoading()) await killMarked(mark, path)
}

/** Starts a process that clears up after this one. Disposing it ends it without clearing up. */
export function startReaper(mark: string, folder: string, path: string): AsyncDisposable {
  writeFileSync(join(folder, DISPLAYS_FILE), '', { mode: 0o600 })
  return startGuard({ name: 'reaper', script: CLEAR, args: [mark, folder], path })
}

/** Registers a display with the reaper. */
export function noteDisplay(folder: string, number: string): void {
  appendFileSync(join(folder, DISPLAYS_FILE), `${number}\n`)
}
