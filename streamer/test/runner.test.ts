// SPDX-License-Identifier: Apache-2.0
// The runner with real processes: Xvfb, PulseAudio, an X11 program as the game. Only what streams is a fake.

import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
  realpathSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { environmentOf, findProgram } from '@nestri/runtime'
import { CLOCK, FAIL, sharedMemory, TestRunner } from './support/test-runner.ts'

const ALL = ['desktop', 'audio', 'streamer', 'game']

/** What a running room has that must be gone with it. */
interface Traces {
  pids: number[]
  /** Number of its X display. */
  display: string
  /** Where its pixels are. */
  screen: string
}

function tracesOf(runner: TestRunner): Traces {
  const { DISPLAY = '' } = environmentOf(runner.pidOf('game'))
  assert.match(DISPLAY, /^:\d+$/)
  return {
    pids: runner.processes().map(({ pid }) => pid),
    display: DISPLAY.slice(1),
    screen: realpathSync(join(runner.temporary, readdirSync(runner.temporary)[0] ?? '', 'screen')),
  }
}

/** The run's end must leave no process, socket, shared memory or file. */
async function assertNothingLeft(runner: TestRunner, { pids, display, screen }: Traces): Promise<void> {
  await runner.until('the end of all processes', () => runner.processes().length === 0)
  await runner.until('an empty folder', () => readdirSync(runner.temporary).length === 0)
  const socket = `/tmp/.X11-unix/X${display}`
  // Another server may take the number at once.
  const isTaken = (): boolean => readFileSync('/proc/net/unix', 'latin1').includes(` ${socket}\n`)
  await runner.until('no memory of the screen', () => !existsSync(screen))
  await runner.until('no X socket', () => !existsSync(socket) || isTaken())
  assert.deepEqual(
    sharedMemory().filter(({ creator }) => pids.includes(creator)),
    [],
  )
}

async function aReadyRoom(env: Readonly<Record<string, string>> = {}, steps = ALL): Promise<TestRunner> {
  const runner = new TestRunner({ env })
  try {
    await runner.allReady(...steps)
    return runner
  } catch (error) {
    await runner[Symbol.asyncDispose]()
    throw error
  }
}

test('a room starts step by step, its game sees picture and sound and no token, and SIGTERM ends everything in 4 s', async () => {
  await using runner = await aReadyRoom()
  const starts = runner.statuses
    .filter(({ state, detail }) => state === 'starting' && detail === '')
    .map(({ step }) => step)
  assert.deepEqual(starts, ALL)

  const game = environmentOf(runner.pidOf('game'))
  assert.match(game['DISPLAY'] ?? '', /^:\d+$/)
  assert.match(game['PULSE_SERVER'] ?? '', /^unix:/)
  assert.ok(game['PATH']?.includes('/usr/games'))
  assert.ok(!JSON.stringify(game).includes('secret.token'))
  assert.equal(runner.stream()?.token, 'secret.token.value')
  const [folder = ''] = readdirSync(runner.temporary)
  assert.equal(statSync(join(runner.temporary, folder)).mode & 0o777, 0o700)

  const traces = tracesOf(runner)
  const startMs = performance.now()
  runner.kill('SIGTERM')
  assert.deepEqual(await runner.exited, { code: 0, signal: null })
  assert.ok(performance.now() - startMs < 4_000, `${performance.now() - startMs} ms`)
  const stops = runner.statuses.filter(({ state }) => state === 'stopped').map(({ step }) => step)
  assert.deepEqual(stops, ALL.toReversed())
  await assertNothingLeft(runner, traces)
})

test('the game does not wait for the video, unless its room requires an encoder', async () => {
  await using quick = await aReadyRoom({ FAKE_STREAM: 'slow' }, ['game'])
  assert.equal(quick.latest('streamer'), 'starting')

  await using strict = new TestRunner({ env: { FAKE_STREAM: 'slow', NESTRI_ENCODER_FALLBACK: 'deny' } })
  await strict.until('the admission', () => strict.statuses.some(({ detail }) => detail === 'connecting'))
  assert.equal(strict.latest('game'), undefined)
})

test('a stream that fails comes back under the same game', async () => {
  await using runner = await aReadyRoom()
  const [game, desktop] = [runner.pidOf('game'), runner.pidOf('desktop')]
  runner.kill(FAIL)
  await runner.until('the streamer back', () => runner.timesReady('streamer') === 2)
  assert.equal(runner.pidOf('game'), game)
  assert.equal(runner.pidOf('desktop'), desktop)
})

test('a game that is killed comes back alone', async () => {
  await using runner = await aReadyRoom()
  const others = ['desktop', 'audio'].map((step) => runner.pidOf(step))
  process.kill(runner.pidOf('game'), 'SIGKILL')
  await runner.until('the game back', () => runner.timesReady('game') === 2)
  assert.deepEqual(
    ['desktop', 'audio'].map((step) => runner.pidOf(step)),
    others,
  )
  assert.equal(runner.timesReady('streamer'), 1)
})

test('a game whose desktop has lost its socket comes back on a new one, and not never', async () => {
  await using runner = await aReadyRoom({ AUDIO_CAPTURE_METHOD: 'none' }, ['desktop', 'streamer', 'game'])
  const [desktop, game] = [runner.pidOf('desktop'), runner.pidOf('game')]
  const { DISPLAY = '' } = environmentOf(game)
  rmSync(`/tmp/.X11-unix/X${DISPLAY.slice(1)}`)
  process.kill(game, 'SIGKILL')
  await runner.until('the game back', () => runner.timesReady('game') === 2)
  assert.notEqual(runner.pidOf('desktop'), desktop)
})

for (const [step, other] of [
  ['desktop', 'audio'],
  ['audio', 'desktop'],
] as const) {
  test(`${step} that is killed takes streamer and game with it, and all come back`, async () => {
    await using runner = await aReadyRoom()
    const before = Object.fromEntries(ALL.map((name) => [name, runner.pidOf(name)]))
    process.kill(runner.pidOf(step), 'SIGKILL')
    await runner.until('all back', () => [step, 'streamer', 'game'].every((name) => runner.timesReady(name) === 2))
    for (const name of [step, 'game']) assert.notEqual(runner.pidOf(name), before[name], name)
    assert.equal(runner.pidOf(other), before[other])
  })
}

test('kill -9 of the runner leaves no process, socket, shared memory or file, not even of a game that forked', async () => {
  await using runner = await aReadyRoom({ NESTRI_LAUNCH_CMD: `sh -c "setsid sleep 1000 & exec ${CLOCK} --fps 10"` })
  await runner.until(
    'the game and what it started',
    () => runner.processes().filter(({ step }) => step === 'game').length === 2,
  )
  const traces = tracesOf(runner)
  assert.ok(
    sharedMemory().some(({ creator }) => traces.pids.includes(creator)),
    'the game shares memory with the desktop',
  )
  runner.kill('SIGKILL')
  await runner.exited
  await assertNothingLeft(runner, traces)
})

test('a room ends when its parent closes standard input', async () => {
  await using runner = await aReadyRoom()
  const traces = tracesOf(runner)
  runner.closeStdin()
  assert.deepEqual(await runner.exited, { code: 0, signal: null })
  await assertNothingLeft(runner, traces)
})

test('a game that ignores SIGTERM and leaves its process group ends with the room all the same', async () => {
  const command = `sh -c "trap '' TERM; setsid sh -c 'trap \\"\\" TERM; while :; do sleep 1; done' & ${CLOCK} --fps 10; while :; do sleep 1; done"`
  await using runner = await aReadyRoom({ NESTRI_LAUNCH_CMD: command, NESTRI_GRACE: '1' })
  const traces = tracesOf(runner)
  const startMs = performance.now()
  runner.kill('SIGTERM')
  await runner.exited
  assert.ok(performance.now() - startMs < 4_000, `${performance.now() - startMs} ms`)
  await assertNothingLeft(runner, traces)
})

test('a game that needs time to save has what NESTRI_GRACE gives it', async () => {
  const script =
    'trap "sleep 3; echo saved >$HOME/saved; exit 0" TERM; echo >$HOME/playing; while :; do sleep 0.1; done'
  const home = mkdtempSync(join(tmpdir(), 'nestri-home-'))
  writeFileSync(join(home, 'game'), script)
  await using saver = new TestRunner({
    env: { NESTRI_GRACE: '30', NESTRI_LAUNCH_CMD: `sh ${join(home, 'game')}`, HOME: home },
  })
  await saver.until('the game', () => existsSync(join(home, 'playing')))
  saver.kill('SIGTERM')
  assert.deepEqual(await saver.exited, { code: 0, signal: null })
  assert.equal(readFileSync(join(home, 'saved'), 'utf8'), 'saved\n')
  assert.deepEqual(saver.processes(), [])
  rmSync(home, { recursive: true })
})

test('a runner ends what an earlier one of the same name has left', async () => {
  await using first = await aReadyRoom()
  const pids = first.processes().map(({ pid }) => pid)
  await using second = new TestRunner({ env: { NESTRI_RUN_ID: first.runId, AUDIO_CAPTURE_METHOD: 'none' } })
  await second.allReady('desktop', 'streamer', 'game')
  assert.ok(!first.processes().some(({ pid }) => pids.includes(pid)))
})

test('an existing display is streamed without a desktop or a program of our own', async () => {
  const silent = { AUDIO_CAPTURE_METHOD: 'none' }
  await using desktop = await aReadyRoom(silent, ['desktop', 'streamer', 'game'])
  const { DISPLAY = '', XAUTHORITY = '' } = environmentOf(desktop.pidOf('game'))
  await using runner = new TestRunner({
    env: { ...silent, DISPLAY, XAUTHORITY, NESTRI_LAUNCH_CMD: '' },
  })
  await runner.allReady('streamer')
  assert.deepEqual(runner.processes(), [])
  assert.equal(runner.stream()?.display, DISPLAY)
})

test("what a program plays is heard at the sink's monitor, and waits at most 10 ms in the sink", async () => {
  await using runner = await aReadyRoom({ NESTRI_CAPTURE: 'test' }, ['audio', 'streamer'])
  const PULSE_SERVER = runner.stream()?.pulseServer ?? ''
  const env = { ...process.env, PULSE_SERVER }
  const format = ['--raw', '--format=s16le', '--rate=48000', '--channels=1', '--latency-msec=10']
  const player = spawn('pacat', format, { env, stdio: ['pipe', 'ignore', 'ignore'] })
  const listener = spawn('parec', [...format, '-d', 'nestri.monitor'], { env, stdio: ['ignore', 'pipe', 'ignore'] })
  try {
    player.stdin.on('error', () => undefined)
    const tone = Buffer.alloc(2 * 48_000 * 20, Buffer.from([0x00, 0x30, 0x00, 0xd0]))
    player.stdin.write(tone)
    let loudest = 0
    listener.stdout.on('data', (chunk: Buffer) => {
      for (let at = 0; at + 1 < chunk.length; at += 2) loudest = Math.max(loudest, Math.abs(chunk.readInt16LE(at)))
    })
    await runner.until('the tone', () => loudest > 8_000)
    const sinks = execFileSync('pactl', ['list', 'sinks'], { env, encoding: 'utf8' })
    const [, configuredUs] = /configured (\d+) usec/.exec(sinks) ?? []
    assert.ok(Number(configuredUs) <= 10_000, `${configuredUs} us`)
  } finally {
    player.kill('SIGKILL')
    listener.kill('SIGKILL')
  }
})

test('a test picture needs no desktop, no sound and no game', async () => {
  await using runner = new TestRunner({ env: { NESTRI_CAPTURE: 'test', AUDIO_CAPTURE_METHOD: 'none' } })
  await runner.allReady('streamer')
  assert.deepEqual(runner.processes(), [])
})

/** A room that cannot be: its exit status and last words. */
async function refused(env: Readonly<Record<string, string>>, failure?: string): Promise<string> {
  await using runner = new TestRunner({ env, ...(failure === undefined ? {} : { failure }) })
  const { code } = await runner.exited
  assert.deepEqual(runner.processes(), [])
  return `${code}\n${runner.stderr}`
}

test('a program that is not installed is named before anything is started', async () => {
  assert.match(
    await refused({ NESTRI_LAUNCH_CMD: 'no-such-game --fast' }),
    /^69\na program is missing: no-such-game is not installed .*ERR_PROGRAM_MISSING/,
  )
})

/** A folder with the programs of a room, and of these sound servers' programs only `sound`. */
function machineWith(...sound: string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'nestri-path-'))
  for (const name of readdirSync('/usr/bin')) {
    const isOther = /^(pulseaudio|pipewire|wireplumber|pactl)/.test(name) && !sound.includes(name)
    if (!isOther) symlinkSync(join('/usr/bin', name), join(folder, name))
  }
  return folder
}

test('where only the other sound server is installed it is taken, and one line says so', {
  skip: findProgram('pulseaudio', '/usr/bin:/bin') === undefined && 'the set-up has kept PipeWire on this machine',
}, async () => {
  const path = machineWith('pulseaudio', 'pactl')
  await using runner = new TestRunner({
    env: { PATH: path, AUDIO_CAPTURE_METHOD: 'pipewire', NESTRI_CAPTURE: 'test' },
  })
  await runner.allReady('audio', 'streamer')
  assert.equal(runner.stderr.split('pipewire is not installed here, so pulseaudio carries the sound').length, 2)
  rmSync(path, { recursive: true })
})

test('where no sound server is installed all that is missing is named at once, with its packages', async () => {
  const path = machineWith()
  const words = await refused({ PATH: path, AUDIO_CAPTURE_METHOD: 'pipewire', NESTRI_LAUNCH_CMD: 'no-such-game' })
  assert.match(
    words,
    /^69\na program is missing: pipewire, wireplumber, pipewire-pulse, pactl and no-such-game are not/,
  )
  assert.match(words, /apt-get install --no-remove pipewire wireplumber pipewire-pulse pulseaudio-utils/)
  rmSync(path, { recursive: true })
})

test('a display that does not exist is named', async () => {
  assert.match(await refused({ DISPLAY: ':4711' }), /^69\n.*:4711.*ERR_CAPTURE/)
})

test('a wrong environment is told with all its problems at once, status 78', async () => {
  const words = await refused({ FRAMERATE: '1000', VIDEO_BITRATE: 'much' })
  assert.match(words, /^78\n/)
  assert.match(words, /FRAMERATE=1000/)
  assert.match(words, /VIDEO_BITRATE=much/)
})

test('what the streamer says about a failure that stays so ends the room with the same words', async () => {
  const words = await refused({}, 'the link has expired (ERR_TOKEN_EXPIRED)')
  assert.match(words, /^77\n/)
  assert.match(words, /the link has expired \(ERR_TOKEN_EXPIRED\)\n\S.*\.\n/)
})

test('a room whose folder is given keeps to it and leaves it empty', async () => {
  await using runner = new TestRunner({ env: { NESTRI_CAPTURE: 'test', AUDIO_CAPTURE_METHOD: 'pulseaudio' } })
  const folder = join(runner.temporary, 'given')
  mkdirSync(folder, { mode: 0o700 })
  mkdirSync(join(folder, 'room-left'))
  await using inFolder = new TestRunner({ env: { NESTRI_CAPTURE: 'test', NESTRI_RUN_DIR: folder } })
  await inFolder.allReady('audio', 'streamer')
  assert.equal(readdirSync(folder).length, 1)
  inFolder.kill('SIGTERM')
  await inFolder.exited
  assert.deepEqual(readdirSync(folder), [])
})
