// SPDX-License-Identifier: Apache-2.0
// How the runner ends a game, with real X11 programs. xev quits when its window is closed and dies of SIGTERM, as does the
// shell around it: what follows xev in a script happens only after a close request.

import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { quoteCommand } from '@nestri/protocol'
import { environmentOf, processEntry, programOf } from '@nestri/runtime'
import { CLOCK, TestRunner } from './support/test-runner.ts'

function play(script: string, env: Readonly<Record<string, string>> = {}): TestRunner {
  const command = quoteCommand(['sh', '-c', script])
  return new TestRunner({ env: { AUDIO_CAPTURE_METHOD: 'none', NESTRI_LAUNCH_CMD: command, ...env } })
}

function has(runner: TestRunner, file: string): boolean {
  return existsSync(join(runner.temporary, file))
}

/** Ends the room and returns how long that took, in ms. */
async function end(runner: TestRunner): Promise<number> {
  const startMs = performance.now()
  runner.kill('SIGTERM')
  assert.deepEqual(await runner.exited, { code: 0, signal: null })
  return performance.now() - startMs
}

function reports(runner: TestRunner, state: string): string[] {
  return runner.statuses.filter((status) => status.state === state).map(({ detail }) => detail)
}

// Most of the time they wait.
describe('the end of a room', { concurrency: 3 }, () => {
  test('lets a game save that needs 2 s after its window is closed, with desktop and sound still there', async () => {
    await using runner = play('xev; sleep 2; xwininfo -root && pactl info && touch saved', {
      AUDIO_CAPTURE_METHOD: 'pulseaudio',
    })
    await runner.allReady('game')
    await end(runner)
    assert.ok(has(runner, 'saved'))
    assert.deepEqual(reports(runner, 'stopping'), ['waiting up to 30 s for sh to save and quit'])
    assert.deepEqual(reports(runner, 'killed'), [])
  })

  test('lets Doom quit by itself, which takes a second request and one for its exit screen', async () => {
    await using runner = play('chocolate-doom -iwad freedoom1.wad -window -geometry 320x240 -nosound && touch quit')
    await runner.allReady('game')
    await end(runner)
    assert.ok(has(runner, 'quit'))
  })

  test('closes a minimized window, and one of a child without the environment of the game', async () => {
    const bare = 'env -i DISPLAY=$DISPLAY XAUTHORITY=$XAUTHORITY PATH=$PATH'
    await using runner = play(
      `${bare} setsid sh -c 'xev -name game; sleep 1; touch saved' & ` +
        'xdotool search --sync --onlyvisible --name game windowminimize --sync; touch minimized; wait',
    )
    await runner.until('the minimized window', () => has(runner, 'minimized'))
    await end(runner)
    assert.ok(has(runner, 'saved'))
  })

  test('does not interrupt a game that has closed its window earlier and is still saving', async () => {
    await using runner = play(
      'xev -name game & xdotool search --sync --onlyvisible --name game; sleep 1.5; kill $!; wait; ' +
        'touch closed; sleep 1; touch saved',
    )
    await runner.until('the closed window', () => has(runner, 'closed'))
    await end(runner)
    assert.ok(has(runner, 'saved'))
  })

  test('sends SIGTERM after half the grace period, SIGKILL at its end, and names the game', async () => {
    await using runner = play("trap 'date +%s%3N >term' TERM; xev; while :; do sleep 0.1; done", { NESTRI_GRACE: '3' })
    await runner.allReady('game')
    const startMs = Date.now()
    assert.ok((await end(runner)) >= 3_000)
    assert.ok(Number(readFileSync(join(runner.temporary, 'term'), 'utf8')) - startMs >= 1_500)
    assert.match(reports(runner, 'killed').join('\n'), /^sh.* did not quit within 3 s and was killed/)
    assert.deepEqual(runner.processes(), [])
  })

  for (const [what, program] of [
    ['never had a window', 'sleep 600'],
    ['has a window that takes no close request', `${CLOCK} --fps 10`],
  ]) {
    test(`sends SIGTERM at once to a program that ${what}`, async () => {
      await using runner = play(`touch playing; exec ${program}`, { NESTRI_GRACE: '60' })
      await runner.until('the game', () => has(runner, 'playing'))
      if (program !== 'sleep 600') await runner.allReady('game')
      assert.ok((await end(runner)) < 15_000)
    })
  }

  test("closes the game's window on a borrowed display, and no other", async () => {
    await using host = play('exec xev')
    await host.allReady('game')
    const bystander = host.processes().find(({ pid }) => programOf(pid) === 'xev')?.pid ?? 0
    const { DISPLAY = '', XAUTHORITY = '' } = environmentOf(bystander)
    await using guest = play(
      '(xdotool search --sync --onlyvisible --name game; touch shown) & xev -name game; sleep 1.2; touch saved',
      { DISPLAY, XAUTHORITY },
    )
    await guest.until("the game's window", () => has(guest, 'shown'))
    await end(guest)
    assert.ok(has(guest, 'saved'))
    assert.equal(processEntry(bystander)?.program, 'xev')
  })
})
