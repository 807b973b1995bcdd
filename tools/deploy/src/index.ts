// SPDX-License-Identifier: Apache-2.0
// What `npm run up` does, in parts, for journeys that put other things beside it.

export { clientsFor, clientsOf, installChart, RELEASE } from './chart.ts'
export type { Clients, Installation } from './chart.ts'
export { buildImages, IMAGES, loadBuilt } from './images.ts'
export type { BuiltImage, ImageRefs } from './images.ts'
export { CHART } from './paths.ts'
export { untilCondition } from './progress.ts'
export type { Conditioned, StatusCondition, ConditionWait } from './progress.ts'
export { Tool } from './tool.ts'
export type { AnyObject, CallOptions, CallResult, Kubectl } from './tool.ts'
