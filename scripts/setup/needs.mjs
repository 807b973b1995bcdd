// SPDX-License-Identifier: Apache-2.0
// What a room needs of any Linux: programs, pkg-config modules and GStreamer elements, with the packages that have them.
// The names for dnf, pacman and zypper are from those systems' package lists, and were not tried there.

import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { asRoot } from './as-root.mjs'
import { plainEnvironment } from './command.mjs'
import { hasApt, hasProgram, thisSystem } from './system.mjs'

const MANAGERS = ['apt', 'dnf', 'pacman', 'zypper']
const INSTALL = {
  apt: 'apt-get install --no-remove',
  dnf: 'dnf install',
  pacman: 'pacman -S --needed',
  zypper: 'zypper install',
}
const BASE_DEV =
  'libgstreamer-plugins-base1.0-dev, gstreamer1-plugins-base-devel, gst-plugins-base-libs, gstreamer-plugins-base-devel'
const BAD = 'gstreamer1.0-plugins-bad, gstreamer1-plugins-bad-free, gst-plugins-bad, gstreamer-plugins-bad'

/**
 * Kind, name, and the packages of each of MANAGERS; one package stands for all. Kinds: `program`, `module` with its least
 * version, `header` (a module that the set-up fetches itself where there is apt), `element` with its plugin, and
 * `driver` of VA-API.
 */
const ADDON = [
  ['program', 'c++', 'g++, gcc-c++, gcc, gcc-c++'],
  ['program', 'meson', 'meson'],
  ['program', 'ninja', 'ninja-build, ninja-build, ninja, ninja'],
  ['program', 'pkg-config', 'pkg-config, pkgconf-pkg-config, pkgconf, pkgconf-pkg-config'],
  ['module', 'gstreamer-1.0 >= 1.22', 'libgstreamer1.0-dev, gstreamer1-devel, gstreamer, gstreamer-devel'],
  ['module', 'gstreamer-video-1.0', BASE_DEV],
  [
    'header',
    'gstreamer-webrtc-1.0',
    'libgstreamer-plugins-bad1.0-dev, gstreamer1-plugins-bad-free-devel, gst-plugins-bad-libs, gstreamer-plugins-bad-devel',
  ],
  ['header', 'nice', 'libnice-dev, libnice-devel, libnice, libnice-devel'],
  ['module', 'libcrypto >= 3.0', 'libssl-dev, openssl-devel, openssl, libopenssl-devel'],
  ['module', 'libseccomp', 'libseccomp-dev, libseccomp-devel, libseccomp, libseccomp-devel'],
  ['module', 'wayland-client', 'libwayland-dev, wayland-devel, wayland, wayland-devel'],
  ['module', 'xcb', 'libxcb1-dev, libxcb-devel, libxcb, libxcb-devel'],
  ['module', 'xkbcommon', 'libxkbcommon-dev, libxkbcommon-devel, libxkbcommon, libxkbcommon-devel'],
]
const ROOM = [
  [
    'element',
    'opusenc opus',
    'gstreamer1.0-plugins-base, gstreamer1-plugins-base, gst-plugins-base, gstreamer-plugins-base',
  ],
  [
    'element',
    'rtpbin rtpmanager',
    'gstreamer1.0-plugins-good, gstreamer1-plugins-good, gst-plugins-good, gstreamer-plugins-good',
  ],
  [
    'element',
    'pulsesrc pulseaudio',
    'gstreamer1.0-plugins-good, gstreamer1-plugins-good, gst-plugins-good, gstreamer-plugins-good',
  ],
  ['element', 'webrtcbin webrtc', BAD],
  ['element', 'srtpenc srtp', BAD],
  ['element', 'sctpenc sctp', BAD],
  ['element', 'nicesink nice', 'gstreamer1.0-nice, libnice-gstreamer1, libnice, gstreamer-libnice'],
  [
    'element',
    'x264enc x264 openh264',
    'gstreamer1.0-plugins-ugly, gstreamer1-plugin-openh264, gst-plugins-ugly, gstreamer-plugin-openh264',
  ],
  ['program', 'Xvfb', 'xvfb, xorg-x11-server-Xvfb, xorg-server-xvfb, xorg-x11-server-Xvfb'],
  ['program', 'openbox', 'openbox'],
  ['program', 'pactl', 'pulseaudio-utils, pulseaudio-utils, libpulse, pulseaudio-utils'],
  [
    'program',
    'pipewire-pulse pulseaudio',
    'pipewire-pulse wireplumber, pipewire-pulseaudio wireplumber, pipewire-pulse wireplumber, pipewire-pulseaudio wireplumber',
  ],
]
const RELAY = [['program', 'setpriv', 'util-linux']]
/** To compile our media worker. */
const WORKER = [
  ...ADDON.filter(([kind, name]) => kind === 'program' || name.startsWith('libcrypto')),
  ['program', 'patch', 'patch'],
  ['program', 'flatc', 'flatbuffers-compiler, flatbuffers-compiler, flatbuffers, flatbuffers-devel'],
  ['module', 'flatbuffers', 'libflatbuffers-dev, flatbuffers-devel, flatbuffers, flatbuffers-devel'],
  ['module', 'libsrtp2', 'libsrtp2-dev, libsrtp-devel, libsrtp, libsrtp2-devel'],
  ['module', 'libuv', 'libuv1-dev, libuv-devel, libuv, libuv-devel'],
]
const SANDBOX = [
  ['program', 'bwrap', 'bubblewrap'],
  ['program', 'slirp4netns', 'slirp4netns'],
]

const GPU_DESKTOP = [
  ['program', 'labwc', 'labwc'],
  ['program', 'Xwayland', 'xwayland, xorg-x11-server-Xwayland, xorg-xwayland, xwayland'],
]
const VA_PLUGIN = ['element', 'vah264enc va', BAD.replace(' gst-plugins-bad', ' gst-plugin-va')]
/** By PCI vendor: NVIDIA, AMD, Intel. */
const GPU_ENCODERS = {
  '0x10de': [['element', 'nvh264enc nvcodec', BAD]],
  '0x1002': [
    VA_PLUGIN,
    ['driver', 'radeonsi_drv_video.so', 'mesa-va-drivers, mesa-va-drivers-freeworld, mesa, Mesa-libva'],
  ],
  '0x8086': [
    VA_PLUGIN,
    ['driver', 'iHD_drv_video.so', 'intel-media-va-driver, intel-media-driver, intel-media-driver, intel-media-driver'],
  ],
}

/**
 * What the machine's GPUs need to draw and encode. A room starts without these.
 * @param {string} [drm] sysfs's folder of render nodes
 * @returns {string[][]}
 */
export function gpuNeeds(drm = '/sys/class/drm') {
  const nodes = existsSync(drm) ? readdirSync(drm).filter((name) => name.startsWith('renderD')) : []
  return nodes.flatMap((node) => {
    const file = join(drm, node, 'device/vendor')
    const vendor = existsSync(file) ? readFileSync(file, 'utf8').trim() : ''
    return [...GPU_DESKTOP, ...(GPU_ENCODERS[vendor] ?? [])]
  })
}

/**
 * Advice on what the GPUs lack; empty if nothing. It is a command of its own, because it may need another repository.
 * @param {string[][]} [missing]
 */
export function gpuAdvice(missing = missingNeeds(gpuNeeds()), system = thisSystem()) {
  if (missing.length === 0) return ''
  const { problem, whatToDo } = explainNeeds(missing, system)
  const needsFusion = system.manager === 'dnf' && missing.some(([kind]) => kind === 'driver')
  const fusion = needsFusion ? " Enable RPM Fusion first: Fedora's own drivers have no H.264." : ''
  return `\nOptional, to draw and encode on the GPU: ${problem}.${fusion}\n${whatToDo}\n`
}

/** Fedora's own drivers, in `dri`, do not count: they have no H.264. */
function vaDriverFolders() {
  const names = thisSystem().manager === 'dnf' ? ['dri-freeworld', 'dri-nonfree'] : ['dri']
  const usual = ['lib64', 'lib'].flatMap((lib) => names.map((name) => `/usr/${lib}/${name}`))
  return [...usual, ...(process.env.LIBVA_DRIVERS_PATH?.split(':') ?? [])]
}

/** Node's own builds load it. */
export const nodeLibrary = ['library', 'libatomic.so.1', 'libatomic1, libatomic, gcc-libs, libatomic1']

/** Only `--moonlight` needs these. */
export const moonlightNeeds = [
  ['module', 'libenet', 'libenet-dev, enet-devel, enet, enet-devel'],
  ['module', 'libisal', 'libisal-dev, isa-l-devel, isa-l, libisal-devel'],
  ['module', 'opus', 'libopus-dev, opus-devel, opus, libopus-devel'],
]

/** A room starts without `worker` and `sandbox`, unless it is asked for those. */
export const needs = { addon: ADDON, room: ROOM, relay: RELAY, worker: WORKER, sandbox: SANDBOX }

function pkgConfig(...args) {
  return spawnSync('pkg-config', args, { encoding: 'utf8', env: plainEnvironment() })
}

/**
 * The versions of the compiler and of libraries, so that a build can tell when a rolling system has changed one.
 * @param {string[]} modules of pkg-config
 */
export function versionsOf(modules) {
  const compiler = spawnSync('c++', ['-dumpfullversion'], { encoding: 'utf8', env: plainEnvironment() }).stdout ?? ''
  const versions = modules.map((name) => `${name} ${pkgConfig('--modversion', name).stdout?.trim() ?? ''}`)
  return [`c++ ${compiler.trim()}`, ...versions].join(', ')
}

/** @param {string[][]} list of `needs` */
export function modulesOf(list) {
  return list.filter(([kind]) => kind === 'module').map(([, name]) => name.split(' ')[0])
}

/** Plugins are looked up as files, because gst-inspect-1.0 is a package of its own. */
function pluginFolders() {
  const own = pkgConfig('--variable=pluginsdir', 'gstreamer-1.0').stdout?.trim()
  const usual = ['lib64', 'lib', 'lib/x86_64-linux-gnu', 'lib/aarch64-linux-gnu'].map(
    (lib) => `/usr/${lib}/gstreamer-1.0`,
  )
  return [...(own ? [own] : usual), ...(process.env.GST_PLUGIN_PATH ?? '').split(':')]
}

/**
 * @param {string[][]} list of `needs`
 * @returns {string[][]} those that this machine lacks
 */
export function missingNeeds(list) {
  const folders = list.some(([kind]) => kind === 'element') ? pluginFolders() : []
  const has = {
    program: (name) => name.split(' ').some(hasProgram),
    module: (name) => pkgConfig('--exists', name).status === 0,
    header: (name) => hasApt() || has.module(name),
    driver: (name) => vaDriverFolders().some((folder) => existsSync(join(folder, name))),
    element: (name) =>
      name
        .split(' ')
        .slice(1)
        .some((plugin) => folders.some((folder) => existsSync(join(folder, `libgst${plugin}.so`)))),
  }
  return [...new Set(list)].filter(([kind, name]) => !has[kind](name))
}

/**
 * One line that names what is missing with its package, and the command that installs it.
 * @param {string[][]} missing
 * @returns {{problem: string, whatToDo: string}}
 */
export function explainNeeds(missing, { name, manager } = thisSystem()) {
  const packageOf = ([, , packages]) => packages.split(', ')[MANAGERS.indexOf(manager ?? 'apt')] ?? packages
  const named = missing.map(
    (need) =>
      `${need[0] === 'module' ? need[1] : need[1].split(' ')[0]} (${manager ? '' : 'on Debian: '}${packageOf(need)})`,
  )
  const problem = `${name} lacks ${named.join(', ')}`
  const image = 'use the image, which needs none of this (docs/docker.md)'
  if (manager === undefined) return { problem, whatToDo: `Install these, or ${image}.` }
  const command = asRoot(`${INSTALL[manager]} ${[...new Set(missing.map(packageOf))].join(' ')}`)
  return {
    problem,
    whatToDo: `Run this, then the same command again. If a version is still too old, ${image}.\n\n  ${command}\n`,
  }
}

/**
 * Prints what this machine lacks, for `--check` and `doctor`.
 * @param {string[][]} [further] needs beside those of a room
 * @returns {boolean} whether the addon can be built
 */
export function reportNeeds(further = []) {
  // On standard error, so that the doctor's --json stays JSON. With apt, the set-up installs these.
  if (!hasApt()) process.stderr.write(gpuAdvice())
  const missing = missingNeeds([...Object.values(needs).flat(), ...further])
  if (missing.length === 0) return true
  const { problem, whatToDo } = explainNeeds(missing)
  process.stdout.write(
    `Note: ${problem}.\n${hasApt() ? 'npm start installs these, or prints the command for root.' : whatToDo}\n`,
  )
  return !missing.some((need) => ADDON.includes(need))
}
