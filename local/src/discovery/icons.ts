// SPDX-License-Identifier: Apache-2.0
// Finds a menu entry's icon (freedesktop.org Icon Theme Specification), and converts those that the page cannot show.

import { execFile } from 'node:child_process'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { extname, isAbsolute, join } from 'node:path'
import { promisify } from 'node:util'
import { existing } from '@nestri/collections'
import { findProgram } from '@nestri/runtime'

const CONVERTER = 'gdk-pixbuf-thumbnailer'
const CONVERTED = /\.(svgz?|xpm|gif|ico|bmp)$/i
const CONVERT_WITHIN_MS = 5_000
const TYPES = ['png', 'svg', 'svgz', 'xpm']
const themed = (...sizes: number[]): string[] => sizes.map((size) => `icons/hicolor/${size}x${size}/apps`)
/** The sharpest first. */
const ICON_FOLDERS = [
  ...themed(512, 1024, 256),
  'icons/hicolor/scalable/apps',
  ...themed(192, 128, 96, 72, 64),
  'icons',
  'pixmaps',
  ...themed(48, 32),
]

/** Returns a function that gives the best file for an `Icon` value, among those that can be shown on this machine. */
export function iconFinder(
  dataFolders: readonly string[],
  home: string,
  path: string,
): (icon: string) => string | undefined {
  const folders = existing([
    ...ICON_FOLDERS.flatMap((below) => dataFolders.map((folder) => join(folder, below))),
    join(home, '.icons'),
  ])
  const canConvert = findProgram(CONVERTER, path) !== undefined
  return (icon) => {
    const name = icon.replace(/\.(png|svg|xpm)$/, '')
    const files = isAbsolute(icon)
      ? [icon]
      : folders.flatMap((folder) => TYPES.map((type) => join(folder, `${name}.${type}`)))
    return existing(files).find((file) => canConvert || !CONVERTED.test(file))
  }
}

let lastConversion: Promise<unknown> = Promise.resolve()

/** An SVG, XPM, GIF, ICO or BMP as a PNG, or undefined if that fails. Other content is returned as it is. */
export async function showableIcon(file: string, content: Uint8Array, path: string): Promise<Uint8Array | undefined> {
  if (!CONVERTED.test(file)) return content
  // One at a time, because a page asks for all its covers at once.
  const converted = lastConversion.then(async () => await convert(extname(file), content, path)).catch(() => undefined)
  lastConversion = converted
  return await converted
}

/** From a copy, because an SVG can include the files beside it. */
async function convert(extension: string, content: Uint8Array, path: string): Promise<Uint8Array> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'nestri-icon-'))
  const [input, output] = [join(folder.path, `icon${extension}`), join(folder.path, 'icon.png')]
  await writeFile(input, content)
  await promisify(execFile)(CONVERTER, ['--size', '512', input, output], {
    env: { PATH: path },
    timeout: CONVERT_WITHIN_MS,
  })
  return await readFile(output)
}
