// SPDX-License-Identifier: Apache-2.0
// Adds modes to an X server's one output (RandR 1.2): for games to choose, and to give Xvfb a size and a refresh rate.

import type { Resolution } from '@nestri/protocol'
import { USUAL_HZ } from './refresh-rate.ts'
import { OPCODE, padded, shorts, words } from './x11-connection.ts'
import type { X11Connection } from './x11-connection.ts'

const RANDR = {
  queryVersion: 0,
  setScreenSize: 7,
  getScreenResources: 8,
  createMode: 16,
  destroyMode: 17,
  addOutputMode: 18,
  deleteOutputMode: 19,
  setCrtcConfig: 21,
} as const
/** Recent modes stay, because a game that exits may switch back to the mode that it found. */
const KEPT_MODES = 8
/** At 96 dpi. */
const MM_PER_PIXEL = 25.4 / 96
/** The rate is the dot clock divided by both totals. Xvfb has no timing, and real totals would overflow the clock. */
const TOTAL = 1_000

/** Gives the desktop a new size. Rejects if that is refused. */
export type Resize = (size: Resolution) => Promise<void>

interface Output {
  x11: X11Connection
  /** RandR's major opcode. */
  randr: number
  crtc: number
  id: number
  /** Its MODEINFO. */
  firstMode: Buffer
}

async function findOutput(x11: X11Connection): Promise<Output> {
  const randr = await x11.extension('RANDR')
  if (randr === undefined) throw new Error('the X server lacks the RANDR extension')
  await x11.request([randr, RANDR.queryVersion], words(1, 2))
  const resources = await x11.request([randr, RANDR.getScreenResources], words(x11.root))
  if (resources === undefined || resources.readUInt16LE(18) === 0) throw new Error('the X server has no RandR output')
  const crtcs = resources.readUInt16LE(16)
  const firstMode = resources.subarray(32 + 4 * (crtcs + resources.readUInt16LE(18)))
  return { x11, randr, crtc: resources.readUInt32LE(32), id: resources.readUInt32LE(32 + 4 * crtcs), firstMode }
}

/**
 * Lists the sizes `offered` on Xwayland, and keeps its present mode listed at any later size, for games to return to.
 * Returns a function that makes programs read the list again.
 * @throws {Error} if the server has no RandR output
 */
export async function offerModes(x11: X11Connection, offered: readonly Resolution[]): Promise<() => void> {
  const output = await findOutput(x11)
  const { firstMode } = output
  const size = { widthPx: firstMode.readUInt16LE(4), heightPx: firstMode.readUInt16LE(6) }
  // Xwayland misses the output's rate a little, and Wine insists on the rate that it has seen.
  const refreshHz = Math.round(firstMode.readUInt32LE(8) / (firstMode.readUInt16LE(16) * firstMode.readUInt16LE(24)))
  const listed = await listModes(output, offered)
  const mode = listed.get(nameOf(size, refreshHz)) ?? (await addMode(output, size, refreshHz))
  return () => {
    for (const request of [RANDR.deleteOutputMode, RANDR.addOutputMode])
      x11.send([output.randr, request], words(output.id, mode))
  }
}

/** Adds these sizes at 60 Hz, and returns the modes by name. */
async function listModes(output: Output, sizes: readonly Resolution[]): Promise<Map<string, number>> {
  const add = async (size: Resolution): Promise<[string, number]> => [
    nameOf(size, USUAL_HZ),
    await addMode(output, size, USUAL_HZ),
  ]
  return new Map(await Promise.all(sizes.map(add)))
}

/**
 * Lists the sizes `offered` for good, and returns what resizes Xvfb.
 * @throws {Error} if the server has no RandR output
 */
export async function openRandr(
  x11: X11Connection,
  refreshHz: number,
  offered: readonly Resolution[],
): Promise<Resize> {
  const output = await findOutput(x11)
  const { randr } = output
  const listed = await listModes(output, offered)
  /** By name, the most recently used last. */
  const modes = new Map<string, number>()
  return async (size) => {
    const name = nameOf(size, refreshHz)
    const mode = listed.get(name) ?? modes.get(name) ?? (await addMode(output, size, refreshHz))
    modes.delete(name)
    if (!listed.has(name)) modes.set(name, mode)
    if (!(await setMode(output, mode, size))) throw new Error(`the X server refuses the mode ${name}`)
    for (const [oldName, old] of [...modes].slice(0, -KEPT_MODES)) {
      x11.send([randr, RANDR.deleteOutputMode], words(output.id, old))
      x11.send([randr, RANDR.destroyMode], words(old))
      modes.delete(oldName)
    }
  }
}

function nameOf({ widthPx, heightPx }: Resolution, refreshHz: number): string {
  return `${widthPx}x${heightPx}_${refreshHz}`
}

async function addMode({ x11, randr, id }: Output, size: Resolution, refreshHz: number): Promise<number> {
  const name = nameOf(size, refreshHz)
  const info = [
    words(0),
    shorts(size.widthPx, size.heightPx),
    words(TOTAL * TOTAL * refreshHz),
    // Horizontal sync start, end, total and skew; vertical sync start, end and total.
    shorts(0, 0, TOTAL, 0, 0, 0, TOTAL, name.length),
    words(0),
  ]
  const reply = await x11.request([randr, RANDR.createMode], words(x11.root), ...info, padded(Buffer.from(name)))
  if (reply === undefined) throw new Error(`the X server cannot create the mode ${name}`)
  const mode = reply.readUInt32LE(8)
  x11.send([randr, RANDR.addOutputMode], words(id, mode))
  return mode
}

/** The screen must contain the mode at all times, so it first grows to hold both the old and the new one. */
async function setMode({ x11, randr, crtc, id }: Output, mode: number, size: Resolution): Promise<boolean> {
  const setScreenSize = (widthPx: number, heightPx: number): void => {
    const millimetres = [widthPx, heightPx].map((px) => Math.round(px * MM_PER_PIXEL))
    x11.send([randr, RANDR.setScreenSize], words(x11.root), shorts(widthPx, heightPx), words(...millimetres))
  }
  const old = await x11.request(OPCODE.getGeometry, words(x11.root))
  // Other clients must not act on the size in between.
  x11.send(OPCODE.grabServer)
  setScreenSize(Math.max(size.widthPx, old?.readUInt16LE(16) ?? 0), Math.max(size.heightPx, old?.readUInt16LE(18) ?? 0))
  // Two timestamps of 0 (now), the position 0, 0, and no rotation (1).
  const reply = x11.request([randr, RANDR.setCrtcConfig], words(crtc, 0, 0, 0, mode, 1, id))
  setScreenSize(size.widthPx, size.heightPx)
  x11.send(OPCODE.ungrabServer)
  const [result] = await Promise.all([reply, x11.sync()])
  return result?.[1] === 0
}
