// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fromGameEnv, fromRelayEnv, fromStreamerEnv, isGameVariable, NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import type { NestriRoom } from '@nestri/protocol'
import type { RoomInput } from './plan-input.ts'
import { makePlan } from './plan.ts'
import type { Plan } from './plan.ts'

const ROOM: NestriRoom = {
  apiVersion: 'nestri.io/v1alpha1',
  kind: 'NestriRoom',
  metadata: { name: 'demo' },
  spec: NESTRI_ROOM_DEFAULT_SPEC,
}
const CERTIFICATE = { certFile: '/data/cert.pem', keyFile: '/data/key.pem' }

type RoomPlan = Omit<Plan, 'runnerEnv'> & {
  runnerEnv: (attempt: { epoch: number; token: string }) => Record<string, string>
}

function plan(overrides: Partial<RoomInput> = {}): RoomPlan {
  const { room, display, home, ...host }: RoomInput = {
    room: ROOM,
    lan: false,
    display: undefined,
    relay: fromRelayEnv({}).settings,
    addresses: ['192.168.1.7', '10.0.0.2'],
    certificate: undefined,
    runId: 'id',
    folders: { keys: '/run/keys', relay: '/run/relay', runner: '/run/runner' },
    home: undefined,
    env: { PATH: '/bin', HOME: '/home/me', SECRET: 'x', DISPLAY: ':0', XAUTHORITY: '/xa', GST_DEBUG: '2' },
    ...overrides,
  }
  const made = makePlan(host)
  return { ...made, runnerEnv: (attempt) => made.runnerEnv({ room, display, home }, attempt) }
}

test('without --lan page and signalling are on this machine alone, and media at its addresses for Firefox', () => {
  const { relayEnv, origins, origin } = plan()
  const { settings, problems } = fromRelayEnv(relayEnv(1))
  assert.deepEqual(problems, [])
  assert.deepEqual(
    [settings.listenAddress, settings.natIps, settings.autoAddLocalIp, settings.mediaAddresses],
    ['127.0.0.1', ['127.0.0.1'], true, ['0.0.0.0', '::']],
  )
  assert.deepEqual([origins, origin], [['http://localhost:8088'], 'http://127.0.0.1:8088'])
  assert.equal(settings.tlsCert, undefined)
})

test('with --lan it listens everywhere, announces its addresses and speaks HTTPS', () => {
  const natIps = fromRelayEnv({ WEBRTC_NAT_IPS: '203.0.113.5' }).settings
  const loopbackCertificate = { certFile: '/run/cert.pem', keyFile: '/run/key.pem' }
  const { relayEnv, runnerEnv, origins } = plan({
    lan: true,
    loopbackCertificate,
    certificate: CERTIFICATE,
    relay: natIps,
  })
  const { settings } = fromRelayEnv(relayEnv(1))
  assert.equal(settings.listenAddress, '')
  assert.deepEqual([settings.natIps, settings.autoAddLocalIp], [['203.0.113.5', '127.0.0.1'], true])
  assert.deepEqual([settings.tlsCert, settings.tlsKey], ['/data/cert.pem', '/data/key.pem'])
  assert.equal(settings.plain, 'deny')
  assert.deepEqual(origins, ['https://192.168.1.7:8088', 'https://10.0.0.2:8088', 'https://localhost:8088'])
  const env = runnerEnv({ epoch: 1, token: 'a.b.c' })
  assert.equal(env['RELAY_URL'], 'wss://127.0.0.2:8088')
  assert.equal(env['NODE_EXTRA_CA_CERTS'], '/run/cert.pem')
})

test('behind a proxy it serves plain HTTP on the chosen address, and always asks for tokens', () => {
  const relay = fromRelayEnv({ NESTRI_AUTH: 'open', WEBRTC_NAT_IPS: '203.0.113.5' }).settings
  const url = 'https://games.example.org/play'
  for (const [listen, host] of [
    ['172.17.0.1', '172.17.0.1'],
    ['0.0.0.0', '127.0.0.1'],
    ['::1', '[::1]'],
  ] as const) {
    const { relayEnv, runnerEnv, origins } = plan({ relay, proxy: { url, listen }, exposureFile: '/run/exposure.json' })
    const { listenAddress, tlsCert, onePort, auth, natIps, trustedProxies } = fromRelayEnv(relayEnv(1)).settings
    assert.deepEqual([listenAddress, tlsCert, onePort, auth, origins], [listen, undefined, false, 'token', [url]])
    assert.deepEqual([natIps[0], trustedProxies], ['203.0.113.5', ['127.0.0.1', '::1']])
    assert.equal(runnerEnv({ epoch: 1, token: 'a.b.c' })['RELAY_URL'], `ws://${host}:8088`)
  }
})

test("gamepads of the kernel are the launcher's wish, which a room may refuse", () => {
  const env = { PATH: '/bin', NESTRI_UINPUT: 'allow' }
  const uinputOf = (overrides: Partial<RoomInput>): string | undefined =>
    plan(overrides).runnerEnv({ epoch: 1, token: 'a.b.c' })['NESTRI_UINPUT']
  const refusing = { ...ROOM, spec: { ...ROOM.spec, input: { ...ROOM.spec.input, uinput: false } } }
  assert.deepEqual(
    [uinputOf({}), uinputOf({ env }), uinputOf({ env, room: refusing })],
    [undefined, 'allow', undefined],
  )
})

test('both programs end with the launcher and carry marks of their own', () => {
  const { relayEnv, runnerEnv } = plan()
  const relay = fromRelayEnv(relayEnv(1)).settings
  const runner = fromStreamerEnv(runnerEnv({ epoch: 3, token: 'a.b.c' })).settings
  assert.deepEqual([relay.parentStdin, relay.runId], [true, 'id-1-relay'])
  assert.deepEqual([runner.parentStdin, runner.runId, runner.epoch], [true, 'id-3-runner', 3])
})

test("the user's session is not passed on, except what programs need", () => {
  const env = plan().runnerEnv({ epoch: 1, token: 'a.b.c' })
  assert.deepEqual(
    [env['SECRET'], env['DISPLAY'], env['XAUTHORITY'], env['HOME'], env['GST_DEBUG']],
    [undefined, undefined, undefined, '/home/me', '2'],
  )
  assert.equal(env['PATH'], '/bin:/usr/local/games:/usr/games')
})

test("the room's variables are for the game and change nothing of the runner", () => {
  const spec = structuredClone(NESTRI_ROOM_DEFAULT_SPEC)
  const theirs = { LD_LIBRARY_PATH: '/games/lib', STUN_SERVER: 'stun.example.org', DEBUG: 'app:*', HOME: '/games' }
  spec.runner.env = [...Object.entries(theirs).map(([name, value]) => ({ name, value })), { name: 'EMPTY' }]
  const env = plan({ room: { ...ROOM, spec } }).runnerEnv({ epoch: 1, token: 'a.b.c' })
  assert.deepEqual(fromGameEnv(env), { ...theirs, EMPTY: '' })
  const others = Object.fromEntries(Object.entries(env).filter(([name]) => !isGameVariable(name)))
  assert.deepEqual(others, plan().runnerEnv({ epoch: 1, token: 'a.b.c' }))
  assert.deepEqual(fromStreamerEnv(env).problems, [])
})

test('a home is for the game, with what launchers keep in it, and the room may still name another folder', () => {
  const env = { PATH: '/bin', HOME: '/home/me', XDG_CONFIG_HOME: '/home/me/.config', XDG_DATA_DIRS: '/usr/share' }
  const told = plan({ env, home: '/data/homes/ada' }).runnerEnv({ epoch: 1, token: 'a.b.c' })
  assert.deepEqual(fromGameEnv(told), { HOME: '/data/homes/ada' })
  assert.deepEqual(
    [told['HOME'], told['XDG_CONFIG_HOME'], told['XDG_DATA_DIRS']],
    ['/home/me', undefined, '/usr/share'],
  )
  assert.equal(plan({ env }).runnerEnv({ epoch: 1, token: 'a.b.c' })['XDG_CONFIG_HOME'], '/home/me/.config')
  const spec = structuredClone(NESTRI_ROOM_DEFAULT_SPEC)
  spec.runner.env = [{ name: 'HOME', value: '/games' }]
  const own = plan({ env, home: '/data/homes/ada', room: { ...ROOM, spec } }).runnerEnv({ epoch: 1, token: 'a.b.c' })
  assert.deepEqual(fromGameEnv(own), { HOME: '/games' })
})

test('an existing display is streamed with its authority and without a program', () => {
  const env = plan({ display: ':5' }).runnerEnv({ epoch: 1, token: 'a.b.c' })
  assert.equal(env['XAUTHORITY'], '/xa')
  const { settings, problems } = fromStreamerEnv(env)
  assert.deepEqual(problems, [])
  assert.deepEqual([settings.capture, settings.display, settings.launchCommand], ['x11', ':5', []])
})

test("the host's environment switches run-ahead and following the screen off, but not on", () => {
  const runner = { ...ROOM.spec.runner, env: [{ name: 'RETROARCH_RUN_AHEAD', value: '1' }] }
  const room = { ...ROOM, spec: { ...ROOM.spec, runner } }
  const switches = (value: string) => {
    const { runnerEnv } = plan({ room, env: { RETROARCH_RUN_AHEAD: value, RETROARCH_FOLLOW_SCREEN: value } })
    const env = runnerEnv({ epoch: 1, token: 'a.b.c' })
    return [env['GAME_ENV_RETROARCH_RUN_AHEAD'], env['GAME_ENV_RETROARCH_FOLLOW_SCREEN']]
  }
  for (const value of ['0', 'off', 'False']) assert.deepEqual(switches(value), ['0', '0'])
  assert.deepEqual(switches('1'), ['1', undefined])
})
