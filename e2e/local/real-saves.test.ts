// SPDX-License-Identifier: Apache-2.0
// Real engines under `npm start`: their saves are complete after Ctrl-C, and Wine in a room and outside it get along.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { environmentOf, listProcesses, waitFor } from '@nestri/runtime'
import { baseEnv, CACHE, clockRoom, LONG, ROOT, startProgram } from '../support/index.ts'
import type { Program } from '../support/index.ts'
import { copyGames, installPackages, realGames } from '../support/real-games.ts'

const execute = promisify(execFile)
const SMALL = '  display: { widthPixels: 640, heightPixels: 480, framerate: 10 }\n'
/** Wine's first start fills its prefix. */
const START_MS = 180_000

describe('real games', { skip: !LONG && 'they are installed for npm run verify:long' }, () => {
  let folder: string
  let games: string
  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'nestri-real-saves-'))
    games = join(folder, 'games')
    await installPackages(['godot3-runner', 'love', 'wine', 'wine64'])
    await copyGames(games)
  })
  after(() => rmSync(folder, { recursive: true, force: true }))

  const homeOf = (name: string): string => {
    mkdirSync(join(folder, name), { recursive: true })
    return join(folder, name)
  }

  /** `npm start` in a process group of its own, as in a terminal. The set-up has run before. */
  const npmStart = (home: string, command: readonly string[], spec = ''): Program => {
    const file = join(mkdtempSync(join(folder, 'room-')), 'room.yaml')
    writeFileSync(file, clockRoom('game', `${SMALL}${spec}`, command))
    const args = ['--prefix', ROOT, '--no-update-notifier', 'start', '--', file, '--port', '0']
    const env = { HOME: home, NESTRI_CACHE: CACHE, NESTRI_SKIP_SETUP: '1', NESTRI_WORKERS: '1' }
    return startProgram({ name: 'npm', command: 'npm', args, env })
  }

  const until = async (program: Program, what: string, condition: () => boolean): Promise<void> => {
    await waitFor(condition, { what, deadlineMs: START_MS }).catch((error: unknown) => {
      throw new Error(`${String(error)}\n${program.lines.join('\n')}`)
    })
  }

  const untilPlaying = async (room: Program, file: string): Promise<void> =>
    await until(room, 'the game', () => existsSync(file) && room.lines.some((line) => line.endsWith('game ready')))

  /** A terminal sends it to the whole group, and npm forwards it once more. */
  const ctrlC = async (room: Program): Promise<void> => {
    room.child.signal('SIGINT')
    assert.deepEqual(await room.child.exited, { code: 0, signal: null }, room.lines.join('\n'))
    assert.doesNotMatch(room.lines.join('\n'), /was killed/)
  }

  for (const [index, { name, what }] of realGames('').entries()) {
    test(`${what} has its complete save after Ctrl-C`, async () => {
      const { command, playing, saved } = realGames(games)[index] ?? assert.fail()
      const home = homeOf(name)
      await using room = npmStart(home, command)
      await untilPlaying(room, join(home, playing))
      await ctrlC(room)
      for (const [file, content] of Object.entries(saved)) assert.match(readFileSync(join(home, file), 'utf8'), content)
      assert.deepEqual(wineOf(home), [])
    })
  }

  describe('Wine', () => {
    let home: string
    let desktop: Program
    let DISPLAY: string
    before(async () => {
      home = homeOf('wine')
      desktop = startProgram({ name: 'Xvfb', command: 'Xvfb', args: ['-displayfd', '1', '-noreset'] })
      const number = (): string | undefined => desktop.lines.find((line) => /^\d+$/.test(line))
      DISPLAY = `:${await waitFor(number, { what: "the user's desktop", deadlineMs: 30_000 })}`
    })
    after(async () => await desktop[Symbol.asyncDispose]())

    const wine = (name: string): string[] => ['wine', join(games, 'game.exe'), name]
    const fileOf = (name: string, suffix: string, of = home): string => join(of, `.wine/drive_c/${name}-${suffix}.txt`)

    /** A program on the user's own desktop. Disposing of it waits until Wine has ended by itself. */
    const startOutside = async (name: string): Promise<AsyncDisposable & { takesKeys: () => Promise<void> }> => {
      const [command = '', ...args] = wine(name)
      const program = startProgram({ name, command, args, env: { HOME: home, DISPLAY } })
      await until(program, 'the program outside', () => existsSync(fileOf(name, 'playing')))
      const takesKey = async (): Promise<boolean> => {
        // Without a window manager, only a click makes it the active window.
        const line = `search --sync --onlyvisible --name ^${name}$ mousemove --window %1 50 50 click 1 key a`.split(' ')
        await execute('xdotool', line, { env: { ...baseEnv(), DISPLAY }, timeout: 30_000 })
        return existsSync(fileOf(name, 'typed'))
      }
      return {
        takesKeys: async () => void (await waitFor(takesKey, { what: 'a key outside the room', deadlineMs: 30_000 })),
        [Symbol.asyncDispose]: async () => {
          await program[Symbol.asyncDispose]()
          await until(program, 'the end of Wine', () => wineOf(home).length === 0)
        },
      }
    }

    const assertRefused = async (room: Program): Promise<void> => {
      assert.equal((await room.child.exited).code, 1)
      assert.match(room.lines.join('\n'), /\.wine is in use outside this room, by game\.exe .*\n.*spec\.storage\.home/)
    }

    test('that runs before the room goes on, and the room names storage.home, also behind a script', async () => {
      await using outside = await startOutside('before')
      await using direct = npmStart(home, wine('direct'))
      await assertRefused(direct)
      assert.ok(!existsSync(fileOf('direct', 'playing')))
      await using scripted = npmStart(home, ['sh', '-c', `cd / && ${wine('scripted').join(' ')}`])
      await assertRefused(scripted)
      await outside.takesKeys()
    })

    for (const signal of ['SIGINT', 'SIGHUP'] as const) {
      test(`that starts while the room runs still takes keys after the room's end by ${signal}`, async () => {
        await using room = npmStart(home, wine(`room-${signal}`))
        await untilPlaying(room, fileOf(`room-${signal}`, 'playing'))
        await using outside = await startOutside(`after-${signal}`)
        room.child.signal(signal)
        await until(room, "the room's end", () => processesOf(home).every((program) => program !== 'node'))
        assert.ok(existsSync(fileOf(`room-${signal}`, 'saved')))
        await outside.takesKeys()
      })
    }

    test('in a second room is refused, and runs beside the first with a home of its own', async () => {
      await using first = npmStart(home, wine('first'))
      await untilPlaying(first, fileOf('first', 'playing'))
      await using refused = npmStart(home, wine('refused'))
      await assertRefused(refused)
      const ada = join(home, '.local/share/nestri/homes/ada')
      await using second = npmStart(home, wine('second'), '  storage: { home: { name: ada } }\n')
      await untilPlaying(second, fileOf('second', 'playing', ada))
      await ctrlC(first)
      await ctrlC(second)
      assert.ok(existsSync(fileOf('first', 'saved')) && existsSync(fileOf('second', 'saved', ada)))
    })
  })
})

/** Programs of the processes that have this home. Node names its main thread. */
function processesOf(home: string): string[] {
  return listProcesses()
    .filter(({ pid }) => environmentOf(pid)['HOME'] === home)
    .map(({ program }) => (/^(node|MainThread)/.test(program) ? 'node' : program))
}

function wineOf(home: string): string[] {
  return processesOf(home).filter((program) => /^wine|\.exe$/.test(program))
}
