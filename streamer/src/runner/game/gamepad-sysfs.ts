// SPDX-License-Identifier: Apache-2.0
// Describes gamepads as sysfs and udev's database do, in a folder that the preload library shows to games in their place.

import { mkdirSync, readFileSync, realpathSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'

type Properties = Readonly<Record<string, string>>

/** A device of the subsystem `input`: a gamepad (inputN) or one of its nodes (eventN, jsN). */
export interface InputDevice {
  /** Its folder below /sys. */
  devpath: string
  /** What its file `uevent` holds. */
  uevent: Properties
  /** What udev's rules add. */
  added: Properties
  /** Its other files; undefined if the kernel has the device, and so the whole folder. */
  attributes?: Properties
}

const CLASS = 'sys/class/input'
const MAJOR = 13
const FIRST_EVENT_MINOR = 64
const TAGS = ['seat', 'uaccess']

/** The gamepad of packages/native/input/gamepad_model.h, with its bitmaps as a 64-bit kernel prints them. */
const NAME = 'Microsoft X-Box 360 pad'
const ID = { bustype: '0003', vendor: '045e', product: '028e', version: '0110' }
const CAPABILITIES = { ev: '20000b', key: '7cdb000000000000 0 0 0 0', abs: '3003f', ff: '107030000 0' }
const NO_CAPABILITIES = { rel: '0', msc: '0', led: '0', snd: '0', sw: '0' }

/** The gamepad behind the socket `name`, and that node. */
export function socketDevices(name: string): [InputDevice, InputDevice] {
  const number = Number(name.replace(/^\D+/, ''))
  const phys = `nestri-${number}/input0`
  const within = (folder: string, files: Properties): Properties =>
    Object.fromEntries(Object.entries(files).map(([file, text]) => [`${folder}/${file}`, text]))
  const uevent = {
    PRODUCT: Object.values(ID)
      .map((part) => part.replace(/^0+/, ''))
      .join('/'),
    NAME: `"${NAME}"`,
    PHYS: `"${phys}"`,
    PROP: '0',
    ...Object.fromEntries(Object.entries(CAPABILITIES).map(([kind, bits]) => [kind.toUpperCase(), bits])),
  }
  const attributes = {
    name: NAME,
    phys,
    uniq: '',
    properties: '0',
    ...within('id', ID),
    ...within('capabilities', { ...CAPABILITIES, ...NO_CAPABILITIES }),
  }
  // Chromium takes nodes with the same path before /input/ for parts of one gamepad.
  const devpath = `/devices/nestri/gamepad${number}/input/input${number}`
  const added = addedByUdev(uevent)
  const minor = number + (name.startsWith('js') ? 0 : FIRST_EVENT_MINOR)
  const ofNode = { MAJOR: String(MAJOR), MINOR: String(minor), DEVNAME: `input/${name}` }
  return [
    { devpath, uevent, added, attributes },
    { devpath: `${devpath}/${name}`, uevent: ofNode, added, attributes: { dev: `${MAJOR}:${minor}` } },
  ]
}

/**
 * The kernel's device behind the node `name`, and that node.
 * @param machine the folder that has /sys
 * @throws {Error} if the device is gone
 */
export function kernelDevices(name: string, machine: string): [InputDevice, InputDevice] {
  const sys = realpathSync(join(machine, 'sys'))
  const devpath = realpathSync(join(machine, CLASS, name)).slice(sys.length)
  const read = (path: string): Properties => {
    const lines = readFileSync(join(sys, path, 'uevent'), 'utf8').matchAll(/^(\w+)=(.*)$/gm)
    return Object.fromEntries([...lines].map(([, key = '', value = '']) => [key, value]))
  }
  const uevent = read(dirname(devpath))
  // A container has no udev database to take these from.
  const added = addedByUdev(uevent)
  return [
    { devpath: dirname(devpath), uevent, added },
    { devpath, uevent: read(devpath), added },
  ]
}

/** Bus, vendor, product and version, with four digits each. */
function idOf(uevent: Properties): string[] {
  return (uevent['PRODUCT'] ?? '').split('/').map((part) => part.padStart(4, '0'))
}

function addedByUdev(uevent: Properties): Properties {
  const [, vendor = '', product = ''] = idOf(uevent)
  return { ID_INPUT: '1', ID_INPUT_JOYSTICK: '1', ID_BUS: 'usb', ID_VENDOR_ID: vendor, ID_MODEL_ID: product }
}

/** The properties of a hot-plug event. */
export function eventOf({ devpath, uevent, added }: InputDevice): Properties {
  const node = uevent['DEVNAME'] === undefined ? {} : { DEVNAME: `/dev/${uevent['DEVNAME']}` }
  return { DEVPATH: devpath, SUBSYSTEM: 'input', ...added, TAGS: `:${TAGS.join(':')}:`, ...uevent, ...node }
}

/** Creates the tree without any device. */
export function createTree(root: string): void {
  for (const folder of [CLASS, 'sys/class/hidraw', 'sys/dev/char', 'sys/devices/nestri', 'run/udev/data']) {
    mkdirSync(join(root, folder), { recursive: true })
  }
  // Old versions of libudev follow only relative links to devices.
  symlinkSync('/sys/devices/virtual', join(root, 'sys/devices/virtual'))
  writeDeviceList(root, [])
}

/** Adds a device. Its link in /sys/class/input comes last, because the library waits for that. */
export function addDevice(root: string, device: InputDevice): void {
  const { devpath, uevent, added, attributes } = device
  const folder = join(root, 'sys', devpath)
  if (attributes !== undefined) {
    const files = { ...attributes, uevent: linesOf(uevent).join('\n') }
    for (const [file, text] of Object.entries(files)) write(join(folder, file), `${text}\n`)
    link(join(folder, 'subsystem'), join(root, CLASS))
    if ('DEVNAME' in uevent) symlinkSync(`../../${basename(dirname(devpath))}`, join(folder, 'device'))
  }
  const { database, links } = entriesOf(root, device)
  const tags = TAGS.flatMap((tag) => [`G:${tag}`, `Q:${tag}`])
  const usec = process.hrtime.bigint() / 1000n
  write(database, [`I:${usec}`, ...linesOf(added).map((line) => `E:${line}`), ...tags, 'V:1', ''].join('\n'))
  for (const path of links) link(path, folder)
}

export function removeDevice(root: string, device: InputDevice): void {
  const { database, links } = entriesOf(root, device)
  for (const path of [...links.toReversed(), database]) rmSync(path, { force: true })
  if (device.attributes !== undefined) rmSync(join(root, 'sys', device.devpath), { recursive: true, force: true })
}

/** Writes /proc/bus/input/devices. */
export function writeDeviceList(root: string, devices: readonly InputDevice[]): void {
  const describe = ({ devpath, uevent }: InputDevice): string => {
    const [bus, vendor, product, version] = idOf(uevent)
    const nodes = devices.filter((node) => dirname(node.devpath) === devpath).map((node) => basename(node.devpath))
    const bitmaps = linesOf(uevent).filter((line) => /^(PROP|EV|KEY|ABS|FF)=/.test(line))
    return [
      `I: Bus=${bus} Vendor=${vendor} Product=${product} Version=${version}`,
      `N: Name=${uevent['NAME'] ?? '""'}`,
      `P: Phys=${uevent['PHYS']?.slice(1, -1) ?? ''}`,
      `S: Sysfs=${devpath}`,
      'U: Uniq=',
      `H: Handlers=${nodes.join(' ')} `,
      ...bitmaps.map((line) => `B: ${line}`),
      '\n',
    ].join('\n')
  }
  const path = join(root, 'proc/bus/input/devices')
  write(
    `${path}.new`,
    devices
      .filter(({ uevent }) => 'PRODUCT' in uevent)
      .map(describe)
      .join(''),
  )
  renameSync(`${path}.new`, path)
}

function entriesOf(root: string, { devpath, uevent }: InputDevice): { database: string; links: string[] } {
  const inClass = join(root, CLASS, basename(devpath))
  const database = (id: string): string => join(root, 'run/udev/data', id)
  if (uevent['MINOR'] === undefined) return { database: database(`+input:${basename(devpath)}`), links: [inClass] }
  const number = `${MAJOR}:${uevent['MINOR']}`
  return { database: database(`c${number}`), links: [join(root, 'sys/dev/char', number), inClass] }
}

function linesOf(properties: Properties): string[] {
  return Object.entries(properties).map(([name, value]) => `${name}=${value}`)
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}

function link(path: string, target: string): void {
  symlinkSync(relative(dirname(path), target), path)
}
