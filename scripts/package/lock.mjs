// SPDX-License-Identifier: Apache-2.0
// The lock file of the installed program: what its workspaces need when they run, and nothing that only builds or tests.

import { resolveName } from '../images/packages.mjs'

/** Packages that only development names, and that the set-up needs all the same: headers for the addon, and a test of the worker. */
const ALSO_NEEDED = { 'packages/native': ['node-addon-api', 'node-api-headers'], relay: ['node-datachannel'] }

/**
 * A package.json for the installed program, as it is written and as the lock file has it.
 * @param {object} manifest
 * @param {string} workspace
 */
export function leanManifest({ devDependencies = {}, dependencies = {}, ...rest }, workspace) {
  const also = Object.fromEntries((ALSO_NEEDED[workspace] ?? []).map((name) => [name, devDependencies[name]]))
  return { ...rest, dependencies: { ...dependencies, ...also } }
}

/**
 * The part of a lock file that some of its workspaces need.
 * @param {object} lock package-lock.json
 * @param {object} manifest package.json of the root, as it will stand beside it
 */
export function leanLock({ packages, ...lock }, manifest) {
  const { name, version, workspaces, engines } = manifest
  const kept = { '': { name, version, workspaces, engines } }
  const visit = (path, entry) => {
    if (kept[path] !== undefined) return
    kept[path] = entry
    const { dependencies, optionalDependencies, peerDependencies = {}, peerDependenciesMeta = {} } = entry
    const peers = Object.keys(peerDependencies).filter((peer) => !peerDependenciesMeta[peer]?.optional)
    for (const wanted of [...Object.keys({ ...dependencies, ...optionalDependencies }), ...peers]) {
      const found = resolveName(packages, path, wanted)
      if (found === undefined) continue
      visit(found, packages[found])
      if (packages[found].link) follow(packages[found].resolved)
    }
  }
  const follow = (workspace) => visit(workspace, leanManifest(packages[workspace], workspace))
  for (const workspace of workspaces) {
    const link = Object.keys(packages).find((path) => packages[path].link && packages[path].resolved === workspace)
    visit(link, packages[link])
    follow(workspace)
  }
  return { ...lock, packages: Object.fromEntries(Object.entries(kept).sort(([a], [b]) => (a < b ? -1 : 1))) }
}
