// SPDX-License-Identifier: Apache-2.0
// The /dev and /sys of a machine that has input devices, as plain files. Test machines have none.

import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'

/** Adds a device at `devpath` below /sys. Its node, if it has one, comes last. */
export function addMachineDevice(machine: string, subsystem: string, devpath: string, uevent: string): void {
  const folder = join(machine, 'sys', devpath)
  const inClass = join(machine, 'sys/class', subsystem)
  for (const path of [folder, inClass, join(machine, 'sys/dev/char')]) mkdirSync(path, { recursive: true })
  writeFileSync(join(folder, 'uevent'), uevent)
  symlinkSync(relative(folder, inClass), join(folder, 'subsystem'))
  symlinkSync(relative(inClass, folder), join(inClass, basename(devpath)))
  const node = /^DEVNAME=(.*)$/m.exec(uevent)?.[1]
  if (node === undefined) return
  mkdirSync(dirname(join(machine, 'dev', node)), { recursive: true })
  writeFileSync(join(machine, 'dev', node), '')
}

/** Adds the gamepad inputN with the node eventN. `product` is bus/vendor/product/version. */
export function addMachineGamepad(machine: string, number: number, product: string): void {
  const devpath = `/devices/virtual/input/input${number}`
  addMachineDevice(machine, 'input', devpath, `PRODUCT=${product}\nNAME="gamepad ${number}"\n`)
  const uevent = `MAJOR=13\nMINOR=${64 + number}\nDEVNAME=input/event${number}\n`
  addMachineDevice(machine, 'input', `${devpath}/event${number}`, uevent)
}
