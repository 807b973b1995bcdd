// SPDX-License-Identifier: Apache-2.0
// What a host's page can change about the games of one machine.

import type { Backend, FolderControls, ProgramControls, SandboxControls } from '@nestri/portal'
import type { Catalog } from './catalog.ts'

export function hostControls(
  catalog: Catalog,
  scan: () => Promise<void>,
  onChange: () => void,
): Pick<Backend, 'sandbox' | 'folders' | 'programs'> {
  return {
    sandbox: sandboxControls(catalog, onChange),
    folders: folderControls(catalog, scan),
    programs: programControls(catalog, onChange),
  }
}

function folderControls(catalog: Catalog, scan: () => Promise<void>): FolderControls {
  return {
    list: () => catalog.folders,
    set: async (paths) => {
      await catalog.setFolders(paths)
      void scan()
    },
  }
}

function sandboxControls(catalog: Catalog, onChange: () => void): SandboxControls {
  const choices = catalog.sandboxes?.choices
  const apply = async (change: () => Promise<void> | void): Promise<void> => {
    await change()
    await catalog.refresh()
    onChange()
  }
  return {
    changedFiles: () => catalog.changedFiles,
    confirm: async (id) => await apply(async () => await catalog.confirm(id)),
    confirmSameGame: async (game) => await apply(async () => await catalog.confirmSameGame(game)),
    setNetwork: async (games, network) => await apply(() => choices?.setNetwork(games, network)),
    onHidden: async (games) => await apply(() => choices?.onHidden(games)),
    onShared: async () => await apply(() => undefined),
  }
}

function programControls(catalog: Catalog, onChange: () => void): ProgramControls {
  const { programs, pcPrograms } = catalog
  const isPcGame = (game: string | undefined): game is string => pcPrograms.get(game ?? '') !== undefined
  const shown = async <T>(result: T): Promise<T> => {
    await catalog.refresh()
    onChange()
    return result
  }
  return {
    search: async (game) => await (isPcGame(game) ? pcPrograms.search(game) : programs.search()),
    examine: async (path, game) => await programs.examine(path, game),
    get: (game) => {
      const added = programs.get(game)
      return added === undefined ? pcPrograms.get(game) : { ...added, isAdded: true }
    },
    set: async (program, game) =>
      await (isPcGame(game) ? pcPrograms.set(program, game) : programs.set(program, game)).then(shown),
    remove: async (game) => await programs.remove(game).then(shown),
  }
}
