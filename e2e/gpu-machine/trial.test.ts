// SPDX-License-Identifier: Apache-2.0
// A card's trial with zero copy: labwc draws on the virtual GPU, and the test drivers import its frames.

import { testFault, testPasses } from './trial.support.ts'

testPasses('nvidia')
testFault('nvidia', 'black', /^the video is black/)
