// SPDX-License-Identifier: Apache-2.0
// The same as zero-copy.test.ts, with the element and the test driver of VA-API.

import { testCard } from './zero-copy.support.ts'

testCard('amd', 'vah264enc')
