// SPDX-License-Identifier: Apache-2.0
// The times and pictures of a ROM's states, under RetroArch's own names. The game can write all of these files.

import { MAX_STATE_PICTURE_CHARS } from '@nestri/protocol'
import type { UntrustedFolder } from '../home/untrusted-folder.ts'
import { orNothing } from '../../system/or-nothing.ts'

const MAX_PICTURE_BYTES = (MAX_STATE_PICTURE_CHARS / 4) * 3
/** A few bytes can describe an image that fills a TV's memory. */
const MAX_PICTURE_SIDE = 1_024
/** The signature, and the length and name of the chunk that has width and height. */
const PNG_HEAD = Buffer.from('\x89PNG\r\n\x1A\n\0\0\0\rIHDR', 'latin1')
/** A copied home may have written the picture first. One that is older belongs to a state that was replaced. */
const SAME_SAVE_MS = 2_000

/** What follows `.state` in the name of a slot's file. */
export function slotSuffix(slot: number): string {
  return slot === 0 ? '' : String(slot)
}

/** The same for a state that a load, reset or undo has left. Place 0 has the newest. */
export function leftSuffix(place: number): string {
  return `.undo${slotSuffix(place)}`
}

/** A time that the game may have forged, in the range that messages allow. */
export function asUnixMs(timeMs: number): number {
  return Math.min(Math.max(0, Math.round(timeMs)), Number.MAX_SAFE_INTEGER)
}

export class StateFiles {
  readonly #files: UntrustedFolder
  readonly #base: string

  /** @param base the path of slot 0, `NAME.state` */
  constructor(files: UntrustedFolder, base: string) {
    this.#files = files
    this.#base = base
  }

  /** Null if there is no such file. */
  savedAtUnixMs(suffix: string): number | null {
    const modifiedMs = orNothing(() => this.#files.modifiedMs(this.#base + suffix))
    return modifiedMs === undefined ? null : asUnixMs(modifiedMs)
  }

  /** In base64. Undefined unless it is a small PNG of this state. */
  picture(slot: number): string | undefined {
    const suffix = slotSuffix(slot)
    const [stateMs, pictureMs] = [this.savedAtUnixMs(suffix), this.savedAtUnixMs(`${suffix}.png`)]
    if (stateMs === null || pictureMs === null || pictureMs < stateMs - SAME_SAVE_MS) return undefined
    const bytes = orNothing(() => this.#files.read(`${this.#base}${suffix}.png`, MAX_PICTURE_BYTES))
    return bytes !== undefined && isSmallPng(bytes) ? bytes.toString('base64') : undefined
  }

  /** Replaces or removes a slot's picture. Never throws: the state counts without one. */
  setPicture(slot: number, base64 = ''): void {
    const [file, bytes] = [`${this.#base}${slotSuffix(slot)}.png`, Buffer.from(base64, 'base64')]
    orNothing(() => this.#files.remove(file))
    if (isSmallPng(bytes)) orNothing(() => this.#files.write(file, bytes))
  }
}

function isSmallPng(bytes: Buffer): boolean {
  const sides = [PNG_HEAD.length, PNG_HEAD.length + 4]
  return (
    bytes.length >= PNG_HEAD.length + 8 &&
    PNG_HEAD.equals(bytes.subarray(0, PNG_HEAD.length)) &&
    sides.every((at) => bytes.readUInt32BE(at) <= MAX_PICTURE_SIDE)
  )
}
