// SPDX-License-Identifier: Apache-2.0
// The environment of the Moonlight gateway. The chart sets it on a cluster, and the launcher on one machine.

import { booleanVariable, integerVariable, logVariables, textVariable } from './env.ts'
import type { EnvValues } from './env.ts'

/** Moonlight apps assume it for an address without a port. */
export const MOONLIGHT_PORT = 47_989

/** The files in NESTRI_GATEWAY_KEYS_DIR. */
export const GATEWAY_FILES = { key: 'tls.key', certificate: 'tls.crt', secret: 'secret' } as const

const PORTS = { min: 1, max: 65_535 }

export const gatewayEnv = {
  relayUrl: textVariable({
    name: 'NESTRI_GATEWAY_RELAY_URL',
    description: 'The relay that serves the library.',
    default: 'http://127.0.0.1:8088',
    pattern: /^https?:\/\/[^\s?#]+$/,
    expected: 'a URL such as http://127.0.0.1:8088',
  }),
  keysDir: textVariable({
    name: 'NESTRI_GATEWAY_KEYS_DIR',
    description:
      "Folder with `tls.key` (RSA), its self-signed `tls.crt`, and the portal's `secret`. With another key, all apps must pair again.",
    default: '/etc/nestri/gateway',
  }),
  name: textVariable({ name: 'NESTRI_GATEWAY_NAME', description: 'The name that apps show.', default: 'Nestri' }),
  address: textVariable({
    name: 'NESTRI_GATEWAY_ADDRESS',
    description: 'The IPv4 address to listen on.',
    default: '0.0.0.0',
    pattern: /^\d{1,3}(\.\d{1,3}){3}$/,
    expected: 'an IPv4 address',
  }),
  port: integerVariable({
    name: 'NESTRI_GATEWAY_LISTEN_PORT',
    description: 'The TCP and UDP port. A forwarded port may have another number, but the same for both.',
    default: MOONLIGHT_PORT,
    ...PORTS,
  }),
  httpsPort: integerVariable<number | undefined>({
    name: 'NESTRI_GATEWAY_HTTPS_PORT',
    description: 'A second TCP port, for apps that try 47984 if no port is typed, such as Moonlight TV.',
    default: undefined,
    ...PORTS,
  }),
  metricsPort: integerVariable<number | undefined>({
    name: 'NESTRI_GATEWAY_METRICS_PORT',
    description: 'Serves `/metrics` on this port.',
    default: undefined,
    ...PORTS,
  }),
  metricsAddress: textVariable({
    name: 'NESTRI_GATEWAY_METRICS_ADDRESS',
    description: 'The address of that port. Not set: all.',
    default: '',
  }),
  endWithParent: booleanVariable({
    name: 'NESTRI_PARENT_STDIN',
    description: 'Ends when standard input closes. The launcher sets it.',
    default: false,
  }),
  ...logVariables,
}

export type GatewaySettings = EnvValues<typeof gatewayEnv>
