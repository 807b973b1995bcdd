// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { VIDEO_FORMATS } from '@nestri/protocol'
import type { FormatChoice, VideoFormat } from '@nestri/protocol'
import { SeededRandom } from '../../test/mesh/random.ts'
import { CARD, DEVICES, player, spectator } from '../../test/support/format-devices.ts'
import { chooseFormat } from './choose-format.ts'
import type { FormatInput, FormatViewer } from './choose-format.ts'

function choose(current: VideoFormat, viewers: FormatViewer[], choices = CARD): string {
  const { format, refusals } = chooseFormat({ choices, own: 'h264', current, viewers, held: [] })
  return [format, ...refusals.values()].join(' ')
}

test('a room takes the best format that all its players decode in hardware', () => {
  assert.equal(choose('h264', [player('desktop')]), 'av1')
  assert.equal(choose('av1', [player('desktop'), player('laptop')]), 'h265')
  assert.equal(choose('h265', [player('laptop'), player('chromium')]), 'h264')
})

test('a player without the own format gets a hardware fallback before a software one', () => {
  const withoutAv1 = CARD.filter(({ format }) => format !== 'av1')
  assert.equal(choose('h264', [player('chromium'), player('firefox')]), 'av1')
  assert.equal(choose('h264', [player('chromium'), player('firefox')], withoutAv1), 'vp8')
  assert.equal(choose('vp8', [player('chromium')]), 'h264')
})

test('a newcomer is refused if the encoder is required, or a viewer could not follow', () => {
  assert.equal(choose('h264', [player('firefox')], [{ format: 'h264', type: 'hardware' }]), 'h264 ENCODER')
  assert.equal(choose('h265', [player('moonlight'), player('chromium')]), 'h265 IN_USE')
  assert.equal(choose('h264', [spectator('unknown'), player('firefox')]), 'h264 IN_USE')
})

test('a spectator ends an upgrade, but neither starts nor prolongs a fallback', () => {
  assert.equal(choose('av1', [player('desktop'), spectator('unknown')]), 'h264')
  assert.equal(choose('h265', [player('laptop'), spectator('firefox')]), 'h265 SPECTATOR')
  assert.equal(choose('vp8', [player('laptop'), spectator('firefox')]), 'h265 SPECTATOR')
  assert.equal(choose('vp8', [player('laptop'), { ...spectator('unknown'), isPlayer: true }]), 'h264')
})

test('a client that cannot renegotiate keeps the format', () => {
  assert.equal(choose('h264', [player('desktop'), spectator('whep')]), 'h264')
  assert.equal(choose('vp8', [player('desktop'), spectator('whep')]), 'vp8')
})

test('hardware that a later release reports changes nothing', () => {
  const decoders = { formats: ['vvc', ...DEVICES.chromium.formats], hardware: ['vvc'] }
  assert.equal(choose('h264', [{ id: 'new', isPlayer: true, decoders }]), 'h264')
})

function randomInput(random: SeededRandom): FormatInput {
  const some = <T>(items: readonly T[], share: number): T[] => items.filter(() => random.chance(share))
  const own = random.pick(['h264', 'h264', 'h265', 'vp8'] as const)
  const others = VIDEO_FORMATS.filter((format) => format !== own)
  const upgrades = own === 'h264' ? some(['av1', 'h265', 'h264-high'] as const, 0.6) : []
  const onHardware = some(others, 0.3)
  const choices: FormatChoice[] = [
    ...upgrades.map((format) => ({ format, type: 'hardware', isUpgrade: true }) as const),
    { format: own, type: random.chance(0.8) ? 'hardware' : 'software' },
    ...onHardware.map((format) => ({ format, type: 'hardware' }) as const),
    ...some(['h264', 'vp8'] as const, 0.7)
      .filter((format) => format !== own && !onHardware.includes(format))
      .map((format) => ({ format, type: 'software' }) as const),
  ]
  const viewers = some(['a', 'b', 'c', 'd', 'e'], 0.55).map((id) => {
    const formats = some(VIDEO_FORMATS, 0.7)
    const decoders = { formats, hardware: some(formats, 0.7), isFixed: random.chance(0.1) }
    return { id, isPlayer: random.chance(0.6), decoders: random.chance(0.1) ? undefined : decoders }
  })
  return {
    choices,
    own,
    current: random.pick(choices).format,
    viewers,
    held: random.chance(0.3) ? some(choices, 0.5) : [],
  }
}

/** The rules as the manual states them, each checked on the result alone. */
function check(input: FormatInput): void {
  const { choices, own, current, viewers, held } = input
  const { format, refusals } = chooseFormat(input)
  const entries = (name: string): FormatChoice[] => choices.filter((choice) => choice.format === name)
  const wasUpgrade = entries(current).some(({ isUpgrade }) => isUpgrade)
  const can = ({ decoders }: FormatViewer, name: string): boolean =>
    decoders?.formats.includes(name) ?? (name === own || (name === current && !wasUpgrade))
  const plays = ({ isPlayer, decoders }: FormatViewer): boolean => isPlayer && decoders !== undefined
  const players = viewers.filter((viewer) => plays(viewer) && can(viewer, format))
  const allInHardware = (name: string): boolean => players.every(({ decoders }) => decoders?.hardware.includes(name))
  const isLost = (viewer: FormatViewer, name: string): boolean =>
    can(viewer, current) && name !== current && (viewer.decoders?.isFixed === true || !can(viewer, name))

  assert.ok(entries(format).length > 0, 'the runner can encode it')
  const refused = viewers.filter((viewer) => !can(viewer, format)).map(({ id }) => id)
  assert.deepEqual([...refusals.keys()], refused, 'whoever cannot decode it is told why')
  for (const lost of viewers.filter((viewer) => isLost(viewer, format)))
    assert.ok(!plays(lost) && !can(lost, own) && current !== own && !wasUpgrade, `${lost.id} keeps its video`)
  const fitsOwn = viewers.every((it) => !isLost(it, own)) && players.every((it) => can(it, own))
  if (format !== current && entries(format).some(({ isUpgrade }) => isUpgrade) && fitsOwn && held.length === 0)
    assert.ok(players.length > 0 && allInHardware(format), 'all players decode an upgrade in hardware')
  if (format !== current && format !== own && entries(format).every(({ type }) => type === 'software')) {
    const cheaper = choices.filter((one) => !one.isUpgrade && (one.type === 'hardware' || one.format === own))
    assert.ok(!cheaper.some((one) => players.every((it) => can(it, one.format))), 'only players cause software')
  }
  checkBest()

  function checkBest(): void {
    const harmless = choices.filter((one) => viewers.every((it) => can(it, one.format) && !isLost(it, one.format)))
    const forAll = harmless.find(
      (one) => one.format === own || (one.isUpgrade && players.length > 0 && allInHardware(one.format)),
    )
    if (harmless.some((one) => one.format === own))
      assert.deepEqual(
        refused.filter((id) => viewers.some((it) => it.id === id && plays(it))),
        [],
        'no player is refused needlessly',
      )
    if (forAll !== undefined && held.length === 0 && refused.length === 0 && players.length > 0)
      assert.ok(
        choices.findIndex((one) => one.format === format) <= choices.indexOf(forAll),
        'nothing better suits all',
      )
  }
}

test('every decision in 20,000 random rooms keeps the rules, and the room comes to rest', () => {
  for (let seed = 1; seed <= 20_000; seed++) {
    const input = randomInput(new SeededRandom(seed))
    try {
      check(input)
      const after = (current: VideoFormat): VideoFormat => chooseFormat({ ...input, current }).format
      const settled = after(after(input.current))
      assert.equal(after(settled), settled, 'the same viewers cause no further change')
    } catch (error) {
      throw new Error(`seed ${seed}: ${String(error)}\n${JSON.stringify(input)}\n${chooseFormat(input).format}`, {
        cause: error,
      })
    }
  }
})
