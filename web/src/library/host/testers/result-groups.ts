// SPDX-License-Identifier: Apache-2.0
// Groups the records of testers' sessions by build, and puts their figures into words. Pure.

import type { SlowCause, TestEnd, TestResult } from '@nestri/protocol/library'
import { counted } from '../../../shared/text.ts'

export const HOST_END_TEXTS: Readonly<Record<TestEnd, string>> = {
  left: 'They ended it.',
  quit: 'The game quit.',
  crashed: 'The game crashed.',
  'not-started': 'The game could not start.',
  time: 'Their time was up.',
  expired: 'The link expired.',
  revoked: 'The link was revoked.',
  host: 'A host ended it.',
  closed: 'The library was closed.',
  unavailable: 'The game was no longer available.',
  idle: 'They were away.',
  untouched: 'Nobody was playing.',
  unreachable: 'No video reached their browser.',
  interrupted: 'The server stopped.',
}

const CAUSES: Readonly<Record<SlowCause, string>> = {
  loss: 'lost packets',
  rtt: 'a long round trip',
  input: 'a full upload',
  decoder: "the tester's device",
  encoder: 'the encoder',
  jitter: 'an uneven network',
  game: 'the game',
  bitrate: 'a slow connection',
}

export interface ResultGroup {
  key: string
  game: string
  build: string
  results: TestResult[]
}

/** Groups and their records keep the order of `results`. */
export function groupResults(results: readonly TestResult[]): ResultGroup[] {
  const groups = new Map<string, ResultGroup>()
  for (const result of results) {
    const { game, build } = result
    const key = `${game} ${build}`
    const group = groups.get(key) ?? { key, game, build, results: [] }
    groups.set(key, group)
    group.results.push(result)
  }
  return [...groups.values()]
}

export function totalsText(results: readonly TestResult[]): string {
  const sum = (of: (result: TestResult) => number): number => results.reduce((total, one) => total + of(one), 0)
  const [crashes, ratings] = [sum((one) => one.crashes), sum(({ rating }) => Number(rating !== undefined))]
  return [
    counted(results.length, 'session'),
    counted(new Set(results.map(({ link, tester }) => `${link} ${tester}`)).size, 'tester'),
    `${durationText(sum((one) => one.playedSeconds))} played`,
    `${crashes} ${crashes === 1 ? 'crash' : 'crashes'}`,
    ratings === 0
      ? 'not rated'
      : `${(sum(({ rating = 0 }) => rating) / ratings).toFixed(1)} of 5 from ${counted(ratings, 'rating')}`,
  ].join(' · ')
}

export function durationText(playedSeconds: number): string {
  const seconds = Math.round(playedSeconds)
  const minutes = Math.floor(seconds / 60)
  if (minutes >= 60) return `${Math.floor(minutes / 60)} h ${minutes % 60} min`
  return minutes === 0 ? `${seconds} s` : `${minutes} min ${seconds % 60} s`
}

export function lagText({ roundTripMs, lossPercent, fps, slowPercent, cause }: NonNullable<TestResult['lag']>): string {
  const slow =
    cause === undefined ? '' : `, slow ${Math.round(slowPercent)} % of the time, mostly from ${CAUSES[cause]}`
  return `${Math.round(roundTripMs)} ms round trip, ${Number(lossPercent.toFixed(1))} % lost, ${Math.round(fps)} fps${slow}`
}
