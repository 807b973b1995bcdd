// SPDX-License-Identifier: Apache-2.0
// The two protocol clients of @silentbot1/nat-api, which has no types.

declare module '@silentbot1/nat-api/lib/upnp/index.js' {
  // oxlint-disable-next-line import/no-default-export -- as the package has it
  export default class Upnp {
    constructor(options: { permanentFallback: boolean })
    findGateway: () => Promise<unknown>
    /** An object if the router has no address. */
    externalIp(): Promise<unknown>
    portMapping(options: {
      public: number
      private: number
      protocol: string
      ttl: number
      description: string
    }): Promise<unknown>
    portUnmapping(options: { public: number; protocol: string }): Promise<unknown>
    destroy(): Promise<unknown>
  }
}

declare module '@silentbot1/nat-api/lib/pmp/index.js' {
  // oxlint-disable-next-line import/no-default-export -- as the package has it
  export default class Pmp {
    constructor(gateway: string)
    on(event: 'error', listener: () => void): this
    externalIp(): Promise<string>
    portMapping(options: { public: number; private: number; type: string; ttl: number }): Promise<{ public: number }>
    close(): Promise<void>
  }
}
