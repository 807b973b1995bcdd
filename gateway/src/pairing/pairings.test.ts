// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { createCipheriv, createDecipheriv, createHmac, hash, randomBytes, sign, verify } from 'node:crypto'
import { test } from 'node:test'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { createLogger } from '@nestri/runtime'
import { newIdentity } from '../../test/identities.ts'
import { GatewayMetrics } from '../metrics.ts'
import { HANDSHAKE_MS, Pairings } from './pairings.ts'

const [host, tv, phone] = [await newIdentity(), await newIdentity(), await newIdentity()]
const sha256 = (...parts: Buffer[]) => hash('sha256', Buffer.concat(parts), 'buffer')

/** `outcomes` has the token of each finished pairing. */
function gateway(typed: string | null = '1234') {
  const outcomes: string[] = []
  const send = async (command: string, { token = 'failed' }, signal?: AbortSignal) => {
    if (command === 'finish-pairing') outcomes.push(token)
    if (command === 'await-pin' && typed === null) await setTimeout(60_000, null, { signal })
    return { id: 'id', pin: typed }
  }
  const options = { identity: host, metrics: new GatewayMetrics(), log: createLogger('test', 'silent') }
  const type = (pin: string) => (typed = pin)
  return { outcomes, type, pairings: new Pairings({ ...options, portal: () => ({ send: send as never }) }) }
}

/** Returns a function that sends the steps with the given numbers. */
function app(
  pairings: Pairings,
  { own = tv, signer = tv, tls = tv as typeof tv | null, signal = AbortSignal.any([]) } = {},
) {
  const [salt, challenge, secret] = [randomBytes(16), randomBytes(16), randomBytes(16)]
  const key = sha256(salt, Buffer.from('1234')).subarray(0, 16)
  const encrypt = (bytes: Buffer) => createCipheriv('aes-128-ecb', key, null).update(bytes).toString('hex')
  const answers: Record<string, string> = {}
  const answer = (name: string) => Buffer.from(answers[name] ?? '', 'hex')
  const response = () =>
    createDecipheriv('aes-128-ecb', key, null).setAutoPadding(false).update(answer('challengeresponse'))
  const queries = (): Record<string, string>[] => [
    { phrase: 'getservercert', salt: salt.toString('hex'), clientcert: Buffer.from(own.tls.cert).toString('hex') },
    { clientchallenge: encrypt(challenge) },
    { serverchallengeresp: encrypt(sha256(response().subarray(32), own.certificate.raw.subarray(-256), secret)) },
    { clientpairingsecret: Buffer.concat([secret, sign('sha256', secret, signer.key)]).toString('hex') },
    { phrase: 'pairchallenge' },
  ]
  return async (steps: number[], changes = {}, address = '192.0.2.1') => {
    for (const step of steps) {
      const query = new URLSearchParams({ uniqueid: 'same', ...queries()[step - 1], ...changes })
      const certificate = step === 5 ? tls?.certificate : undefined
      Object.assign(answers, await pairings.step({ query, address, certificate, signal }))
    }
    const [theirs, signature] = [answer('pairingsecret').subarray(0, 16), answer('pairingsecret').subarray(16)]
    const knowsPin = response()
      .subarray(0, 32)
      .equals(sha256(challenge, host.certificate.raw.subarray(-256), theirs))
    return { trustsHost: knowsPin && verify('sha256', theirs, host.certificate.publicKey, signature) }
  }
}

test('the portal gets the token only after the last step', async () => {
  const { pairings, outcomes } = gateway()
  const send = app(pairings)
  assert.deepEqual(await send([1, 2, 3, 4]), { trustsHost: true })
  assert.deepEqual(outcomes, [])
  await send([5])
  await assert.rejects(send([5]), /out of order/)
  // Stored devices depend on this formula.
  const hmac = createHmac('sha256', host.key.export({ type: 'pkcs1', format: 'der' }))
  assert.deepEqual(outcomes, [hmac.update(tv.certificate.raw).digest('base64url')])
})

test('every skipped or repeated step ends the attempt', async () => {
  for (const next of [2, 3, 4, 5])
    for (const wrong of [2, 3, 4, 5].filter((step) => step !== next)) {
      const { pairings, outcomes } = gateway()
      const send = app(pairings)
      await send([1, 2, 3, 4].slice(0, next - 1))
      await assert.rejects(send([wrong]), /out of order/)
      await assert.rejects(send([next]), /out of order/)
      assert.deepEqual(outcomes, ['failed'])
    }
})

for (const [title, typed, options, message] of [
  ['a wrong PIN', '4321', {}, /PIN was wrong/],
  ['a signature by another key', '1234', { signer: phone }, /does not match/],
  ['a replayed signature without the key', '1234', { tls: phone }, /out of order/],
  ['a last step without TLS', '1234', { tls: null }, /out of order/],
] as const)
  test(`${title} pairs nothing`, async () => {
    const { pairings, outcomes } = gateway(typed)
    const send = app(pairings, options)
    await assert.rejects(send([1, 2, 3, 4, 5]), message)
    await assert.rejects(send([5]), /out of order/)
    assert.deepEqual(outcomes, ['failed'])
  })

test('invalid values are refused by name', async () => {
  const send = app(gateway().pairings)
  await assert.rejects(send([1], { salt: 'abc' }), /invalid salt/)
  await assert.rejects(send([1], { clientcert: '00' }), /no self-signed RSA certificate/)
  await assert.rejects(send([1, 2], { clientchallenge: 'zz'.repeat(16) }), /invalid clientchallenge/)
  await assert.rejects(send([1, 2, 3, 4], { clientpairingsecret: '' }), /PIN was wrong/)
})

test('two apps with one address and id take turns, and another address cannot disturb them', async () => {
  const { pairings, outcomes } = gateway()
  const first = app(pairings)
  await first([1, 2])
  const second = app(pairings, { own: phone, signer: phone, tls: phone })([1, 2, 3, 4, 5])
  await setImmediate()
  await assert.rejects(first([3], {}, '192.0.2.2'), /out of order/)
  await first([3, 4, 5])
  await second
  assert.deepEqual(outcomes, [host.tokenOf(tv.certificate), host.tokenOf(phone.certificate)])
})

test('an attempt that stalls expires', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const { pairings, outcomes } = gateway()
  const send = app(pairings)
  await send([1, 2, 3])
  t.mock.timers.tick(HANDSHAKE_MS)
  await assert.rejects(send([4]), /out of order/)
  assert.deepEqual(outcomes, ['failed'])
})

test('a waiting request is withdrawn when its app asks again or disconnects', async () => {
  const { pairings, outcomes } = gateway(null)
  const socket = new AbortController()
  const [first, second] = [app(pairings)([1]).catch(String), app(pairings, { signal: socket.signal })([1])]
  await setImmediate()
  assert.deepEqual(outcomes, ['failed'])
  socket.abort(new Error('disconnected'))
  await assert.rejects(second, /disconnected/)
  assert.equal(await first, 'Refusal: This app has started another pairing.')
  assert.deepEqual(outcomes, ['failed', 'failed'])
})

test('cancelled requests stay unanswered until the newest pairing has ended', async () => {
  const { pairings, outcomes, type } = gateway(null)
  let answered = 0
  const cancelled = [1, 2].map(async () => await app(pairings)([1]).catch(() => answered++))
  await setImmediate()
  type('1234')
  const send = app(pairings)
  await send([1, 2, 3, 4])
  await setImmediate()
  assert.deepEqual([answered, outcomes], [0, ['failed', 'failed']])
  await send([5])
  await Promise.all(cancelled)
  assert.deepEqual([answered, outcomes.at(-1)], [2, host.tokenOf(tv.certificate)])
})

test('keys that were saved on Windows give the same id and tokens, and unusable ones are named', async () => {
  const saved = (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`
  const files = { 'tls.key': saved(host.tls.key), 'tls.crt': saved(host.tls.cert) }
  const copy = await newIdentity('ed25519', files)
  assert.deepEqual([copy.id, copy.tokenOf(tv.certificate)], [host.id, host.tokenOf(tv.certificate)])
  await assert.rejects(newIdentity('ed25519'), /tls\.crt is not a self-signed certificate with an RSA key/)
  await assert.rejects(newIdentity('ed25519', { ...files, 'tls.key': tv.tls.key }), /tls\.key is not the key/)
  await assert.rejects(newIdentity('ed25519', { ...files, secret: 'short' }), /secret is not one word/)
})
