// SPDX-License-Identifier: Apache-2.0
// Checks what a host sets for a program under Edit: arguments, variables, language, pausing, and their own Wine or Proton.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { PcChoice } from '@nestri/collections'
import { INSTALLING_VARIABLE } from '@nestri/homes'
import type { Program } from '@nestri/protocol/library'
import { findProgram, isWithin } from '@nestri/runtime'
import { realOrSame } from '../../sandbox/paths.ts'
import type { Places } from '../../sandbox/places.ts'
import { objection } from '../../sandbox/shares.ts'
import type { Trust } from '../../sandbox/trust.ts'
import { typedPath } from './added-folders.ts'
import type { ProgramSettings } from './found-records.ts'

const WORD = /(?:"[^"]*"|'[^']*'|[^\s"'])+/g
/** As the rules of `runner.env`. */
const MAX_VARIABLES = 60
const RUNNER_VARIABLE = /^(NESTRI_.*|RELAY_URL|RESOLUTION|FRAMERATE|DISPLAY|PATH|LD_PRELOAD)$/

export interface ProgramPlaces extends Places {
  /** The real paths of the library's folder, and then of the added ones. */
  gameFolders: string[]
  hasSandbox: boolean
  trust: Trust
}

/**
 * Splits at spaces outside of quotes. Backslashes stay, for the paths of Windows.
 * @throws with a sentence for the host
 */
export function splitWords(text: string, what: string): string[] {
  if (text.replaceAll(WORD, '').trim() !== '') throw new Error(`the ${what} have an unclosed quote`)
  return (text.match(WORD) ?? []).map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'))
}

/** The opposite of `splitWords`. */
export function joinWords(words: readonly string[]): string {
  return words.map((word) => (/^[^\s"']+$/.test(word) ? word : `"${word.replaceAll('"', `"'"'"`)}"`)).join(' ')
}

/** The settings after a change, without those that have their default. */
export function changedSettings(earlier: ProgramSettings, change: Program, usuallyPauses: boolean): ProgramSettings {
  const { startFolder, variables, wine, language, pauses = usuallyPauses } = { ...earlier, ...change }
  return {
    ...(startFolder && { startFolder }),
    ...(variables && { variables }),
    ...(wine && { wine }),
    ...(language && { language }),
    ...(pauses !== usuallyPauses && { pauses }),
  }
}

/**
 * Checks the disk as it is now.
 * @throws with a sentence for the host
 */
export function choiceOf(settings: ProgramSettings, places: ProgramPlaces): PcChoice {
  const { variables = '', wine, pauses, language } = settings
  return {
    env: variablesOf(variables),
    language,
    pauseWithoutPlayers: pauses,
    ...(wine !== undefined && wineOf(wine, places)),
  }
}

/** Why a game must not get this folder as a whole, or undefined. */
export function folderProblem(path: string, places: ProgramPlaces): string | undefined {
  const { real, writable } = places.trust.trace(path)
  const isCommon = [...places.personal, ...places.gameFolders.slice(0, 1)].some((folder) => isWithin(real, folder))
  const reason = objection(real, places) ?? (isCommon ? 'other files of yours are in it' : undefined)
  if (reason !== undefined) return `${path} cannot be used: ${reason}`
  const written = writable ?? places.trust.writableFolders.find((folder) => isWithin(real, folder))
  return written && `another game can write ${written}, so its files are not trusted; move them`
}

function variablesOf(text: string): { name: string; value: string }[] {
  const words = splitWords(text, 'variables')
  if (words.length > MAX_VARIABLES) throw new Error(`a game can have at most ${MAX_VARIABLES} variables`)
  return words.map((word) => {
    const [, name, value = ''] = /^([a-z_]\w{0,127})=(.*)$/is.exec(word) ?? []
    if (name === undefined) throw new Error(`the variable ${word} must have the form NAME=VALUE`)
    if (RUNNER_VARIABLE.test(name) || name === INSTALLING_VARIABLE)
      throw new Error(`the variable ${name} belongs to the runner`)
    return { name, value }
  })
}

function wineOf(typed: string, places: ProgramPlaces): Pick<PcChoice, 'wine' | 'proton' | 'umuRun'> {
  const path = typedPath(typed, places).replace(/\/bin\/wine$/, '')
  const isProton = existsSync(join(path, 'proton'))
  if (!isProton && !existsSync(join(path, 'bin/wine')))
    throw new Error(`${path} is no folder of Wine or Proton: it has neither bin/wine nor proton`)
  const problem = folderProblem(path, places)
  if (problem !== undefined) throw new Error(problem)
  if (!isProton) return { wine: realOrSame(path) }
  const umuRun = findProgram('umu-run', `${places.path}:${join(places.hostHome, '.local/bin')}`)
  if (umuRun === undefined) throw new Error('Proton needs umu-run, which is not installed')
  return { proton: realOrSame(path), umuRun: realOrSame(umuRun) }
}
