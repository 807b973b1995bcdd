// SPDX-License-Identifier: Apache-2.0
// Types of system.mjs for programs in TypeScript.

/** With the dependencies of our Debian package, or with Podman. */
export type SystemKind = 'package' | 'podman'

/** Builds a system unless it is cached, and installs what boots it. It needs the network. */
export function ensureSystem(kind: SystemKind, release: string): Promise<void>

/** Mounts a writable copy of a system that `ensureSystem` has built. */
export function mountSystem(kind: SystemKind, release: string): Promise<{ tree: string; remove: () => Promise<void> }>

/** Mounts a copy of one of our images, for tests that need only its packages. A change to our code does not rebuild it. */
export function mountPackagesOf(
  name: string,
  extras: readonly string[],
): Promise<{ tree: string; remove: () => Promise<void> }>
