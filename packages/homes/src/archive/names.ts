// SPDX-License-Identifier: Apache-2.0
// Finds the listed names again in an archive that was unpacked and packed on another system. Pure.

import iconv from 'iconv-lite'
import { filesOf } from '../files/snapshot.ts'
import type { Snapshot } from '../files/snapshot.ts'
import { plainName, portableName, withEscapedEnds } from './format.ts'
import type { Members } from './members.ts'

/** Those of Windows' languages. Without evidence, the first wins, as the zip format says. */
const CODE_PAGES = '437 850 852 857 866 855 737 775 862 720 874 932 936 949 950 1258 1252 1251 1250'.split(' ')
/** A name that another system may not be able to keep. */
const FRAGILE = /[^ -~]|%/
/** Bounds the search among files of equal content. */
const MAX_CANDIDATES = 16

/** Renames a zip's members by the code page in which the most names are listed ones. */
export function decoded(members: Members, listed: Snapshot): Members {
  const raws = [...members.values()].flatMap(({ raw }) => raw?.toString('latin1').split('/') ?? [])
  if (raws.length === 0) return members
  const sample = Buffer.from([...new Set(raws)].join('/'), 'latin1')
  const known = new Set(listed.entries.map(({ path }) => looseName(portableName(path).split('/').at(-1) ?? '')))
  const scores = CODE_PAGES.map(
    (page) =>
      iconv
        .decode(sample, `cp${page}`)
        .split(/[/\\]/)
        .filter((name) => known.has(looseName(name))).length,
  )
  const best = `cp${CODE_PAGES[scores.indexOf(Math.max(...scores))]}`
  const renamed: Members = new Map(
    [...members].map(([name, one]) => [one.raw ? plainName(iconv.decode(one.raw, best)) : name, one]),
  )
  return renamed.size === members.size ? renamed : members
}

/** Equal for names that Windows or macOS turns into each other. */
function looseName(name: string): string {
  let end = name.replace(/%2[e0]$/, '').length
  while (name[end - 1] === '.' || name[end - 1] === ' ') end--
  return name.slice(0, end).normalize('NFC')
}

/**
 * Returns each member's path in the home. No two members get one path by a guess.
 * `guessed` has the listed files that were recognized only by their content.
 */
export function pathsOf(members: Members, listed: Snapshot): { paths: Map<string, string>; guessed: string[] } {
  const exact = new Map(listed.entries.map(({ path }) => [portableName(path), path]))
  const keyOf = (name: string): string => name.split('/').map(looseName).join('/')
  const similar = Map.groupBy(exact, ([name]) => keyOf(name))
  const find = (name: string): string | undefined => {
    const [first, second] = similar.get(keyOf(name)) ?? []
    return exact.get(withEscapedEnds(name)) ?? (second === undefined ? first?.[1] : undefined)
  }
  const resolve = (name: string): string => {
    const at = name.lastIndexOf('/')
    return find(name) ?? (at < 0 ? bytesOf(name) : resolve(name.slice(0, at)) + bytesOf(name.slice(at)))
  }
  const paths = new Map<string, string>()
  const taken = new Set<string>()
  const assign = (pathOf: (name: string) => string | undefined): void => {
    for (const name of members.keys()) {
      const path = paths.has(name) ? undefined : pathOf(name)
      if (path === undefined || taken.has(path)) continue
      paths.set(name, path)
      taken.add(path)
    }
  }
  assign((name) => exact.get(withEscapedEnds(name)))
  assign(find)
  const guessed: string[] = []
  const missing = Map.groupBy(
    filesOf(listed.entries).filter(({ path }) => !taken.has(path)),
    ({ hash }) => hash,
  )
  assign((name) => {
    const member = members.get(name)
    const twins = (member && 'hash' in member && missing.get(member.hash)?.slice(0, MAX_CANDIDATES)) || []
    const [only, second] = twins.filter(({ path }) => isGarbled(name, portableName(path)))
    if (only === undefined || second !== undefined || taken.has(only.path)) return undefined
    learnFolders(exact, name, only.path)
    guessed.push(only.path)
    return only.path
  })
  assign(resolve)
  assign(bytesOf)
  return { paths, guessed }
}

function bytesOf(name: string): string {
  return Buffer.from(name).toString('latin1')
}

/** Whether a program, and not a person, is likely to have changed the listed name. */
function isGarbled(name: string, listed: string): boolean {
  const [steps, originals] = [name.split('/'), listed.split('/')]
  const digitsOf = (step: string): string => step.replace(/%..|\D/g, '')
  const fits = (step: string, at: number): boolean => {
    const original = originals[at] ?? ''
    // Windows and macOS merge folders whose names differ only in case.
    if (at < steps.length - 1 ? step.toLowerCase() === original.toLowerCase() : step === original) return true
    return FRAGILE.test(original) && digitsOf(step) === digitsOf(original)
  }
  return steps.length === originals.length && steps.every(fits)
}

/** Edited and new files then follow the unchanged one beside them. */
function learnFolders(exact: Map<string, string>, name: string, path: string): void {
  const [steps, originals] = [withEscapedEnds(name).split('/'), path.split('/')]
  for (let count = 1; count < steps.length; count++) {
    const folder = steps.slice(0, count).join('/')
    if (!exact.has(folder)) exact.set(folder, originals.slice(0, count).join('/'))
  }
}
