// SPDX-License-Identifier: Apache-2.0
// Where the things lie that are put into a cluster.

import { fileURLToPath } from 'node:url'

/** Folder of the clone, or of an installed package, with a slash at its end. */
export const ROOT: string = fileURLToPath(new URL('../../../', import.meta.url))

/** Folder of the chart. */
export const CHART: string = `${ROOT}charts/nestri`
