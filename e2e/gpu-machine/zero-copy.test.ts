// SPDX-License-Identifier: Apache-2.0
// Zero copy from labwc into GStreamer's real NVENC element, on the test driver, played in Chromium.

import { testCard } from './zero-copy.support.ts'

testCard('nvidia', 'nvautogpuh264enc')
