// SPDX-License-Identifier: Apache-2.0
// An object's JSON without `managedFields`. No controller reads them, and no request can leave them out. They are half of
// the bytes of a room or a pod, and as hundreds of tiny objects most of what parsing costs.

/** In valid JSON this is always a key: within a string its quotes would be escaped. */
const KEY = Buffer.from(',"managedFields":[')
const QUOTE = 0x22
const BACKSLASH = 0x5c
const OPEN = 0x5b
const CLOSE = 0x5d

/** The text of `json` without the first such field, which is the metadata's. What is not JSON is left for the parser. */
export function textWithoutManagedFields(json: Buffer): string {
  const start = json.indexOf(KEY)
  const end = start < 0 ? undefined : endOfList(json, start + KEY.length)
  return end === undefined ? json.toString() : json.toString('utf8', 0, start) + json.toString('utf8', end)
}

/** The place after the bracket that closes the list in which `from` lies. */
function endOfList(json: Buffer, from: number): number | undefined {
  let depth = 1
  let inString = false
  for (let at = from; at < json.length; at++) {
    const byte = json[at]
    if (byte === QUOTE) inString = !inString
    else if (byte === BACKSLASH) at++
    else if (inString) continue
    else if (byte === OPEN) depth++
    else if (byte === CLOSE && --depth === 0) return at + 1
  }
  return undefined
}
