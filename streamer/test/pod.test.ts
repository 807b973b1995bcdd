// SPDX-License-Identifier: Apache-2.0
// The real runner as in a pod: process 1, user 1000, a root file system that cannot be written, volumes for the rest.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { describeExit, spawnChild, waitFor, withDeadline } from '@nestri/runtime'
import type { Child } from '@nestri/runtime'
import { ordinaryEnv } from './support/environment.ts'
import { openFakeRelay } from './support/fake-relay.ts'
import { CLOCK } from './support/test-runner.ts'

const MAIN = fileURLToPath(new URL('../src/runner/main.ts', import.meta.url))
const AS_POD = fileURLToPath(new URL('../../scripts/test/as-pod.sh', import.meta.url))
const skip = spawnSync('unshare', ['--mount', '--pid', '--fork', 'true']).status === 0 ? false : 'needs root'

interface Pod extends AsyncDisposable {
  child: Child
  lines: string[]
  /** Steps that are ready. */
  ready: () => string[]
  /** What is in the termination log. */
  exitMessage: () => string
  /** Shows the program the folder of another version of the Secret, as kubelet does. */
  swapToken: (version: string, token: string) => void
  /** Sends a signal to process 1 of the pod. */
  signal: (signal: NodeJS.Signals) => void
}

function startPod(env: Readonly<Record<string, string>>): Pod {
  const folder = mkdtempSync(join(tmpdir(), 'nestri-pod-'))
  chmodSync(folder, 0o755)
  const log = join(folder, 'termination-log')
  writeFileSync(log, '')
  chmodSync(log, 0o666)
  const swapToken = (version: string, token: string): void => {
    mkdirSync(join(folder, version))
    writeFileSync(join(folder, version, 'token'), token)
    symlinkSync(version, join(folder, '..next'))
    renameSync(join(folder, '..next'), join(folder, '..data'))
  }
  symlinkSync(join('..data', 'token'), join(folder, 'token'))
  swapToken('..v1', 'old.token.x')
  const lines: string[] = []
  const states = new Map<string, string>()
  const { PATH = '', LD_LIBRARY_PATH } = ordinaryEnv()
  const child = spawnChild({
    name: 'pod',
    command: AS_POD,
    args: [folder, process.execPath, '--conditions=source', MAIN],
    env: {
      PATH,
      ...(LD_LIBRARY_PATH === undefined ? {} : { LD_LIBRARY_PATH }),
      HOME: '/mnt/home',
      XDG_RUNTIME_DIR: '/mnt/runtime',
      NESTRI_TERMINATION_LOG: '/mnt/files/termination-log',
      NESTRI_TOKEN_FILE: '/mnt/files/token',
      NESTRI_ROOM: 'games.demo',
      NESTRI_CAPTURE: 'auto',
      NESTRI_LAUNCH_CMD: `${CLOCK} --fps 10`,
      AUDIO_CAPTURE_METHOD: 'pulseaudio',
      VIDEO_ENCODER_TYPE: 'software',
      RESOLUTION: '640x360',
      FRAMERATE: '30',
      ...env,
    },
    onStdout: (line) => {
      const { step, state } = JSON.parse(line) as { step: string; state: string }
      states.set(step, state)
    },
    onStderr: (line) => lines.push(line),
  })
  return {
    child,
    lines,
    swapToken,
    ready: () => [...states].flatMap(([step, state]) => (state === 'ready' ? [step] : [])),
    exitMessage: () => readFileSync(log, 'utf8'),
    signal: (signal) => {
      const [inside = ''] = readFileSync(`/proc/${child.pid ?? 0}/task/${child.pid ?? 0}/children`, 'utf8').split(' ')
      process.kill(Number(inside), signal)
    },
    [Symbol.asyncDispose]: async () => {
      child.signal('SIGKILL')
      await child.exited
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

async function until(pod: Pod, what: string, condition: () => boolean): Promise<void> {
  await waitFor(condition, { what, deadlineMs: 60_000 }).catch((error: unknown) => {
    throw new Error(`${String(error)}\n${pod.lines.join('\n')}`)
  })
}

test('a room runs without a session, a writable root or capabilities, and ends with its sentence on SIGTERM', {
  skip,
}, async () => {
  await using relay = await openFakeRelay()
  await using pod = startPod({ RELAY_URL: relay.url })
  assert.equal((await relay.next('announce')).token, 'old.token.x')
  await relay.next('offer')
  await until(pod, 'desktop and sound', () => ['desktop', 'audio'].every((step) => pod.ready().includes(step)))
  pod.swapToken('..v2', 'new.token.x')
  assert.equal((await relay.next('renew')).token, 'new.token.x')
  pod.signal('SIGTERM')
  assert.equal(describeExit(await withDeadline(pod.child.exited, 20_000, 'the end')), 'exit code 0')
  assert.match(pod.exitMessage(), /^the runner was asked to end: received SIGTERM\n$/)
})

test('a refusal of the relay is status 77 and its sentence in the termination log', { skip }, async () => {
  const refusal = { code: 'ERR_ROOM_CLOSED', message: 'room games.demo was closed', hint: 'Ended.' }
  await using relay = await openFakeRelay({ instead: { type: 'error', ...refusal, final: true } as const })
  await using pod = startPod({ RELAY_URL: relay.url, NESTRI_CAPTURE: 'test', AUDIO_CAPTURE_METHOD: 'none' })
  assert.equal(describeExit(await withDeadline(pod.child.exited, 30_000, 'the end')), 'exit code 77')
  assert.equal(pod.exitMessage(), 'room games.demo was closed (ERR_ROOM_CLOSED)\n')
  assert.match(pod.lines.join('\n'), /room games\.demo was closed \(ERR_ROOM_CLOSED\)/)
})

test('a room that is closed ends its runner at once with status 77 and the words of the relay', { skip }, async () => {
  await using relay = await openFakeRelay()
  await using pod = startPod({ RELAY_URL: relay.url, NESTRI_CAPTURE: 'test', AUDIO_CAPTURE_METHOD: 'none' })
  await relay.next('offer')
  relay.send({ type: 'close', reason: 'the room was closed by its operator' })
  assert.equal(describeExit(await withDeadline(pod.child.exited, 30_000, 'the end')), 'exit code 77')
  assert.equal(pod.exitMessage(), 'the room was closed by its operator (ERR_ROOM_CLOSED)\n')
  assert.equal(relay.received.filter(({ message }) => message.type === 'announce').length, 1)
})

test('a wrong environment is status 78 and all of it in the termination log', { skip }, async () => {
  await using pod = startPod({ RELAY_URL: 'nowhere', FRAMERATE: '1000' })
  assert.equal(describeExit(await withDeadline(pod.child.exited, 30_000, 'the end')), 'exit code 78')
  assert.match(pod.exitMessage(), /RELAY_URL=nowhere is not valid.*; FRAMERATE=1000 is not valid.*\(ERR_CONFIG\)\n$/)
})

test('an encoder that is demanded and missing is status 69', { skip }, async () => {
  await using relay = await openFakeRelay()
  await using pod = startPod({
    RELAY_URL: relay.url,
    NESTRI_CAPTURE: 'test',
    AUDIO_CAPTURE_METHOD: 'none',
    VIDEO_ENCODER_TYPE: 'hardware',
    NESTRI_ENCODER_FALLBACK: 'deny',
    NESTRI_GPU_MODE: 'none',
  })
  assert.equal(describeExit(await withDeadline(pod.child.exited, 30_000, 'the end')), 'exit code 69')
  assert.match(pod.exitMessage(), /\(ERR_ENCODER_UNAVAILABLE\)\n$/)
})

test('a relay whose name cannot be found is waited for, and SIGTERM still ends the runner in order', {
  skip,
}, async () => {
  await using pod = startPod({
    RELAY_URL: 'ws://relay-0.relay-pods.games.svc.invalid:8088',
    NESTRI_CAPTURE: 'test',
    AUDIO_CAPTURE_METHOD: 'none',
  })
  await until(pod, 'a name that is not found', () =>
    pod.lines.some((line) => /relay lost.*(ENOTFOUND|EAI_AGAIN)|(ENOTFOUND|EAI_AGAIN).*relay lost/.test(line)),
  )
  assert.equal(pod.child.status, undefined)
  pod.signal('SIGTERM')
  assert.equal(describeExit(await withDeadline(pod.child.exited, 20_000, 'the end')), 'exit code 0')
})
