// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { isCurrent, registryEnv, withoutRescan } from './encoder-registry.ts'

test("each of NVIDIA's drivers has what GStreamer found with it, unless its owner says where", () => {
  const home = { HOME: '/home/player' }
  const file = '/home/player/.cache/nestri/gstreamer-nvidia-550.163.01.bin'
  assert.deepEqual(registryEnv(home, '550.163.01'), { GST_REGISTRY_1_0: file })
  assert.deepEqual(registryEnv({ ...home, XDG_CACHE_HOME: '/cache' }, '590.1'), {
    GST_REGISTRY_1_0: '/cache/nestri/gstreamer-nvidia-590.1.bin',
  })
  assert.deepEqual(registryEnv({ ...home, GST_REGISTRY_1_0: '/opt/registry.bin' }, '590.1'), {})
  assert.deepEqual(registryEnv(home, ''), {})
  assert.deepEqual(registryEnv({}, '590.1'), {})
})

test('only a read-only registry that has all plugins is taken as it is', () => {
  const image = { GST_REGISTRY_1_0: '/opt/registry.bin' }
  const updateOf = (env: Record<string, string>, isFixed: boolean): string | undefined =>
    withoutRescan(env, () => isFixed)['GST_REGISTRY_UPDATE']
  assert.equal(updateOf(image, true), 'no')
  assert.equal(updateOf(image, false), undefined)
  assert.equal(updateOf({}, true), undefined)
  assert.equal(updateOf({ ...image, GST_PLUGIN_PATH: '/mine' }, true), undefined)
  assert.equal(updateOf({ ...image, GST_REGISTRY_UPDATE: 'yes' }, true), 'yes')
})

test('a plugin that a derived image adds outdates the registry', () => {
  using image = mkdtempDisposableSync(join(tmpdir(), 'nestri-registry-'))
  const [registry, plugins] = [join(image.path, 'registry.bin'), join(image.path, 'plugins')]
  const folders = [plugins, join(image.path, 'other-architecture')]
  mkdirSync(plugins)
  assert.equal(isCurrent(registry, folders), false)
  writeFileSync(registry, '')
  for (const path of [plugins, registry]) utimesSync(path, 1_000, 1_000)
  assert.equal(isCurrent(registry, folders), true)
  writeFileSync(join(plugins, 'libgstnew.so'), '')
  assert.equal(isCurrent(registry, folders), false)
})
