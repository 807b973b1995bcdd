// SPDX-License-Identifier: Apache-2.0
// What a registry and a node must take anew after a patch. The builds have real sizes, and no content.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { splitLayers, type LayerFile } from './split-layers.ts'

const MIB = 2 ** 20

function bytesOf(files: readonly LayerFile[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0)
}

function many(count: number, path: string, mib: number): LayerFile[] {
  return Array.from({ length: count }, (_, at) => ({ path: path.replace('N', String(at)), bytes: mib * MIB }))
}

function elf(path: string, mib: number): LayerFile {
  return { path, bytes: mib * MIB, content: 'elf' }
}

/** The first file starts the game. `patched` are those that a new program changes. */
const BUILDS: Record<string, { files: LayerFile[]; patched: RegExp }> = {
  Unity: {
    files: [
      ...[elf('racer.x86_64', 0.01), elf('GameAssembly.so', 90), elf('UnityPlayer.so', 45)],
      ...many(1, 'racer_Data/il2cpp_data/Metadata/global-metadata.dat', 12),
      ...many(60, 'racer_Data/sharedassetsN.assets', 26),
      ...many(3_000, 'racer_Data/StreamingAssets/N.ogg', 0.1),
      ...many(1, 'racer_Data/boot.config', 0.001),
    ],
    patched: /GameAssembly|metadata|boot/,
  },
  'Unity with Mono and a browser': {
    files: [
      ...[elf('racer.x86_64', 0.01), elf('UnityPlayer.so', 45), elf('racer_Data/Plugins/libcef.so', 250)],
      ...many(1, 'racer_Data/Managed/Assembly-CSharp.dll', 5),
      ...many(150, 'racer_Data/Managed/System.N.dll', 0.5),
      ...many(16_000, 'racer_Data/levelN', 0.1),
    ],
    patched: /Assembly-CSharp/,
  },
  Unreal: {
    files: [
      { path: 'Racer.sh', bytes: 300, content: 'script' },
      ...[elf('Racer/Binaries/Linux/Racer-Linux-Shipping', 170), elf('Engine/Binaries/Linux/CrashReportClient', 60)],
      ...many(1, 'Racer/Binaries/Linux/Racer-Linux-Shipping.sym', 70),
      ...many(10, 'Engine/Binaries/ThirdParty/libN.so', 8),
      ...many(2, 'Racer/Content/Paks/pakchunkN.ucas', 830),
    ],
    patched: /Shipping$/,
  },
  Godot: { files: [elf('racer.x86_64', 70), ...many(1, 'racer.pck', 1_980)], patched: /x86_64/ },
  'a script and a program, just below a size at which layers grow': {
    files: [{ path: 'start.sh', bytes: 99, content: 'script' }, elf('bin/a', 35), ...many(300, 'data/N.pak', 5)],
    patched: /^bin/,
  },
}

for (const [layout, { files, patched }] of Object.entries(BUILDS))
  test(`after a new program, at most 10 % of a build lie in or above a changed layer: ${layout}`, () => {
    const program = files[0]?.path ?? ''
    const before = splitLayers(files, program).map((layer) => JSON.stringify(layer))
    const next = files.map((file) => (patched.test(file.path) ? { ...file, bytes: file.bytes * 1.05 } : file))
    const after = splitLayers(next, program)
    const lowest = after.findIndex((layer, at) => JSON.stringify(layer) !== before[at])
    const share = bytesOf(after.slice(lowest).flat()) / bytesOf(next)
    assert.ok(lowest >= 0 && share <= 0.1, String(share))
  })

test('layers hold every file once, are few enough to mount, and keep a small change under 5 % of the build', async () => {
  const sizes = fc.array(fc.noBias(fc.integer({ min: 0, max: 27 })), { minLength: 500, maxLength: 3_000, size: 'max' })
  const property = fc.property(sizes, fc.noBias(fc.nat()), (powers, choice) => {
    const files = powers.map((power, at) => ({
      path: `assets/${at}${['', '/a', '.so', '.exe'][at % 4]}`,
      bytes: Math.floor(2 ** (power * (power / 27))),
    }))
    const before = splitLayers(files, 'assets/0')
    assert.deepEqual([before.flat().length, new Set(before.flat()).size], [files.length, files.length])
    assert.ok(before.length <= 110, `${before.length} layers`)
    const small = files.filter(({ path, bytes }) => bytes < 10_000 && !path.endsWith('.exe'))
    const changed = small[choice % small.length]
    const known = new Set(before.map((layer) => JSON.stringify(layer)))
    const next = files.map((file) => (file === changed ? { ...file, bytes: file.bytes + 100 } : file))
    const uploaded = splitLayers(next, 'assets/0').filter((layer) => !known.has(JSON.stringify(layer)))
    assert.ok(bytesOf(uploaded.flat()) < 0.05 * bytesOf(files))
  })
  await fc.assert(property, { seed: 98, numRuns: 30 })
})
