// SPDX-License-Identifier: Apache-2.0
// The runner's variables that say how the desktop becomes a video of another size or shape. Their names lack NESTRI_,
// so that images of earlier releases ignore them and still start.

import { booleanVariable, textVariable } from './env.ts'

export const layoutVariables = {
  pixelArt: booleanVariable({
    name: 'VIDEO_PIXEL_ART',
    since: '0.2.0',
    description: 'Whether the video is enlarged without smoothing.',
    default: false,
  }),
  aspectRatio: textVariable({
    name: 'VIDEO_ASPECT_RATIO',
    since: '0.2.0',
    description: 'Shape to which the desktop is stretched. Not set: its pixels are square.',
    default: '',
    pattern: /^[1-9]\d?:[1-9]\d?$/,
    expected: 'WIDTH:HEIGHT, such as 4:3',
  }),
  videoMaxSize: textVariable({
    name: 'VIDEO_MAX_SIZE',
    since: '0.2.0',
    description: 'Largest video that a Moonlight app can ask for. Not set: RESOLUTION.',
    default: '',
    pattern: /^[1-9]\d{2,3}x[1-9]\d{2,3}$/,
    expected: 'WIDTHxHEIGHT, such as 1920x1080',
  }),
}
