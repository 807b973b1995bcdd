// SPDX-License-Identifier: Apache-2.0
// Builds the Windows test game (probe.c) and its installers, and lays it out as stores and engines do.

import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { ROOT } from '../config.ts'
import { installPackages } from '../real-games.ts'

const LIBRARIES = ['d3d11', 'd3d9', 'dxgi', 'dxguid', 'uuid', 'xinput9_1_0', 'winmm'].map((name) => `-l${name}`)
const DATA_BYTES = 300 * 2 ** 20

/** Builds `probe.exe` for these bits, unless it is built, and returns its path. It may need the network. */
export async function buildProbe(bits: 32 | 64 = 64): Promise<string> {
  return await buildProgram('probe', bits, LIBRARIES)
}

/** As `buildProbe`, for another C file of this folder. */
export async function buildProgram(name: string, bits: 32 | 64, flags: readonly string[]): Promise<string> {
  const source = join(import.meta.dirname, `${name}.c`)
  const version = hash('sha256', fs.readFileSync(source)).slice(0, 12)
  const file = join(ROOT, 'build/pc-games', `${version}-${bits}/${name}.exe`)
  if (fs.existsSync(file)) return file
  await installPackages([`gcc-mingw-w64-${bits === 64 ? 'x86-64' : 'i686'}-win32`])
  fs.mkdirSync(dirname(file), { recursive: true })
  const draft = `${file}.${process.pid}.exe`
  const compiler = `${bits === 64 ? 'x86_64' : 'i686'}-w64-mingw32-gcc`
  execFileSync(compiler, ['-O1', '-s', '-mwindows', source, '-o', draft, ...flags])
  fs.renameSync(draft, file)
  return file
}

/**
 * Builds NSIS installers of the 64-bit game and of its patch, and returns their paths. It may need the network.
 * @param bits of the installers. Most real ones have 32
 */
export async function buildInstallers(bits: 32 | 64): Promise<{ setup: string; patch: string }> {
  const cwd = dirname(await buildProbe())
  await installPackages(['nsis'])
  const build = (name: string, ...flags: string[]): string => {
    const file = join(cwd, `${bits}`, name)
    fs.mkdirSync(dirname(file), { recursive: true })
    const defines = [`-DTARGET=${bits === 64 ? 'amd64' : 'x86'}-unicode`, `-DOUT=${file}`, ...flags]
    execFileSync('makensis', ['-V1', '-NOCD', ...defines, join(import.meta.dirname, 'setup.nsi')], { cwd })
    return file
  }
  return { setup: build('setup_probe.exe'), patch: build('patch_probe.exe', '-DPATCH') }
}

/** Copies a program to `path` in `folder`, and adds files with these contents. A number is the size of a sparse one. */
export function putGame(
  folder: string,
  [path, program]: [string, string],
  files: Record<string, string | number> = {},
): void {
  for (const name of [path, ...Object.keys(files)]) fs.mkdirSync(dirname(join(folder, name)), { recursive: true })
  fs.copyFileSync(program, join(folder, path))
  for (const [name, content] of Object.entries(files)) {
    fs.writeFileSync(join(folder, name), typeof content === 'string' ? content : '')
    if (typeof content === 'number') fs.truncateSync(join(folder, name), content)
  }
}

/** Fills a `pc` folder with games in usual layouts. Each fails unless it finds its data. Returns their titles. */
export async function putLayouts(pc: string): Promise<string[]> {
  const probe = await buildProbe()
  const put = (title: string, path: string, argument: string, files: Record<string, string | number>): string => {
    putGame(join(pc, title), [path, probe], { ...files, 'nestri-game.json': JSON.stringify({ arguments: [argument] }) })
    return title
  }
  return [
    put('Star Mine', 'StarMine/Binaries/Win64/StarMine-Win64-Shipping.exe', 'need=../../../Engine/Content/base.pak', {
      'Engine/Content/base.pak': '',
    }),
    put('Old Saga', 'System/saga.exe', 'need=../Data/a.dat', { 'Data/a.dat': '' }),
    put('Hunt', 'bin/x64_dx12/hunt.exe', 'need=../../content/a.dat', { 'content/a.dat': '' }),
    put('Pak', 'pak.exe', 'rw=data.pak', { 'data.pak': DATA_BYTES }),
  ]
}
