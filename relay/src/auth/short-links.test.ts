// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempDisposable, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { TOKEN_AUDIENCE, TOKEN_ISSUER } from '@nestri/protocol'
import { createLogger, hashOf, waitFor } from '@nestri/runtime'
import { exportJWK, generateKeyPair, SignJWT } from 'jose'
import { AccessFile } from './access-file.ts'
import { AccessList } from './access-list.ts'
import { Admission } from './admission.ts'
import { KeyFolder } from './key-folder.ts'
import { newSecret } from './short-links.ts'
import { giveAway, signViewerTokens, spareLinks } from './viewer-tokens.ts'

const log = createLogger('test', 'silent')
const ROOM = 'ada.kart'
const listOf = (...secrets: string[]) => ({
  generation: 0,
  links: secrets.map((one) => ({ hash: hashOf(one), role: 'player' as const })),
})

test('a revoked link takes its resume tokens and invitations with it, also after a restart', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/nestri-links-`)
  using keys = await KeyFolder.open(folder.path + '/keys', log)
  const [kept, revoked, spare] = [newSecret(), newSecret(), spareLinks()]
  const first = await AccessFile.open(folder.path, log)
  first.list.shortLinks.list(ROOM, listOf(kept, revoked))
  const grant = await new Admission(keys, 'token', first.list).viewer({ room: ROOM, token: revoked })
  assert.throws(() => first.list.shortLinks.find(spare.guest), { code: 'ERR_TOKEN_UNKNOWN' })
  giveAway(first.list.shortLinks, grant, spare)
  const { resume } = await signViewerTokens(keys, grant, { seat: 0 }, spare)
  await first[Symbol.asyncDispose]()

  await using second = await AccessFile.open(folder.path, log)
  const admission = new Admission(keys, 'token', second.list)
  const guest = await admission.viewer({ room: ROOM, token: spare.guest })
  assert.equal(guest.role, 'spectator')
  await assert.rejects(admission.viewer({ room: 'bob.kart', token: kept }), { code: 'ERR_TOKEN_ROOM' })
  const refusals: string[] = []
  second.list.watch(ROOM, guest, ({ code }) => refusals.push(code))
  second.list.shortLinks.list(ROOM, listOf(kept))
  assert.deepEqual(refusals, ['ERR_TOKEN_REMOVED'])
  for (const token of [revoked, spare.playAlong])
    await assert.rejects(admission.viewer({ room: ROOM, token }), { code: 'ERR_TOKEN_UNKNOWN' })
  await assert.rejects(admission.viewer({ room: ROOM, resume }), { code: 'ERR_TOKEN_REMOVED' })
  assert.equal((await admission.viewer({ room: ROOM, token: kept })).role, 'player')
})

test('a player who mints without end pushes out only his own invitations', () => {
  const { shortLinks } = new AccessList()
  const [calm, busy] = [newSecret(), newSecret()]
  shortLinks.list(ROOM, listOf(calm, busy))
  const mint = (secret: string): string => {
    const spare = spareLinks()
    giveAway(shortLinks, { ...shortLinks.find(secret), viewer: '', claim: undefined, resumed: false }, spare)
    return spare.guest
  }
  const early = mint(calm)
  for (let i = 0; i < 500; i++) mint(busy)
  assert.deepEqual([shortLinks.find(early).role, shortLinks.all[0]?.links.length], ['spectator', 2 + 2 + 64])
})

test("a home's key is good only for its own rooms, until its file is removed", async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/nestri-homes-`)
  const { publicKey, privateKey } = await generateKeyPair('EdDSA')
  await writeFile(`${folder.path}/ada.json`, JSON.stringify({ ...(await exportJWK(publicKey)), use: 'home' }))
  using keys = await KeyFolder.open(folder.path, log)
  const admission = new Admission(keys, 'token')
  const sign = async (claims: object): Promise<string> =>
    await new SignJWT({ ...claims })
      .setProtectedHeader({ alg: 'EdDSA', kid: 'ada' })
      .setIssuer(TOKEN_ISSUER)
      .setAudience(TOKEN_AUDIENCE)
      .setExpirationTime('1h')
      .sign(privateKey)
  const runner = async (room: string) =>
    await admission.runner({
      room,
      epoch: 1,
      token: await sign({
        use: 'runner',
        room,
        uid: 'u',
        epoch: 1,
        generation: 0,
        public: false,
        seats: 1,
        maxViewers: 1,
      }),
    })
  const operator = await sign({ use: 'operator' })
  await runner(ROOM)
  await admission.operator(operator, ROOM)
  assert.deepEqual(await admission.caller(operator), { kind: 'home', home: 'ada' })
  for (const room of ['bob.kart', 'adam.kart', 'ada']) {
    const invite = await sign({ use: 'invite', room, role: 'player', generation: 0 })
    const attempts = [
      runner(room),
      admission.operator(operator, room),
      admission.operator(operator),
      admission.viewer({ room, token: invite }),
    ]
    await Promise.all(attempts.map(async (attempt) => await assert.rejects(attempt, { code: 'ERR_TOKEN_HOME' })))
  }
  const revoked: string[] = []
  keys.onHomeRevoked = (home) => revoked.push(home)
  await rm(`${folder.path}/ada.json`)
  await waitFor(() => revoked.includes('ada'), { what: 'the revocation', deadlineMs: 10_000 })
  await assert.rejects(runner(ROOM), { code: 'ERR_TOKEN_KEY' })
})
