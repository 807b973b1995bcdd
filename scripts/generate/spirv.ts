// SPDX-License-Identifier: Apache-2.0
// Compiles the Vulkan layer's shader into a header that is checked in, so that no build needs a shader compiler.
// After a change of the shader, install Debian's glslang-tools and run: node scripts/generate/spirv.ts

import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const FOLDER = join(import.meta.dirname, '../../streamer/native/preload/drawing/vulkan')
const SHADER = join(FOLDER, 'to_i420.comp')
const INCLUDED = join(FOLDER, '../to_i420.glsl')
const WORDS_IN_LINE = 14
export const SPIRV_HEADER: string = join(FOLDER, 'to_i420.gen.h')

/** A hash of the shader's sources, without their comments and spacing. The header names it. */
export function hashOfShader(): string {
  const text = [SHADER, INCLUDED].map((file) => readFileSync(file, 'utf8')).join('\n')
  return hash('sha256', text.replaceAll(/\/\/.*/g, '').replaceAll(/\s+/g, ' '))
}

function compile(): Uint32Array {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-spirv-'))
  const output = join(folder.path, 'shader.spv')
  execFileSync('glslangValidator', ['--quiet', '-V', '-g0', '-o', output, SHADER], { stdio: 'inherit' })
  return new Uint32Array(Uint8Array.from(readFileSync(output)).buffer)
}

function headerOf(words: Uint32Array): string {
  const lines = Array.from({ length: Math.ceil(words.length / WORDS_IN_LINE) }, (_, line) =>
    words.subarray(line * WORDS_IN_LINE, (line + 1) * WORDS_IN_LINE).join(','),
  )
  return `// SPDX-License-Identifier: Apache-2.0
// Generated from to_i420.comp by scripts/generate/spirv.ts. Do not edit.
// Hash of the sources: ${hashOfShader()}
#pragma once

#include <stdint.h>

// clang-format off
constexpr uint32_t toI420Spirv[] = {
  ${lines.join(',\n  ')},
};
// clang-format on
`
}

if (import.meta.main) writeFileSync(SPIRV_HEADER, headerOf(compile()))
