// SPDX-License-Identifier: Apache-2.0
// @ts-check
// The options of the larger commands, in the order of their help.

/**
 * What `parseArgs` of node:util takes, and what help and completion need.
 * @typedef {object} Option
 * @property {'boolean' | 'string'} type
 * @property {string} help
 * @property {string} [value] the value's name in the help; shells complete paths for one that starts with FILE
 * @property {readonly string[]} [choices] what shells offer; the command checks the value
 * @property {string} [needs] another option, without which this one is refused
 * @property {string} [short]
 * @property {boolean} [multiple]
 * @property {string | boolean} [default]
 */

/**
 * An option that is off unless it is given.
 * @param {string} help
 * @returns {{type: 'boolean', default: false, help: string}}
 */
export const flag = (help) => ({ type: 'boolean', default: false, help })

/**
 * An option with a value.
 * @param {string} value
 * @param {string} help
 * @returns {{type: 'string', value: string, help: string}}
 */
export const text = (value, help) => ({ type: 'string', value, help })

/**
 * An option with a value that only a command for a cluster takes.
 * @param {string} value
 * @param {string} help
 */
export const forNamespace = (value, help) => ({ ...text(value, `with --namespace: ${help}`), needs: 'namespace' })

export const help = { ...flag('this text'), short: 'h' }
export const NETWORKS = /** @type {const} */ (['none', 'internet', 'host'])

export const NAMESPACE_OPTIONS = {
  namespace: { ...text('NAME', 'act on this namespace of a cluster, instead of this machine; also -n'), short: 'n' },
  context: forNamespace('NAME', "the kubeconfig's context to use"),
  kubeconfig: forNamespace('FILE', 'use FILE instead of KUBECONFIG or ~/.kube/config'),
}

/** For a command that has no meaning on one machine. */
export const ONLY_CLUSTER = {
  namespace: { ...text('NAME', "the namespace, by default the context's; also -n"), short: 'n' },
  context: text('NAME', "the kubeconfig's context to use"),
  kubeconfig: text('FILE', 'use FILE instead of KUBECONFIG or ~/.kube/config'),
}

export const LIBRARY_RELAY = forNamespace('NAME', "the library's NestriRelay, if the namespace has several libraries")

export const INVITE_OPTIONS = {
  groups: text('A,B', "the person's groups"),
  game: text('NAME', 'invite testers to this NestriGame'),
  name: text('NAME', "with --game: the link's name; the same name gives the same link while that is open"),
  visitors: text('N', 'with --game: how many people may press Play (default 10, at most 1000)'),
  minutes: text('N', 'with --game: the playing time of each (default 30)'),
  sessions: text('N', 'with --game: how many play at once (default 2)'),
  expires: text('TIME', 'with --game: how long the link works, such as 90m, 12h or 7d (default 1d)'),
  revoke: text('LINK', 'end a link for testers, and its sessions; its id works too, and with --game its name'),
  list: flag("list the links for testers, with each build's figures; --game narrows it"),
  json: flag('print the result as JSON'),
  ...NAMESPACE_OPTIONS,
  relay: LIBRARY_RELAY,
  help,
}

export const PUSH_OPTIONS = {
  room: flag('print a NestriRoom instead'),
  name: text('NAME', "the resource's name, under which saved games are kept; by default the image's"),
  title: text('TITLE', 'what the library calls the game'),
  program: text('PATH', 'the program in FOLDER, if it has several'),
  exclude: /** @type {const} */ ({ ...text('GLOB', 'also leave out these files; may be repeated'), multiple: true }),
  include: /** @type {const} */ ({
    ...text('GLOB', 'push these files, although they are left out by default; may be repeated'),
    multiple: true,
  }),
  'pull-secret': text('NAME', 'the Secret with which the cluster pulls a private image'),
  'plain-http': flag('allow a registry without TLS; one on loopback needs no flag'),
  help,
}

export const CHECK_OPTIONS = {
  game: text('NAME', 'the NestriGame'),
  for: text('TIME', 'how long the game must run after its first picture, such as 90s or 5m (default 60s)'),
  screenshot: text('FILE', 'write the last picture there, as a PNG'),
  ...ONLY_CLUSTER,
  relay: text('NAME', "the library's NestriRelay, if the namespace has several libraries"),
  help,
}

export const RESULTS_OPTIONS = {
  game: text('NAME', 'only the sessions of this game'),
  output: text('FOLDER', 'where to write (default nestri-results)'),
  ...NAMESPACE_OPTIONS,
  relay: LIBRARY_RELAY,
  help,
}

/** libretro's public thumbnails. */
export const COVER_SERVER = 'https://thumbnails.libretro.com'

const service = flag('run unattended: log no secret, and wait for what is not there yet')
const acmeUrl = text('URL', 'get the certificate from another authority')

export const START_OPTIONS = /** @type {const} */ ({
  lan: flag('let other devices on your network join, over HTTPS'),
  'without-mdns': flag('announce no .local name for a library or service with --lan, and nothing to Moonlight apps'),
  internet: flag('let friends join through your router (docs/friends.md)'),
  relay: text('[KEY]', 'let friends join through a public relay; its relay key is needed only once'),
  'relay-file': text('FILE', 'the same, with the relay key from FILE, where other users cannot see it'),
  'public-url': text('URL', 'let friends join through your own reverse proxy at URL (docs/proxy.md)'),
  listen: text('ADDRESS', 'where that proxy reaches the page (default 127.0.0.1)'),
  address: text('A', 'the address or name in links with --lan or --internet; that of media with --public-url'),
  'agree-tos': flag("get a certificate for --internet from Let's Encrypt without asking"),
  'acme-url': acmeUrl,
  moonlight: flag('let Moonlight apps play a library (experimental; docs/moonlight.md)'),
  'moonlight-port': text('N', 'their TCP and UDP port (default 47989)'),
  sandbox: flag('keep the game from your files also if nobody else can join and FILE has no spec.sandbox'),
  'without-sandbox': flag('run a room without one, whoever joins; a library starts even if none works'),
  network: {
    ...text(
      'N',
      'what sandboxed games reach unless their file says: none, internet (the default), or host (with your LAN)',
    ),
    choices: NETWORKS,
  },
  limit: {
    ...text(
      'NAME=N',
      'change a limit of each sandbox, such as memory=12Gi, processes=8000, tmpfs=2Gi or free-disk=500Mi; NAME=none lifts it',
    ),
    multiple: true,
  },
  confirm: flag('accept FILE after it has changed in a folder that a game can write'),
  'without-gpu': flag('draw and encode on the CPU, whatever FILE or the games of FOLDER say'),
  'cover-server': text('URL', "a mirror of libretro's thumbnails, for the Host page's Fetch covers (docs/covers.md)"),
  port: text('N', 'port of the page; media takes the ports above it (default 8088)'),
  display: text(
    'D',
    'stream the existing X display D, e.g. :0, instead of a new desktop;\nthis hands your real desktop, with keyboard and mouse, to every player',
  ),
  service,
  check: flag('only check FILE or FOLDER, and this machine'),
  verbose: { ...flag('show everything that relay and runner log'), short: 'v' },
  help,
})

export const RELAY_OPTIONS = {
  public: flag('run a public relay, with a certificate, and a relay key for each site'),
  address: text('A', "the server's name or public address; default: that of its network interface"),
  port: text('N', 'port of the page (default 443)'),
  'agree-tos': flag("get a certificate from Let's Encrypt without asking"),
  'acme-url': acmeUrl,
  service,
  verbose: flag('show everything that the relay logs'),
  'add-home': text('NAME', 'print a new relay key for the site NAME; its earlier key stops working'),
  'remove-home': text('NAME', 'revoke the relay key of the site NAME, and end its rooms'),
  help,
}

export const VIEW_OPTIONS = /** @type {const} */ ({
  fullscreen: { type: 'boolean', help: 'the default on a television; --no-fullscreen for a window' },
  size: { ...text('WxH', 'of the window (default 1280x720)'), default: '1280x720' },
  name: { ...text('NAME', 'what other players see'), default: '' },
  watch: flag('leave free seats alone'),
  mouse: { ...text('MODE', 'game (relative) or desktop (absolute)'), default: 'game', choices: ['game', 'desktop'] },
  quality: {
    ...text('PREFERENCE', 'automatic, sharper or smoother'),
    default: 'automatic',
    choices: ['automatic', 'sharper', 'smoother'],
  },
  video: text('MODE', 'of games that you start in a library: 1080p, 720p30 or 1280x800@60'),
  'max-kbps': text('N', "a ceiling for the video's bitrate"),
  'pin-size': flag("keep the video's size on a slow connection"),
  mute: flag('begin without sound'),
  stats: flag('begin with statistics'),
  clipboard: flag('copy and paste between this machine and the room'),
  microphone: flag('speak into the room'),
  record: text('FILE.mkv', 'save video and audio as they arrive'),
  decoder: {
    ...text('NAME', 'auto, nvidia, va, v4l2, software, or one that --doctor lists'),
    choices: ['auto', 'nvidia', 'va', 'v4l2', 'software'],
  },
  'max-fps': text('N', 'show at most N frames a second'),
  vsync: flag('wait for the screen: later, but nothing tears'),
  trust: text('SHA256', 'fingerprint of the certificate of a room with --lan'),
  doctor: flag('show what draws and decodes here'),
  'install-desktop': flag("add it to the desktop's menu, and open nestri: links"),
  verbose: flag('log what the window reports'),
  help,
})

export const CLUSTER_OPTIONS = {
  room: text('FILE', 'up: the NestriRoom (default examples/room.yaml)'),
  relay: text('FILE', 'up: the NestriRelay (default examples/relay.yaml)'),
  registry: {
    ...text(
      'REGISTRY',
      'up: take the images from this registry instead of building them. Push them there first, with npm run images -- --push REGISTRY. Clusters of kind, k3d and npm run cluster need no registry',
    ),
    default: '',
  },
  nodes: text('N', 'up: number of nodes, in up to three zones (default 1). npm run cluster can make them fail'),
  moonlight: flag('up: let Moonlight apps play the library (experimental; docs/moonlight.md)'),
  namespace: { ...text('NAMESPACE', 'where everything is put (default nestri)'), default: 'nestri' },
  name: text('NAME', 'name of the cluster on this machine (default nestri)'),
  help,
}
