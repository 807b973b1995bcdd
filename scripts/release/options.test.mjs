// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readArguments } from './options.mjs'

const wishes = (line) => {
  const { registry, worker, files, images } = readArguments(line.split(' ').filter((word) => word !== ''))
  return { registry, worker, files, images }
}

test('without words everything is made and nothing published', () => {
  const images = ['operator', 'relay', 'runner-base', 'runner-demo', 'runner-roms', 'runner-common']
  images.push('gateway', 'nestri', 'runner-retroarch', 'runner-launcher', 'runner-lutris', 'runner-windows')
  assert.deepEqual(wishes(''), { registry: undefined, worker: true, files: true, images })
})

test('parts and single images can be chosen', () => {
  const registry = 'localhost:5000/games'
  assert.deepEqual(wishes(`--registry ${registry} --only files,runner-steam`), {
    registry,
    worker: false,
    files: true,
    images: ['runner-steam'],
  })
})

for (const [line, problem] of [
  ['--registry https://ghcr.io/you', /--registry https:\/\/ghcr\.io\/you is not HOST\[\/PATH\]/],
  ['--registry ghcr.io/You/nestri', /in small letters/],
  ['--npm-registry https://registry.npmjs.org', /without it nothing is published/],
  ['--registry ghcr.io/you --npm-registry registry.npmjs.org', /is not a URL/],
  ['--only charts', /--only charts is none of images, worker, deb, files, operator/],
  ['--publish', /publish/],
]) {
  test(`npm run release -- ${line} is refused by name`, () => assert.throws(() => wishes(line), problem))
}
