// SPDX-License-Identifier: Apache-2.0
// Types of test-registries.mjs for programs in TypeScript.

export interface TestRegistry {
  /** Address and port. */
  host: string
  /** Sends a GET request for a path below /v2/. */
  ask: (path: string, accept?: string) => Promise<Response>
  /** As `docker login` leaves it in ~/.docker/config.json. */
  credentials: object
  stop: () => Promise<void>
}

/** Starts a container registry on loopback, which keeps its files in `folder`. */
export function startRegistry(folder: string): Promise<TestRegistry>
