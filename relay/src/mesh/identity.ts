// SPDX-License-Identifier: Apache-2.0
// The relay's mesh identity: an Ed25519 key, from which the peer id is derived. It is stored as a libp2p PrivateKey
// message in a file that only its owner can read.

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { generateKeyPair, privateKeyFromProtobuf, privateKeyToProtobuf } from '@libp2p/crypto/keys'
import type { PrivateKey } from '@libp2p/interface'
import { NestriError } from '@nestri/protocol'
import { messageOf, replaceFile } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'

/**
 * The key in `folder`, made where there is none or where `regenerate` asks for it. Where the folder cannot be written the
 * key lives in memory: the relay works, and is another one after a restart.
 * @throws {NestriError} ERR_IDENTITY for a file that holds no key
 */
export async function openIdentity(folder: string, regenerate: boolean, log: Logger): Promise<PrivateKey> {
  const file = join(folder, 'identity.key')
  const known = regenerate ? undefined : await readIdentity(file)
  if (known !== undefined) return known
  const key = await generateKeyPair('Ed25519')
  try {
    await replaceFile(file, privateKeyToProtobuf(key))
  } catch (error) {
    log.warn({ file, reason: messageOf(error) }, 'the identity of this relay is in memory only')
  }
  return key
}

async function readIdentity(file: string): Promise<PrivateKey | undefined> {
  let bytes: Buffer
  try {
    bytes = await readFile(file)
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined
    throw new NestriError('ERR_IDENTITY', { file, detail: messageOf(error) }, { cause: error })
  }
  try {
    const key = privateKeyFromProtobuf(bytes)
    if (key.type !== 'Ed25519') throw new Error(`it holds a key of type ${key.type}, not Ed25519`)
    return key
  } catch (error) {
    throw new NestriError('ERR_IDENTITY', { file, detail: messageOf(error) }, { cause: error })
  }
}
