// SPDX-License-Identifier: Apache-2.0
// @ts-check
// `nestri uninstall`: removes what nestri has made outside its package and can make again, and lists what stays.

import { existsSync, readdirSync, rmdirSync, rmSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { isInUse, isUsedByUnit } from '../../scripts/setup/copies.mjs'
import { cacheRoot } from '../../scripts/setup/paths.mjs'
import { EXIT_USAGE, parseCommand } from '../command-line/src/index.mjs'
import { isOwnCacheEntry, SHARED_FOLDER } from './cache-entries.mjs'
import { copiesFolder, isClone, npmPrefix } from './home.mjs'

const OWN_DATA = /^(programs|control|trusted-relays|view-tokens|lan-(cert|key)\.pem)$/
/** @type {[name: RegExp, contents: string][]} */
const KEPT_DATA = [
  [/^homes$/, 'saved games'],
  [/^copies$/, 'earlier versions of saved games'],
  [/^layers$/, 'what games have saved beside their files'],
  [/^sandbox$/, 'the list of folders that games could write, and a cache'],
  [/^library$/, "the library's accounts and audit log"],
  [/^links$/, "friends' links, which are secret"],
  [/^relay-line$/, 'the secret key for a public relay'],
  [/^internet$/, 'private keys and certificates of --internet'],
  [/^public-relay$/, "the public relay's private keys, sites and links"],
  [/^before-restore-/, 'what nestri restore has replaced'],
  [/^consent-/, "your answer to a certificate authority's terms"],
]

/** @typedef {{removed: string[], kept: string[], failed: string[]}} Report */

/**
 * Removes our files, as far as it can. The status is 1 if they are in use or something could not be removed.
 * @param {string[]} args
 * @returns {[text: string, status?: number]}
 */
export function uninstall(args) {
  try {
    parseCommand('uninstall', args)
  } catch (error) {
    return [/** @type {Error} */ (error).message, EXIT_USAGE]
  }
  if (isUsedByUnit(copiesFolder())) return ['a service needs these programs: run nestri service uninstall first', 1]
  if (isInUse(copiesFolder())) return ['a room is still running: end it first, with Ctrl-C where you started it', 1]
  /** @type {Report} */
  const report = { removed: [], kept: [], failed: [] }
  cleanData(dirname(copiesFolder()), report)
  const cache = resolve(cacheRoot())
  if (!args.includes('--keep-cache')) cleanCache(cache, '', report)
  else if (existsSync(cache)) report.kept.push(`${cache}: the cache`)
  const lines = [
    ...(report.removed.length === 0 ? ['Nothing was removed.'] : section('Removed these:', report.removed)),
    ...section('These stay:', report.kept),
    ...section('These could not be removed:', report.failed),
    isClone
      ? 'This clone is yours to delete.'
      : `Debian packages stay, because other programs may use them. To remove the command, run:\n  npm uninstall -g --prefix '${npmPrefix}' nestri-on-kubernetes`,
  ]
  return [lines.join('\n'), report.failed.length > 0 ? 1 : 0]
}

/**
 * @param {string} data
 * @param {Report} report
 */
function cleanData(data, report) {
  for (const { name } of entriesOf(data, report)) {
    const contents = KEPT_DATA.find(([pattern]) => pattern.test(name))?.[1]
    if (OWN_DATA.test(name)) remove(join(data, name), report)
    else report.kept.push(join(data, name) + (contents === undefined ? '' : `: ${contents}`))
  }
  removeIfEmpty(data)
  const menuEntry = join(dirname(data), 'applications', 'nestri-view.desktop')
  if (existsSync(menuEntry)) remove(menuEntry, report)
}

/**
 * @param {string} cache
 * @param {string} folder relative to it
 * @param {Report} report
 */
function cleanCache(cache, folder, report) {
  const isDedicated = basename(cache) === 'nestri'
  const entries = entriesOf(join(cache, folder), report)
  for (const entry of entries) {
    const path = join(folder, entry.name)
    if (entry.isDirectory() && SHARED_FOLDER.test(path)) cleanCache(cache, path, report)
    else if (!entry.isSymbolicLink() && isOwnCacheEntry(path, isDedicated)) remove(join(cache, path), report)
    else report.kept.push(`${join(cache, path)}: not known to be nestri's`)
  }
  if (isDedicated || (folder !== '' && entries.length > 0)) removeIfEmpty(join(cache, folder))
}

/**
 * @param {string} folder
 * @param {Report} report
 */
function entriesOf(folder, report) {
  try {
    return existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : []
  } catch (error) {
    report.failed.push(`${folder}: ${String(error)}`)
    return []
  }
}

/**
 * @param {string} path
 * @param {Report} report
 */
function remove(path, report) {
  try {
    rmSync(path, { recursive: true })
    report.removed.push(path)
  } catch (error) {
    report.failed.push(`${path}: ${String(error)}`)
  }
}

/** @param {string} folder */
function removeIfEmpty(folder) {
  try {
    rmdirSync(folder)
  } catch {
    // It is missing, a link or a mount point, or its contents are listed.
  }
}

/**
 * @param {string} title
 * @param {string[]} items
 */
function section(title, items) {
  return items.length === 0 ? [] : [title, ...items.map((item) => `  ${item}`)]
}
