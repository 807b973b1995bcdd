// SPDX-License-Identifier: Apache-2.0
// Remembers what this machine's cards did in their trials. The file is in the data folder, which no sandbox sees.

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gpuVerdict, mergeVerdicts, parseVerdicts } from '@nestri/protocol'
import type { GpuVerdict } from '@nestri/protocol'
import { makeFolder, replaceFile } from '@nestri/runtime'
import * as v from 'valibot'
import { parseStepChange } from '../terminal/child-output.ts'

const FILE = 'gpu-verdicts.json'
const verdictLine = v.pipe(v.string(), v.parseJson(), v.object({ type: v.literal('gpu-verdict'), verdict: gpuVerdict }))

/** None if the file is missing or damaged: the next trial replaces it. */
export async function readVerdicts(dataFolder: string): Promise<GpuVerdict[]> {
  return parseVerdicts(await readFile(join(dataFolder, FILE), 'utf8').catch(() => '')) ?? []
}

export async function storeVerdict(dataFolder: string, verdict: GpuVerdict): Promise<void> {
  await makeFolder(dataFolder)
  await replaceFile(join(dataFolder, FILE), JSON.stringify(mergeVerdicts([verdict], await readVerdicts(dataFolder))))
}

/** Reads the output of one runner. A verdict counts only before the game starts, because a game might forge one. */
export function verdictReader(onVerdict: (verdict: GpuVerdict) => void): (line: string) => void {
  let isTrusted = true
  return (line) => {
    if (!isTrusted) return
    const change = parseStepChange(line)
    if (change?.step === 'game' && change.state !== 'waiting') isTrusted = false
    const parsed = v.safeParse(verdictLine, line)
    if (parsed.success) onVerdict(parsed.output.verdict)
  }
}
