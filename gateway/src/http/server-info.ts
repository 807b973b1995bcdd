// SPDX-License-Identifier: Apache-2.0
// `/serverinfo`, which apps poll. Only a paired app learns what its person plays.

import { hashAppId } from '../library/apps.ts'
import { CODECS } from '../rtsp/description.ts'
import { pairedDevice } from './context.ts'
import type { Context } from './context.ts'
import type { Elements } from './xml.ts'

const CAPABILITIES: Elements = {
  // Selects the protocol's dialect. The negative part turns on the extensions, among them encryption.
  appversion: '7.1.431.-1',
  GfeVersion: '3.23.0.74',
  // These two values mean "none".
  mac: '00:00:00:00:00:00',
  LocalIP: '127.0.0.1',
  // The codec depends on the game, so RTSP narrows this down.
  ServerCodecModeSupport: Object.values(CODECS).reduce((sum, { modeBit }) => sum + modeBit, 0),
  MaxLumaPixelsHEVC: 1_869_449_984,
}

export async function serverInfo(context: Context): Promise<Elements> {
  const { settings, identity, outside, isSecure } = context
  const currentgame = isSecure ? await currentAppId(context) : 0
  return {
    hostname: settings.name,
    uniqueid: identity.id,
    ...CAPABILITIES,
    HttpsPort: settings.httpsPort ?? outside.port,
    ExternalPort: outside.port,
    PairStatus: isSecure ? 1 : 0,
    currentgame,
    state: currentgame === 0 ? 'NESTRI_SERVER_FREE' : 'NESTRI_SERVER_BUSY',
  }
}

async function currentAppId(context: Context): Promise<number> {
  const { apps, state } = await (await pairedDevice(context)).view()
  const game = state.session?.game
  // A session outlives its game's file.
  return game === undefined ? 0 : (apps.find(({ id }) => id === game)?.appId ?? hashAppId(game))
}
