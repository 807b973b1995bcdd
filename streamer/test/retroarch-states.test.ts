// SPDX-License-Identifier: Apache-2.0
// The real RetroArch, without a screen, runs a cartridge that adds 1 to its save whenever it boots. One that continues
// from a state does not boot.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, mkdirSync, mkdtempDisposableSync, readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { copyHome, runHomeJob, sessionEnv, volumePlaces } from '@nestri/homes'
import { RetroArchConfig } from '../src/runner/launcher/retroarch/config-file.ts'
import { separateSaves } from '../src/runner/launcher/retroarch/saves.ts'
import { dropStaleStates } from '../src/runner/launcher/retroarch/states.ts'

const { signal } = new AbortController()

for (const byCore of ['false', 'true']) {
  test(`continues from its state unless the battery save is newer, with sorting by core ${byCore}`, async () => {
    using root = mkdtempDisposableSync(join(tmpdir(), 'nestri-states-'))
    const [home, rom, file] = [join(root.path, 'home'), join(root.path, 'Tennis v1.1.gb'), join(root.path, 'upload')]
    const places = volumePlaces(home)
    writeFileSync(
      rom,
      Buffer.alloc(32_768)
        .fill('00c35001', 0x100, 0x104, 'hex')
        .fill('030002', 0x147, 0x14a, 'hex')
        .fill('f33e0aea00002100a03418fe', 0x150, 0x15c, 'hex'),
    )
    const drivers = Object.fromEntries(
      ['video', 'audio', 'input', 'input_joypad', 'menu'].map((name) => [`${name}_driver`, 'null']),
    )
    new RetroArchConfig({ HOME: home }).set(
      { ...drivers, sort_savefiles_enable: byCore, sort_savestates_enable: byCore },
      readFileSync('/etc/retroarch.cfg', 'utf8'),
    )
    const find = (name: string): string => globSync(`${home}/.config/**/${name}`).join()
    const play = async (fresh = false, room: string = crypto.randomUUID()): Promise<number> => {
      const session = { game: 'tennis', room, fresh, copiedBy: 'runner' } as const
      const env = { HOME: home, PATH: '/usr/bin', ...sessionEnv(session) }
      await copyHome(places, session, signal)
      const command = separateSaves({
        env,
        command: ['retroarch', '--max-frames=12', '-L', 'gambatte', rom],
        cwd: home,
        romFolder: '',
      })
      dropStaleStates(env, assert.fail)
      execFileSync('env', command, { env, timeout: 30_000, stdio: 'pipe' })
      return readFileSync(find('*.srm')).readUInt8()
    }
    const upload = async (count: number): Promise<string> => {
      writeFileSync(file, Buffer.alloc(8_192, count))
      return (await runHomeJob(places, { kind: 'upload-rom-save', game: 'tennis' }, file, signal)).undo ?? ''
    }

    await upload(10)
    assert.deepEqual([await play(), await play()], [11, 11])
    if (byCore === 'false') {
      assert.deepEqual([await play(true, 'restarted'), await play(true, 'restarted')], [12, 12])
      const copy = await upload(20)
      assert.equal(await play(), 21)
      await runHomeJob(places, { kind: 'restore', copy }, file, signal)
      assert.equal(await play(), 12)
    }
    // A session saved a minute later, and then crashed.
    utimesSync(find('*.state.auto'), new Date(), new Date(Date.now() - 60_000))
    writeFileSync(find('*.srm'), Buffer.alloc(8_192, 30))
    assert.equal(await play(), 31)
    separateSaves({ env: { HOME: home }, command: ['retroarch'], cwd: home, romFolder: '' })
    assert.equal(new RetroArchConfig({ HOME: home }).get('sort_savefiles_enable'), byCore)
  })
}

test("a ROM that goes back to before its saves were sorted, or to before another core, finds that time's save", async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'nestri-states-'))
  const [home, rom] = [join(root.path, 'home'), join(root.path, 'gb/Tennis.gb')]
  const [places, config] = [volumePlaces(home), new RetroArchConfig({ HOME: home })]
  const saves = join(config.folder, 'saves')
  config.set({ sort_savefiles_enable: 'true' })
  config.filesAt(saves).write(join(saves, 'Gambatte/Tennis.srm'), 'good')
  mkdirSync(dirname(rom))
  writeFileSync(rom, Buffer.alloc(32_768))
  /** Returns the save at the place where the core looks, and overwrites it. */
  const play = async (core: string, place: string, next: string): Promise<string> => {
    const session = { game: 'tennis', room: crypto.randomUUID(), fresh: false, copiedBy: 'runner' } as const
    await copyHome(places, session, signal)
    const env = { HOME: home, ...sessionEnv(session) }
    separateSaves({ env, command: ['retroarch', '-L', core, rom], cwd: home, romFolder: '' })
    const found = readFileSync(join(saves, place), 'utf8')
    writeFileSync(join(saves, place), next)
    return found
  }
  const goBack = async (): Promise<void> => {
    const copy = (await runHomeJob(places, { kind: 'read' }, '', signal)).copies[0]?.id ?? ''
    await runHomeJob(places, { kind: 'restore-game', game: 'tennis', copy }, '', signal)
  }
  assert.equal(await play('gambatte', 'gb/Gambatte/Tennis.srm', 'spoilt'), 'good')
  await goBack()
  assert.equal(await play('gambatte', 'gb/Gambatte/Tennis.srm', 'better'), 'good')
  assert.equal(await play('mgba', 'gb/Tennis.srm', 'spoilt'), 'better')
  await goBack()
  assert.equal(await play('mgba', 'gb/Tennis.srm', 'best'), 'better')
})
