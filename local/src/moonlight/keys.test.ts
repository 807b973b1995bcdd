// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { X509Certificate } from 'node:crypto'
import { mkdirSync, mkdtempDisposableSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { partsOf } from '../backup/contents.ts'
import { keptGatewayKeys } from './keys.ts'

const FILES = ['secret', 'tls.crt', 'tls.key']
const data = mkdtempDisposableSync(join(tmpdir(), 'nestri-keys-'))
after(() => data.remove())
// As an interrupted first start leaves it.
mkdirSync(join(data.path, 'moonlight.part'))
writeFileSync(join(data.path, 'moonlight.part/tls.key'), '')
const { folder, secret } = await keptGatewayKeys(data.path)
const read = (name: string): string => readFileSync(join(folder, name), 'utf8')

test('makes a self-signed RSA-2048 certificate for decades, once', async () => {
  const before = FILES.map(read)
  const certificate = new X509Certificate(read('tls.crt'))
  assert.equal(certificate.publicKey.asymmetricKeyDetails?.modulusLength, 2048)
  assert.ok(certificate.verify(certificate.publicKey))
  assert.equal(certificate.validToDate.getUTCFullYear(), 2099)
  assert.deepEqual(await keptGatewayKeys(data.path), { folder, secret })
  assert.deepEqual(FILES.map(read), before)
})

test('the files are private, and part of a backup', async () => {
  for (const name of FILES) assert.equal(statSync(join(folder, name)).mode & 0o777, 0o600)
  assert.deepEqual(
    (await partsOf(data.path)).map(({ path }) => path).sort(),
    FILES.map((name) => `moonlight/${name}`),
  )
})

for (const name of FILES) {
  test(`a missing or damaged ${name} is reported, and not replaced`, async (t) => {
    const [file, text] = [join(folder, name), read(name)]
    t.after(() => writeFileSync(file, text))
    const report = new RegExp(`${name}.*Restore it from a backup`)
    rmSync(file)
    await assert.rejects(keptGatewayKeys(data.path), report)
    writeFileSync(file, 'cut')
    await assert.rejects(keptGatewayKeys(data.path), report)
    assert.equal(read(name), 'cut')
  })
}
