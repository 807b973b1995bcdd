// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { crc32, deflateRawSync } from 'node:zlib'
import { hashFiles, readZip } from './zip.ts'

/** An archive with one deflated and otherwise stored files. */
function makeZip(files: Record<string, string>): Buffer {
  const bodies: Buffer[] = []
  const directory: Buffer[] = []
  let offset = 0
  for (const [index, [name, text]] of Object.entries(files).entries()) {
    const content = Buffer.from(text)
    const method = index === 0 ? 8 : 0
    const data = method === 8 ? deflateRawSync(content) : content
    const common = Buffer.alloc(26)
    common.writeUInt16LE(20, 0)
    common.writeUInt16LE(method, 4)
    common.writeUInt32LE(crc32(content), 10)
    common.writeUInt32LE(data.length, 14)
    common.writeUInt32LE(content.length, 18)
    common.writeUInt16LE(name.length, 22)
    const local = Buffer.concat([Buffer.from('504b0304', 'hex'), common, Buffer.from(name), data])
    const entry = Buffer.alloc(14)
    entry.writeUInt32LE(offset, 10)
    directory.push(Buffer.from('504b01021400', 'hex'), common, entry, Buffer.from(name))
    bodies.push(local)
    offset += local.length
  }
  const list = Buffer.concat(directory)
  const end = Buffer.alloc(22)
  end.writeUInt32LE(0x06054b50, 0)
  end.writeUInt16LE(Object.keys(files).length, 10)
  end.writeUInt32LE(list.length, 12)
  end.writeUInt32LE(offset, 16)
  return Buffer.concat([...bodies, list, end])
}

test('files come out of an archive as they went in', async () => {
  const archive = makeZip({ 'm@v1/b.txt': 'b'.repeat(1_000), 'm@v1/a.txt': 'a' })
  const files = []
  for await (const { name, content } of readZip(archive)) files.push([name, content.toString()])
  assert.deepEqual(files, [
    ['m@v1/b.txt', 'b'.repeat(1_000)],
    ['m@v1/a.txt', 'a'],
  ])
})

test('what is no archive is refused', async () => {
  await assert.rejects(readZip(Buffer.from('<html>not found</html>')).next(), /not a zip file/)
  const archive = makeZip({ a: 'b' })
  await assert.rejects(readZip(archive.subarray(0, archive.length - 10)).next(), /not a zip file/)
})

test("the sum is that of Go's checksum database: over sorted names, whatever the order in the archive", async () => {
  const sumOf = async (a: string) => await hashFiles(readZip(makeZip({ 'm@v1/b.txt': 'b', 'm@v1/a.txt': a })))
  // printf '%s  m@v1/%s\n' "$(printf a | sha256sum | cut -c-64)" a.txt "$(printf b | sha256sum | cut -c-64)" b.txt |
  //   openssl sha256 -binary | base64
  const sum = 'h1:LixU2AJlTXsRMdPBUh1cmgHxn5+8BYp50F7leUEy6Ic='
  assert.equal(await sumOf('a'), sum)
  assert.notEqual(await sumOf('A'), sum)
})
