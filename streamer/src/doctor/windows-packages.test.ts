// SPDX-License-Identifier: Apache-2.0
// The manual and the images install the packages that the doctor names.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { WINDOWS_PACKAGES } from './windows-packages.ts'

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8')
const { unpackers, ...forPlaying } = WINDOWS_PACKAGES

/** The words of an image's instructions, and of the images that it is built on. */
function wordsOfImage(name: string): string[] {
  const text = read(`images/${name}/Containerfile`).replaceAll(/^#.*/gm, '')
  const parent = /^ARG BASE=localhost\/nestri\/([\w-]+)/m.exec(text)?.[1]
  // runner-launcher installs each of these for both architectures.
  const libraries = /libraries="([^"]+)"/.exec(text)?.[1]?.split(/\s+/) ?? []
  return [
    ...text.split(/[\s"()]+/),
    ...libraries.map((library) => `${library}:i386`),
    ...(parent === undefined ? [] : wordsOfImage(parent)),
  ]
}

function missingIn(image: string, packages: readonly string[]): string[] {
  const words = wordsOfImage(image)
  return packages.filter((name) => !words.includes(name))
}

test("the manual's command installs exactly the packages of the list", () => {
  const command = /apt-get install --no-remove (.*?)```/s.exec(read('docs/pc-games.md'))?.[1] ?? ''
  assert.deepEqual(command.match(/[^\s\\]+/g)?.sort(), Object.values(WINDOWS_PACKAGES).flat().sort())
})

test('runner-windows has every package that playing needs', () => {
  assert.deepEqual(missingIn('runner-windows', Object.values(forPlaying).flat()), [])
})

test('the image for one machine has the unpackers, emulators, fonts and 64-bit codecs', () => {
  const { emulators, fonts, codecs } = forPlaying
  assert.deepEqual(missingIn('nestri', [...unpackers, ...emulators, ...fonts, ...codecs]), [])
})
