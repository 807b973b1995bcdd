// SPDX-License-Identifier: Apache-2.0
// Loaded into an encoder process, it lets allocation queries reach vapostproc, which then crops frames after a resize.

import { HARDWARE_ENCODERS } from '../../src/pipeline/hardware-encoders.ts'

for (const path of HARDWARE_ENCODERS.flatMap(({ paths }) => paths)) {
  path.launch = path.launch.replace('drop-allocation=true', 'drop-allocation=false')
}
