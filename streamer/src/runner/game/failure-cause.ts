// SPDX-License-Identifier: Apache-2.0
// Recognizes the few lines of Wine, DXVK and the dynamic loader that say why a game ends. Its last line rarely does. Pure.

import { NestriError } from '@nestri/protocol'

/** Games also log such lines about plugins that they do without, and then crash for other reasons much later. */
const RELEVANT_MS = 10_000

/** Players read the cause, so it takes only a file's name from the game. */
const CAUSES: readonly { pattern: RegExp; cause: string; remedy: string }[] = [
  {
    pattern: /err:module:import_dll Library mscoree\.dll|Wine Mono is not installed/i,
    cause: 'the game needs .NET, which this Wine lacks',
    remedy: 'Give the game a Wine or Proton with Wine Mono, or install Wine Mono into it (docs/pc-games.md)',
  },
  {
    pattern: /failed to (load|open) L"[^"]*syswow64[^"]*ntdll\.dll"|Bad EXE format/i,
    cause: 'the game has 32 bits, and this Wine runs only 64-bit programs',
    remedy: 'Use the image runner-windows, or install wine32:i386; the doctor prints the command (docs/pc-games.md)',
  },
  {
    pattern: /err:module:import_dll Library ([\w.+-]{1,80}) \(which is needed by .*\) not found/,
    cause: 'the game needs the shared library $1, which is missing',
    remedy: 'Install the runtime that has it, such as Visual C++, into the game (docs/pc-games.md)',
  },
  {
    pattern: /error while loading shared libraries: ([\w.+-]{1,80}): cannot open/,
    cause: 'the game needs the shared library $1, which is missing',
    remedy: "Install the package that has it, on this machine or in the room's image",
  },
  {
    pattern: /err:\w+:\w*ChangeDisplaySettings\w* Changing .* display settings returned|Failed to change display mode/,
    cause: 'the desktop does not offer the display mode that the game asks for',
    remedy: "Choose a usual size or a window in the game's settings or arguments (docs/pc-games.md)",
  },
  {
    pattern: /^wine: (failed to open|cannot find) L?"/,
    cause: "Wine does not find the game's program",
    remedy: 'Check that its file is still there, and choose the program again',
  },
  {
    pattern: /^wine: (Unhandled |Call from .* to unimplemented function)/,
    cause: 'the game has crashed',
    remedy: 'If it does so again, it may need a runtime, or another Wine or Proton (docs/pc-games.md)',
  },
]

/** Follows one run's output. */
export class FailureCause {
  #found: { error: NestriError; atMs: number } | undefined

  onLine(line: string, nowMs: number): void {
    // Of a chain of libraries, the first line names the one that is really missing.
    if (this.at(nowMs) !== undefined) return
    for (const { pattern, cause, remedy } of CAUSES) {
      const [match, name = ''] = pattern.exec(line) ?? []
      if (match === undefined) continue
      this.#found = {
        error: new NestriError('ERR_GAME_FAILED', { cause: cause.replace('$1', name), remedy }),
        atMs: nowMs,
      }
      return
    }
  }

  /** The cause of a failure at this time, if a line has named one. */
  at(nowMs: number): NestriError | undefined {
    return this.#found !== undefined && nowMs - this.#found.atMs < RELEVANT_MS ? this.#found.error : undefined
  }
}
