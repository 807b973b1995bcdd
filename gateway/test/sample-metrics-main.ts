// SPDX-License-Identifier: Apache-2.0
// Serves the metrics of an idle gateway, for the test of the dashboards. Prints its port.

import { openMetricsServer } from '@nestri/runtime'
import { GatewayMetrics } from '../src/metrics.ts'

const { registry } = new GatewayMetrics()
console.log(String((await openMetricsServer({ port: 0, address: '127.0.0.1', registry })).port))
