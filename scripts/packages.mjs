// SPDX-License-Identifier: Apache-2.0
// Every Debian package that the project needs, with the reason. The names are the same in Debian 12 and 13 and in Ubuntu; all are
// installed without recommended packages.

/** What the media worker is built with. A relay needs nothing else. */
export const workerPackages = {
  // Building the addon and the mediasoup worker.
  'g++': 'compiles the addon and the worker',
  meson: 'build system of both',
  'ninja-build': 'runs the builds',
  'pkg-config': 'finds shared libraries for the builds',
  'dpkg-dev': 'unpacks the source of libsrtp; brings make and patch',
  'ca-certificates': 'lets npm check the registry',
  // Libraries of the mediasoup worker.
  'flatbuffers-compiler': 'generates the messages between Node and the worker',
  'libflatbuffers-dev': 'messages between Node and the worker',
  'libsrtp2-dev': 'SRTP where libsrtp cannot be built with OpenSSL; says which version to build',
  'libssl-dev': 'DTLS and the ciphers of SRTP; the addon needs these too',
  'libuv1-dev': 'event loop and sockets',
}

/** What the native parts are built with. */
export const buildPackages = {
  ...workerPackages,
  'libgstreamer1.0-dev': 'pipelines',
  'libgstreamer-plugins-base1.0-dev': 'RTP, SDP and video helpers of GStreamer',
  'libgstreamer-plugins-bad1.0-0': "GStreamer's WebRTC library; its headers are fetched alone",
  libnice10: 'settings of ICE inside webrtcbin; the same',
  'libseccomp-dev': "the sandbox's filter of system calls",
  'libwayland-dev': 'connection to a Wayland desktop',
  'libx264-dev': 'the encoder of rooms without a GPU',
  'libxcb1-dev': 'connection to the X display: pictures, keyboard and mouse',
  'libxkbcommon-dev': 'keyboard layouts of Wayland desktops',
}

/** The games of the examples. */
export const gamePackages = {
  'chocolate-doom': 'the default game',
  freedoom: 'its free data',
  blobby: 'a game of examples/games',
  kobodeluxe: 'another one',
  lbreakouthd: 'a third one',
}

/** What a room runs with, and no build needs. */
export const roomPackages = {
  // Elements that the pipelines are made of.
  'gstreamer1.0-plugins-base': 'conversion, Opus',
  'gstreamer1.0-plugins-good': 'vp8enc, RTP payloaders',
  'gstreamer1.0-plugins-bad': 'webrtcbin, openh264enc, hardware encoders',
  'gstreamer1.0-plugins-ugly': 'x264enc',
  'gstreamer1.0-nice': 'ICE for webrtcbin',
  'gstreamer1.0-pulseaudio': "captures the room's sound",
  // The desktop and the default game.
  xvfb: 'the headless X display',
  openbox: 'its window manager',
  'pulseaudio-utils': 'pactl makes the null sink',
  'libasound2-plugins': 'brings the sound of programs that know ALSA alone',
  ...gamePackages,
  bubblewrap: "the sandbox of a room, and that of Steam's games",
  slirp4netns: "connects a game's own network to the Internet",
  nftables: 'keeps that network from the LAN',
}

export const roomPackagesWithoutGames = Object.keys(roomPackages).filter((name) => !(name in gamePackages))

/** The sound servers that a room can start for itself. It needs one of them: see `soundPackagesFor`. */
export const soundPackages = {
  pulseaudio: "a sound server of the room's own",
  pipewire: 'the other one',
  'pipewire-pulse': "speaks PulseAudio's protocol for it",
  wireplumber: 'connects its streams',
}

/**
 * The sound server for a machine: the one that it has. The other one would replace it, or even remove the desktop.
 * @param {(name: string) => boolean} has whether a package is installed
 * @returns {string[]} empty where no server can be completed without removing something
 */
export function soundPackagesFor(has) {
  const pipewire = ['pipewire', 'pipewire-pulse', 'wireplumber']
  if (has('pulseaudio') || !has('pipewire')) return ['pulseaudio']
  if (has('wireplumber') || !has('pipewire-media-session')) return pipewire
  // wireplumber conflicts with the older session manager, and pulseaudio with pipewire-alsa.
  return has('pipewire-alsa') ? [] : ['pulseaudio']
}

/** For `npm start`: building the native parts, and one room on this machine. */
export const startPackages = { ...buildPackages, ...roomPackages }

/** For `--moonlight`, in addition to `startPackages`. */
export const gatewayPackages = {
  'libenet-dev': 'the control stream of Moonlight apps',
  'libisal-dev': 'parity packets of their video and audio',
  'libopus-dev': 'joins audio packets for them',
}

/** For `nestri view`, on a machine that needs nothing of a server. Ubuntu and Raspberry Pi OS have the same names. */
export const viewPackages = {
  'g++': "compiles the window's addon",
  meson: 'its build system',
  'ninja-build': 'runs the build',
  pkgconf: 'finds shared libraries for it',
  'libgstreamer1.0-dev': 'pipelines',
  'libgstreamer-plugins-base1.0-dev': 'RTP, SDP and video helpers of GStreamer',
  'libpango1.0-dev': 'text in the window',
  'libsdl2-dev': 'window, sound and gamepads',
  'libssl-dev': "decrypts the picture's packets",
  'libyuv-dev': 'size and colours of the picture without a GPU',
  'gstreamer1.0-plugins-base': 'conversion, Opus',
  'gstreamer1.0-plugins-good': 'RTP, VP8, recordings and screenshots',
  'gstreamer1.0-plugins-bad': 'webrtcbin, hardware decoders, AV1',
  'gstreamer1.0-libav': 'the fastest decoder of H.264 without a GPU',
  'gstreamer1.0-nice': 'ICE for webrtcbin',
}

/** For 32-bit programs on PCs of 64 bits, in addition to `testPackages` and where the machine has a GPU. */
export const smallPackages = {
  'gcc-multilib': 'compiles what old games and many of Windows load to find gamepads',
}

/** In addition where the machine has a GPU, whose own driver is its owner's matter. */
export const gpuPackages = {
  'gstreamer1.0-gl': 'hands pictures of the GPU to encoders',
  'intel-media-va-driver': "Intel's encoders",
  labwc: 'the desktop that the GPU draws',
  'mesa-va-drivers': "AMD's encoders",
  xwayland: 'X11 games on it',
}
/** Debian 12 has no labwc, and Intel's encoders are in PCs alone. */
export function gpuPackagesFor({ codename, arch }) {
  const without = [
    ...(codename === 'bookworm' ? ['labwc', 'xwayland'] : []),
    ...(arch === 'x64' ? [] : ['intel-media-va-driver']),
  ]
  return [...Object.keys(gpuPackages).filter((name) => !without.includes(name)), ...smallPackagesFor(arch)]
}
/** Only PCs have both kinds of programs. */
export function smallPackagesFor(arch) {
  return arch === 'x64' ? Object.keys(smallPackages) : []
}

/** For tests, in addition. Each phase in scripts/test/phases.mjs names those that it needs. */
export const testPackages = {
  chromium: 'the browser that joins rooms',
  'firefox-esr': 'the other one: it has rules of its own for addresses, sound and the mouse',
  'fonts-dejavu-core': 'text in screenshots',
  ccache: 'compiles the addon and its tests only where they changed since any clone was built',
  'doctest-dev': "tests of the addon's core",
  'libxext-dev': 'shared memory for the pictures of the X11 program that tests stream',
  'libva-dev': 'compiles the test driver for VA-API',
  'libffmpeg-nvenc-dev': 'and the one for NVENC',
  'libx265-dev': 'encodes H.265 in both',
  evtest: 'reads gamepads as games do, and makes them rumble',
  joystick: 'reads them as old games do',
  'libsdl2-tests': 'reads them as most games do',
  xboxdrv: 'remaps them through /dev/uinput',
  'dbus-daemon': 'the session bus of game launchers',
  'dbus-bin': 'calls that bus',
  'libudev-dev': 'compiles a program that finds them through udev',
  retroarch: 'a real game that finds them through udev',
  'libretro-gambatte': 'its Game Boy',
  'libretro-nestopia': 'its NES',
  'libgdk-pixbuf2.0-bin': 'converts the icons of menu entries',
  'librsvg2-common': 'those in SVG',
  mednafen: 'one that finds them in sysfs',
  dosbox: 'one that looks for them only at its start',
  gxmessage: 'a program of GTK that takes text',
  'mesa-vulkan-drivers': 'lavapipe, on which Zink draws without a GPU',
  'mesa-utils': 'OpenGL programs that name their renderer',
  'vulkan-tools': 'vkcube, a Vulkan program',
  'gstreamer1.0-x': 'lets a test read the screen beside the room',
  xterm: 'one without any toolkit',
  'gcc-mingw-w64-x86-64-win32': 'compiles one for Windows',
  'libarchive-tools': 'unpacks downloaded games',
  '7zip': 'unpacks those that bsdtar cannot read',
  xdotool: 'presses keys and moves the mouse in the window of `nestri view`',
  weston: 'shows that window by Wayland',
  'gstreamer1.0-tools': 'plays its recordings',
  xclip: 'copies and pastes in a script',
  'x11-utils': 'programs with windows that tell what reaches them',
  'x11-xserver-utils': 'changes the resolution as games do',
  coturn: 'the TURN server through which browsers play where nothing else gets through',
  'python3-venv': 'holds clients of others that are written in Python',
  git: 'lists the files of the project',
  nginx: 'stands in front of the relay as on many hosts',
  'apache2-bin': 'the same',
  fish: 'runs the completions',
  zsh: 'the same',
  attr: 'checks that backups keep extended attributes',
  jq: 'runs the example scripts for backups',
  prometheus: 'asks the queries of dashboards, and tests alerts',
  'docker-registry': 'takes what a release publishes',
  'clang-format': 'checks the format of C++',
  'clang-tidy-22': 'finds bugs in new C++ files',
  iproute2: 'joins the hosts between which tests put relays',
  'miniupnpd-nftables': 'opens ports in the routers of their local networks',
  openssl: 'makes the certificates of tests',
  pebble: 'the certificate authority of those tests',
  'libnss3-tools': 'makes Chromium trust it',
}

/** Whether a build can find or miss a package: headers and libraries, and what builds. */
export function isForBuilding(name) {
  return name.endsWith('-dev') || ['g++', 'gcc-multilib', 'meson', 'ninja-build', 'pkg-config', 'ccache'].includes(name)
}

/** Services that Debian would start as soon as their package is there: only the programs are wanted, at times of our own. */
export const idleServices = {
  coturn: 'coturn.service',
  'docker-registry': 'docker-registry.service',
  'miniupnpd-nftables': 'miniupnpd.service',
  nginx: 'nginx.service',
  prometheus: 'prometheus.service',
}

/** For `npm run images` where neither docker nor podman is used. */
export const imagePackages = {
  buildah: 'builds container images without a daemon',
  debootstrap: 'makes the base image where no registry can be reached',
}

/** For the machine with a GPU in which tests run. */
export const machinePackages = {
  'qemu-system-x86': 'the machine',
  'qemu-system-gui': 'lets its GPU draw with OpenGL',
  'libgl1-mesa-dri': 'draws for it on the processor',
  e2fsprogs: 'makes its disk',
  xvfb: 'the screen that its GPU draws on',
}

/** For `npm run cluster`, in addition to npm's packages alone. */
export const clusterPackages = {
  'ca-certificates': 'lets npm and Go check their registries',
  conntrack: 'kube-proxy ends connections to endpoints that are gone',
  gcc: "compiles runc and the program of the pods' sandboxes",
  iproute2: "makes the node's link",
  ipset: 'network policies, in their test',
  iptables: 'host ports of pods',
  'libc6-dev': 'C library of both programs',
  'libseccomp-dev': 'system call filters of runc',
  mount: "arranges the node's file systems",
  nftables: 'services of kube-proxy',
  'pkg-config': 'finds libseccomp',
  tini: "the node's first process",
  'util-linux': 'namespaces and locks',
}

/** For the tests of e2e/service. Podman stays inside their systems: on the PATH it would become the builder of images. */
export const servicePackages = {
  'systemd-container': 'boots a Debian with its own systemd',
  lintian: 'checks the Debian package',
}

/** What our Debian package depends on, besides libraries and a sound server. */
export const dependencyPackages = ['adduser', 'ca-certificates', ...roomPackagesWithoutGames]
