// SPDX-License-Identifier: Apache-2.0
// Tries whether a GPU draws, in a process of its own: a driver that hangs or crashes costs a few seconds and nothing else.

import { execFile } from 'node:child_process'
import { messageOf } from '@nestri/runtime'
import * as v from 'valibot'
import { encoderEntry } from '../encoder/encoder-process.ts'
import type { RenderTrial } from '../addon/addon.ts'

/** The first context of a driver may compile its own parts, and a machine may be slow. */
const TRIAL_MS = 60_000

const answer = v.object({ renderer: v.string(), reason: v.string() })

/** Makes an OpenGL ES context on a render node, e.g. `/dev/dri/renderD128`. */
export async function tryRenderNode(node: string, env: Readonly<Record<string, string>>): Promise<RenderTrial> {
  return await new Promise((resolve) => {
    const options = { env: { ...env, ...WITHOUT_PLUGINS }, timeout: TRIAL_MS, killSignal: 'SIGKILL' as const }
    const args = [...encoderEntry(), `--try-render-node=${node}`]
    execFile(process.execPath, args, options, (error, stdout) => {
      if (error !== null) {
        const late = error.killed === true ? `its driver did not answer within ${TRIAL_MS / 1000} s` : undefined
        const how = error.signal === null ? messageOf(error) : `its driver ended the process by ${error.signal}`
        resolve({ renderer: '', reason: late ?? how })
        return
      }
      resolve(v.parse(answer, JSON.parse(stdout)))
    })
  })
}

/**
 * The addon starts GStreamer, whose plugins would ask every GPU what it can do. GST_REGISTRY_UPDATE does not keep it from
 * that where it finds no list of them.
 */
const WITHOUT_PLUGINS = { GST_REGISTRY_DISABLE: 'yes' }
