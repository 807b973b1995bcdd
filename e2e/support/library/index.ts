// SPDX-License-Identifier: Apache-2.0
// What `bench:portal` needs to open a library and to use its page.

export { linksOf } from '../cluster/rooms.ts'
export { openSuite, type Suite } from '../cluster/suite.ts'
export * from './cluster.ts'
export * from './machine.ts'
export * from './pages.ts'
export * from './site.ts'
