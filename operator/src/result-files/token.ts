// SPDX-License-Identifier: Apache-2.0
// The token with which a session's collector adds files to its record. Operator and portal derive it from the portal's
// key, so that it is stored nowhere but in the session's Secret, and outlasts a restart of the portal.

import { createHmac } from 'node:crypto'

/** @param portalKey the text of the key's file */
export function filesToken(portalKey: string, session: string): string {
  if (portalKey === '') throw new Error('the portal has no key yet')
  return createHmac('sha256', portalKey).update(`result-files ${session}`).digest('base64url')
}
