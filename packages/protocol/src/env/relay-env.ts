// SPDX-License-Identifier: Apache-2.0
// The relay's environment. Names without NESTRI_ are those of the predecessor, so that its users' files work.

import {
  booleanVariable,
  enumVariable,
  integerVariable,
  listVariable,
  textVariable,
  logVariables,
  sharedBooleanVariable,
} from './env.ts'
import type { EnvValues, Variable } from './env.ts'
import { STUN_PORT, STUN_SERVER, withDefaultPort } from './stun.ts'

const ADDRESS = /^[0-9A-Za-z][0-9A-Za-z.-]*$|^[0-9A-Fa-f:]+$/
const IP_ADDRESS = /^(\d{1,3}\.){3}\d{1,3}$|^[0-9A-Fa-f]*:[0-9A-Fa-f:.]+$/

function withStunPort(servers: Variable<readonly string[]>): Variable<readonly string[]> {
  return { ...servers, parse: (text) => servers.parse(text)?.map(withDefaultPort) }
}

/** Every variable that a relay reads. */
export const relayEnv = {
  endpointPort: integerVariable({
    name: 'ENDPOINT_PORT',
    aliases: ['LOKUST_STREAM_PORT'],
    description: 'TCP port of the page, of signalling, of the runners and of other relays; 0 picks a free one.',
    default: 8088,
    min: 0,
    max: 65_535,
  }),
  mediaPort: integerVariable({
    name: 'WEBRTC_UDP_MUX',
    description: 'First media port: worker i takes this number + i, UDP and TCP. 0 picks free ones.',
    default: 8089,
    min: 0,
    max: 65_535,
  }),
  workers: integerVariable({
    name: 'NESTRI_WORKERS',
    description: 'Media worker processes; 0 = one per CPU core.',
    default: 0,
    min: 0,
    max: 64,
  }),
  udpStart: integerVariable({
    name: 'WEBRTC_UDP_START',
    description: 'First port of a range of media ports, used instead of WEBRTC_UDP_MUX when both ends are set.',
    default: 0,
    min: 0,
    max: 65_535,
  }),
  udpEnd: integerVariable({
    name: 'WEBRTC_UDP_END',
    description: 'Last port of the range of media ports.',
    default: 0,
    min: 0,
    max: 65_535,
  }),
  natIps: listVariable({
    name: 'WEBRTC_NAT_IPS',
    aliases: ['WEBRTC_NAT_IP'],
    description:
      'Addresses or names under which browsers and runners reach the media ports. The relay looks names up every minute, because few browsers do.',
    default: [],
    pattern: ADDRESS,
    expected: 'addresses separated by commas',
  }),
  hostIp: textVariable({
    name: 'NESTRI_HOST_IP',
    description: "Address of the pod's machine, announced after those of WEBRTC_NAT_IPS.",
    default: '',
    pattern: ADDRESS,
    expected: 'an IP address',
  }),
  exposureFile: textVariable<string | undefined>({
    name: 'NESTRI_EXPOSURE_FILE',
    description:
      'JSON file with the addresses and ports under which the relay is reached from outside (docs/protocol.md, section Exposure); read again when it changes. The relay is not ready until the file exists.',
    default: undefined,
    expected: 'a path',
  }),
  autoAddLocalIp: booleanVariable({
    name: 'AUTO_ADD_LOCAL_IP',
    description: "Announces this machine's own addresses too.",
    default: true,
  }),
  listenAddress: textVariable({
    name: 'NESTRI_LISTEN_ADDRESS',
    description: 'Address to listen on, for everything. Not set: all.',
    default: '',
    pattern: ADDRESS,
    expected: 'an IP address of this machine',
  }),
  mediaAddresses: listVariable({
    name: 'NESTRI_MEDIA_ADDRESSES',
    description:
      'Other addresses for the media ports: 0.0.0.0 is every IPv4 address of this machine, :: every IPv6 address. Media ports answer only those whom the relay has admitted. Not set: NESTRI_LISTEN_ADDRESS.',
    default: [],
    pattern: IP_ADDRESS,
    expected: 'IP addresses of this machine, separated by commas',
  }),
  stunServers: withStunPort(
    listVariable({
      name: 'STUN_SERVER',
      aliases: ['LOKUST_STUN'],
      description: `STUN servers for browsers; the default port is ${STUN_PORT}. Not needed if WEBRTC_NAT_IPS is right.`,
      default: [],
      pattern: STUN_SERVER,
      expected: 'HOST or HOST:PORT, several separated by commas',
    }),
  ),
  turnServers: listVariable({
    name: 'NESTRI_TURN_SERVERS',
    description:
      'TURN servers for browsers and for WHIP and WHEP clients, for networks that block both UDP and TCP to the media ports (docs/networking.md).',
    default: [],
    pattern: /^turns?:(\[[0-9A-Fa-f:]+\]|[0-9A-Za-z][0-9A-Za-z.-]*)(:\d{1,5})?(\?transport=(udp|tcp))?$/,
    expected: 'URLs such as turn:HOST:PORT or turns:HOST:PORT?transport=tcp, separated by commas',
  }),
  turnSecretFile: textVariable<string | undefined>({
    name: 'NESTRI_TURN_SECRET_FILE',
    description:
      'File with the secret that the relay shares with its TURN servers (static-auth-secret of coturn); read again for each connection. Not set: they need no credentials.',
    default: undefined,
    expected: 'a path',
  }),
  auth: enumVariable({
    name: 'NESTRI_AUTH',
    description:
      'token: runners and viewers need a token. open: anyone who reaches the port can publish, watch and play; only for a trusted network.',
    values: ['token', 'open'],
    default: 'token',
  }),
  keysDir: textVariable<string | undefined>({
    name: 'NESTRI_KEYS_DIR',
    description:
      'Folder with the keys of tokens, one JWK per file (docs/protocol.md, section Keys); read again when it changes. Not set: keys/ in PERSIST_DIR.',
    default: undefined,
    expected: 'a path',
  }),
  allowedOrigins: listVariable({
    name: 'NESTRI_ALLOWED_ORIGINS',
    description:
      "Origins whose pages may connect and show the relay's page in a frame, in addition to the relay's own.",
    default: [],
    pattern: /^https?:\/\/[^\s/]+$/,
    expected: 'origins such as https://play.example.org, separated by commas',
  }),
  trustedProxies: listVariable({
    name: 'NESTRI_TRUSTED_PROXIES',
    description:
      'Addresses and networks of reverse proxies in front of ENDPOINT_PORT. The relay believes their X-Forwarded-For to tell clients apart. Not set: it believes nobody.',
    default: [],
    pattern: /^[0-9A-Fa-f:.]+(\/\d{1,3})?$/,
    expected: 'addresses and networks such as 10.42.0.0/16 or fd00:42::/56, separated by commas',
  }),
  tlsCert: textVariable<string | undefined>({
    name: 'NESTRI_TLS_CERT',
    description: 'PEM file with the certificate chain; with it the relay serves HTTPS. Read again when it changes.',
    default: undefined,
    expected: 'a path',
  }),
  tlsKey: textVariable<string | undefined>({
    name: 'NESTRI_TLS_KEY',
    description: 'PEM file with the key of the certificate.',
    default: undefined,
    expected: 'a path',
  }),
  publicCert: textVariable<string | undefined>({
    name: 'NESTRI_PUBLIC_TLS_CERT',
    description:
      'A second certificate chain, for clients from the Internet and those that ask for a name. It may appear and change while the relay runs.',
    default: undefined,
    expected: 'a path',
  }),
  publicKey: textVariable<string | undefined>({
    name: 'NESTRI_PUBLIC_TLS_KEY',
    description: 'PEM file with the key of that certificate.',
    default: undefined,
    expected: 'a path',
  }),
  loopbackCert: textVariable<string | undefined>({
    name: 'NESTRI_LOOPBACK_TLS_CERT',
    description:
      'PEM file with a key and a certificate, used instead of NESTRI_TLS_CERT for connections to the IPv4 addresses that it names. `npm start` sets it for its own programs.',
    default: undefined,
    expected: 'a path',
    since: '0.2.0',
  }),
  onePort: booleanVariable({
    name: 'NESTRI_ONE_PORT',
    description:
      'Media over TCP uses ENDPOINT_PORT instead of the media ports, and a public address may hold 256 connections to it. Not for a relay behind an HTTP proxy.',
    default: false,
  }),
  plain: enumVariable({
    name: 'NESTRI_PLAIN',
    description:
      'What a relay with a certificate serves without TLS. allow: runners, the API and probes, for networks inside a cluster. deny: nothing. Pages are redirected to HTTPS either way.',
    values: ['allow', 'deny'],
    default: 'allow',
  }),
  maxViewers: integerVariable({
    name: 'NESTRI_MAX_VIEWERS',
    description: 'Maximum number of viewers of all rooms together; 0 sets no limit.',
    default: 0,
    min: 0,
    max: 100_000,
  }),
  maxRooms: integerVariable({
    name: 'NESTRI_MAX_ROOMS',
    description: 'Maximum number of rooms at the same time; 0 sets no limit.',
    default: 100,
    min: 0,
    max: 10_000,
  }),
  drainSeconds: integerVariable({
    name: 'NESTRI_DRAIN_SECONDS',
    description: 'How long the relay keeps its rooms after SIGTERM, without accepting new ones.',
    unit: 's',
    default: 0,
    min: 0,
    max: 86_400,
  }),
  mesh: enumVariable({
    name: 'NESTRI_MESH',
    description:
      "on: relays that share a mesh key find each other and know of each other's rooms. off: this relay stands alone.",
    values: ['on', 'off'],
    synonyms: { true: 'on', false: 'off' },
    default: 'on',
  }),
  meshPeers: listVariable({
    name: 'NESTRI_MESH_PEERS',
    description:
      'Other relays of the mesh, with their ENDPOINT_PORT. One that can always be reached is enough, because it knows the others.',
    default: [],
    pattern: /^(\[[0-9A-Fa-f:]+\]:\d{1,5}|[0-9A-Za-z][0-9A-Za-z.-]*:\d{1,5}|\/(ip4|ip6|dns|dns4|dns6)\/[^\s,]+)$/,
    expected: 'HOST:PORT or multiaddrs, separated by commas',
  }),
  meshDns: textVariable({
    name: 'NESTRI_MESH_DNS',
    description:
      'Name whose addresses are the relays of the mesh, with their ENDPOINT_PORT, e.g. a headless Service of Kubernetes. Looked up every few seconds.',
    default: '',
    pattern: /^[0-9A-Za-z][0-9A-Za-z.-]*:\d{1,5}$/,
    expected: 'HOST:PORT',
  }),
  meshMdns: booleanVariable({
    name: 'NESTRI_MESH_MDNS',
    description: 'Finds relays of the same network by multicast DNS. Has no effect if NESTRI_MESH_DNS is set.',
    default: true,
  }),
  pipePorts: textVariable({
    name: 'NESTRI_PIPE_PORTS',
    description:
      'UDP ports for media between relays, one for each room that crosses to another relay, e.g. 20000-20100. Not set: any free ones.',
    default: '',
    pattern: /^[1-9]\d{0,4}-[1-9]\d{0,4}$/,
    expected: 'two ports with a hyphen between them',
  }),
  meshAllow: listVariable({
    name: 'NESTRI_MESH_ALLOW',
    description: 'Peer ids of the only relays that may join, on top of the mesh key. Not set: all that have the key.',
    default: [],
    pattern: /^[0-9A-Za-z]{40,64}$/,
    expected: 'peer ids, separated by commas',
  }),
  persistDir: textVariable({
    name: 'PERSIST_DIR',
    description: 'Folder for what must survive a restart.',
    default: './persist-data',
    expected: 'a path',
  }),
  regenIdentity: booleanVariable({
    name: 'REGEN_IDENTITY',
    description: 'Makes a new identity in PERSIST_DIR at start.',
    default: false,
  }),
  metrics: sharedBooleanVariable({ name: 'METRICS', description: 'Serves metrics on METRICS_PORT.', default: false }),
  metricsPort: integerVariable({
    name: 'METRICS_PORT',
    description: 'TCP port of /metrics; 0 picks a free one.',
    default: 3030,
    min: 0,
    max: 65_535,
  }),
  runId: textVariable({
    name: 'NESTRI_RUN_ID',
    description: 'Marks the run that started the program, so that left-over processes can be found.',
    default: '',
    pattern: /^[A-Za-z0-9_-]{1,64}$/,
    expected: 'at most 64 letters and digits',
  }),
  parentStdin: booleanVariable({
    name: 'NESTRI_PARENT_STDIN',
    description: 'Ends the program when standard input closes, which its starter keeps open while it lives.',
    default: false,
  }),
  ...logVariables,
}

/** Everything that a relay is told. */
export type RelaySettings = EnvValues<typeof relayEnv>
