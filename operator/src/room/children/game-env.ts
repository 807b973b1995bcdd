// SPDX-License-Identifier: Apache-2.0
// How the variables that a room sets for its game travel through the runner's container. Pure.

import { GAME_ENV_PREFIX } from '@nestri/protocol'
import type { NestriRoomSpec } from '@nestri/protocol'

type GameVariable = NestriRoomSpec['runner']['env'][number]

/** Desktop and encoder must use the same graphics driver as the game. */
const FOR_WHOLE_CONTAINER = /^(LANG|TZ|DRI_PRIME|AMD_DEBUG|(GBM|INTEL|LIBGL|LIBVA|MESA|RADV|VK|__EGL|__GLX|__NV)_\w+)$/
/** NVIDIA's runtime reads them. With its other variables, it would add devices that the scheduler has not given to the room. */
const FOR_RUNTIME = /^NVIDIA_(DRIVER_CAPABILITIES|DISABLE_REQUIRE|REQUIRE_\w+)$/

/**
 * The variables under GAME_ENV_PREFIX, where only the game gets them. Those of the two lists also keep their name.
 * @param taken names that the runner's own variables have in the container
 */
export function gameVariables(env: readonly GameVariable[], taken: ReadonlySet<string>): GameVariable[] {
  const plain = env.filter(({ name }) => !taken.has(name) && (FOR_WHOLE_CONTAINER.test(name) || FOR_RUNTIME.test(name)))
  return [...plain, ...env.map((one) => ({ ...one, name: `${GAME_ENV_PREFIX}${one.name}` }))]
}
