// SPDX-License-Identifier: Apache-2.0
// Does for the gamepads' folder what the kernel and udev do for /dev/input: describes each node that appears, and
// announces it to games.

import { accessSync, constants, existsSync, lstatSync, readdirSync, rmSync, symlinkSync, watch } from 'node:fs'
import { join } from 'node:path'
import {
  addDevice,
  createTree,
  eventOf,
  kernelDevices,
  removeDevice,
  socketDevices,
  writeDeviceList,
} from './gamepad-sysfs.ts'
import type { InputDevice } from './gamepad-sysfs.ts'
import { serveUevents } from './gamepad-uevents.ts'
import type { Uevents } from './gamepad-uevents.ts'

/** The subfolder with everything but the nodes; native/preload has the same name. */
export const ROOT = '.root'
const NODE = /^(event|js)\d+$/
/** Bus, vendor and product of the gamepads that Steam Input creates through uinput. */
const STEAM_INPUT = /^\w+\/28de\/11ff\//
const POLL_MS = 200

/** Keeps the descriptions in step with `folder` until that is removed. It does not keep the process alive. */
export class GamepadHotplug implements Disposable {
  readonly #folder: string
  readonly #root: string
  readonly #machine: string
  readonly #onError: (error: unknown) => void
  readonly #uevents: Uevents
  readonly #stack = new DisposableStack()
  /** By a key that changes if a node is replaced. A gamepad comes before its nodes. */
  readonly #described = new Map<string, InputDevice>()
  readonly #steamLinks = new Set<string>()
  #watchesMachine = false

  /** @param machine the folder that has the machine's /dev and /sys */
  constructor(folder: string, onError: (error: unknown) => void, machine = '/') {
    this.#folder = folder
    this.#root = join(folder, ROOT)
    this.#machine = machine
    this.#onError = onError
    createTree(this.#root)
    this.#uevents = this.#stack.use(serveUevents(join(this.#root, 'udev'), onError))
    this.#watch(folder)
  }

  [Symbol.dispose](): void {
    this.#stack.dispose()
  }

  #watch(path: string): void {
    try {
      const watcher = watch(path, { persistent: false }, () => this.#update()).on('error', this.#onError)
      this.#stack.defer(() => watcher.close())
    } catch {
      // The user's inotify instances may be used up.
      this.#stack.use(setInterval(() => this.#update(), POLL_MS).unref())
    }
  }

  #update(): void {
    try {
      this.#linkSteamGamepads()
      this.#describe(new Map(nodesIn(this.#folder).flatMap((name) => this.#devicesOf(name))))
    } catch (error) {
      if (existsSync(this.#root)) this.#onError(error)
      else this[Symbol.dispose]()
    }
  }

  #devicesOf(name: string): [key: string, InputDevice][] {
    const status = lstatSync(join(this.#folder, name), { throwIfNoEntry: false })
    // The server removes a socket's execute permission once it listens.
    if (status === undefined || (status.isSocket() && (status.mode & constants.S_IXUSR) !== 0)) return []
    const devices = status.isSocket() ? socketDevices(name) : this.#kernelDevices(name)
    if (devices === undefined) return []
    const [gamepad, node] = devices
    return [
      [gamepad.devpath, gamepad],
      [`${node.devpath} ${status.ino} ${status.birthtimeMs}`, node],
    ]
  }

  #kernelDevices(name: string): [InputDevice, InputDevice] | undefined {
    try {
      accessSync(join(this.#machine, 'dev/input', name), constants.R_OK)
      return kernelDevices(name, this.#machine)
    } catch {
      // It is gone, or udev has not given it its permissions yet.
      return undefined
    }
  }

  #describe(devices: ReadonlyMap<string, InputDevice>): void {
    const removed = [...this.#described].filter(([key]) => !devices.has(key)).toReversed()
    const added = [...devices].filter(([key]) => !this.#described.has(key))
    if (removed.length + added.length === 0) return
    for (const [key, device] of removed) {
      this.#described.delete(key)
      removeDevice(this.#root, device)
    }
    writeDeviceList(this.#root, [...devices.values()])
    for (const [key, device] of added) {
      this.#described.set(key, device)
      addDevice(this.#root, device)
    }
    for (const [, device] of removed) this.#uevents.send('remove', eventOf(device))
    for (const [, device] of added) this.#uevents.send('add', eventOf(device))
  }

  /** Steam Input gives games gamepads of its own in place of the players'. They are shown if ours are uinput devices too. */
  #linkSteamGamepads(): void {
    const present = nodesIn(this.#folder)
    const isLink = (name: string): boolean =>
      lstatSync(join(this.#folder, name), { throwIfNoEntry: false })?.isSymbolicLink() === true
    const usesKernel = present.some((name) => !this.#steamLinks.has(name) && isLink(name))
    const nodes = join(this.#machine, 'dev/input')
    if (usesKernel && !this.#watchesMachine) {
      this.#watchesMachine = true
      this.#watch(nodes)
    }
    const wanted = (usesKernel ? nodesIn(nodes) : []).filter((name) =>
      STEAM_INPUT.test(this.#kernelDevices(name)?.[0].uevent['PRODUCT'] ?? ''),
    )
    for (const name of [...this.#steamLinks].filter((linked) => !wanted.includes(linked))) {
      this.#steamLinks.delete(name)
      if (isLink(name)) rmSync(join(this.#folder, name), { force: true })
    }
    for (const name of wanted.filter((node) => !present.includes(node))) {
      this.#steamLinks.add(name)
      symlinkSync(join(nodes, name), join(this.#folder, name))
    }
  }
}

function nodesIn(folder: string): string[] {
  return readdirSync(folder).filter((name) => NODE.test(name))
}
