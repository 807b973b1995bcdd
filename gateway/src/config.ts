// SPDX-License-Identifier: Apache-2.0
// The gateway's configuration, from the variables of the protocol's gateway-env.ts.

import { formatEnvProblems, gatewayEnv, parseEnv } from '@nestri/protocol'
import type { GatewaySettings } from '@nestri/protocol'

export interface GatewayConfig {
  settings: GatewaySettings
  /** Invalid variables, one per line; empty if there are none. */
  problems: string
  /** For the media process. */
  env: Record<string, string>
}

export function readConfig(): GatewayConfig {
  const { values: settings, problems } = parseEnv(gatewayEnv, process.env)
  return { settings, problems: formatEnvProblems(problems), env: process.env as Record<string, string> }
}
