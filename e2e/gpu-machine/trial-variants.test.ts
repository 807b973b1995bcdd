// SPDX-License-Identifier: Apache-2.0
// The trial of trial.test.ts with AMD's card, and with the other faults of an import.

import { testFault, testPasses } from './trial.support.ts'

testPasses('amd')
testFault('nvidia', 'error', /^CUDA refuses OpenGL's buffers/)
testFault('amd', 'scrambled', /^the video is scrambled/)
testFault('amd', 'frozen', /^the video freezes/)
testFault('amd', 'crash', /^the driver crashed: .* signal SIG/)
// NVENC opens its second session for the first change of size.
testFault('nvidia', 'second-session', /^with a scaled window between bars, the driver crashed/)
testFault('amd', 'hang', /^the driver hangs/)
