// SPDX-License-Identifier: Apache-2.0
// `nestri start --internet` behind real routers: miniupnpd with nftables.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { enterOwnNetwork } from '@nestri/cluster'
import { hasVideo, linksOf, mediaPath, plays, roomFile, startRoom, visit } from './support/friend.ts'
import { ACME, Lab } from './support/lab.ts'

const skip = enterOwnNetwork(import.meta.url)
const INTERNET = ['--internet', ...ACME]

for (const speaks of ['igd1', 'igd2', 'pmp'] as const) {
  test(`by ${speaks}, a friend plays and one watches, and Ctrl-C leaves no port open`, { skip }, async () => {
    await using lab = await Lab.open()
    await lab.startRouter({ speaks })
    const room = await startRoom(lab, INTERNET)
    assert.match(room.play, /^https:\/\/11\.0\.0\.2\/#[\w-]{22}$/)
    assert.deepEqual(lab.mappings(), ['tcp 443', 'udp 8089'])
    const browser = await lab.browser()
    const page = await plays(lab, await visit(browser, room.play))
    assert.equal((await mediaPath(page)).used, 'udp 11.0.0.2:8089')
    await hasVideo(await visit(browser, room.watch))
    await room.says(/a friend \(link watch, from the Internet\) has video/)
    room.child.signal('SIGINT')
    await room.ended()
    assert.deepEqual([room.child.status?.code, lab.mappings()], [0, []])
  })
}

for (const speaks of ['igd2', 'pmp'] as const) {
  test(`where ${speaks} refuses low ports, the friend plays after a certificate warning`, { skip }, async () => {
    await using lab = await Lab.open()
    await lab.startRouter({ speaks, lowestPort: 1024 })
    const room = await startRoom(lab, INTERNET)
    await room.says(/friends see a certificate warning once \(it refuses port 80/)
    assert.deepEqual(lab.mappings(), ['tcp 8088', 'udp 8089'])
    const page = await (await lab.browser()).newPage()
    await assert.rejects(page.goto(room.play), /ERR_CERT_AUTHORITY_INVALID/)
    await plays(lab, await visit(await lab.browser(), room.play, true))
  })
}

test('with another port the certificate comes by port 80, and it and the links are kept over a restart', {
  skip,
}, async () => {
  await using lab = await Lab.open()
  await lab.startRouter()
  const first = await startRoom(lab, [...INTERNET, '--port', '9000'])
  assert.deepEqual(lab.mappings(), ['tcp 9000', 'udp 9001'])
  await first[Symbol.asyncDispose]()
  const second = await startRoom(lab, [...INTERNET, '--port', '9000'])
  assert.doesNotMatch(second.lines.join('\n'), /issued/)
  await plays(lab, await visit(await lab.browser(), first.play))
  assert.match(second.own, /^https:\/\/192\.168\.77\.10:9000\/#/)
  await hasVideo(await visit(await lab.browser(lab.home), second.own, true))
  await second.says(/somebody \(link host, on your local network\) has video/)
})

test('after the router restarts with a new address, a new link is printed', { skip }, async () => {
  await using lab = await Lab.open()
  await lab.startRouter()
  const before = await startRoom(lab, INTERNET)
  await lab.startRouter({}, '11.0.0.4')
  await before.says(/the links have changed/)
  const after = await linksOf(before)
  assert.equal(after.play, before.play.replace('11.0.0.2', '11.0.0.4'))
  await plays(lab, await visit(await lab.browser(), after.play))
})

test('a friend with only TCP 443 plays, and the host is told of one whose network stops media', { skip }, async () => {
  await using lab = await Lab.open()
  await lab.startRouter()
  const room = await startRoom(lab, INTERNET)
  const browser = await lab.browser()
  lab.restrictFriend('tcp dport 443')
  const page = await plays(lab, await visit(browser, room.play))
  assert.equal((await mediaPath(page)).used, 'tcp 11.0.0.2:443')
  // As a proxy that insists on TLS: a STUN request has its magic cookie at this place.
  const stun = 'insert rule ip office out meta l4proto tcp @ih,48,32 0x2112a442 drop'
  execFileSync(...lab.friend.command('nft', [stun]))
  // With WebCodecs, the video would come over the page's WebSocket.
  const old = await browser.newPage()
  await old.addInitScript('delete window.VideoDecoder')
  await old.goto(room.watch)
  await room.says(/a friend \(link watch, from the Internet\) has no video: .* 443\/tcp and 8089\/udp/)
})

test('carrier-grade NAT and a silent router each get a sentence that says what to do', { skip }, async () => {
  await using lab = await Lab.open({ isCarrierNat: true })
  const start = async (): Promise<string> => await lab.nestri(lab.home, ['start', roomFile(lab), ...INTERNET]).ended()
  assert.match(await start(), /no router opens a port[^]*forward 8088\/tcp and 8089\/udp .* --address/)
  for (const speaks of ['igd2', 'pmp'] as const) {
    await lab.startRouter({ speaks })
    assert.match(await start(), /your provider or a second router is in the way[^]*nestri relay --public/)
  }
})

test('a certificate that the host brings is used, and nothing is ordered without consent', { skip }, async () => {
  await using lab = await Lab.open()
  await lab.startRouter()
  const unasked = await startRoom(lab, ['--internet', ...ACME.slice(1)])
  await unasked.says(/friends see a certificate warning once \(--agree-tos/)
  await unasked[Symbol.asyncDispose]()
  await (await startRoom(lab, INTERNET))[Symbol.asyncDispose]()
  const kept = `${lab.homeOf(lab.home)}/.local/share/nestri/internet/kart`
  execFileSync('mv', [kept, `${lab.folder}/brought`])
  const env = {
    NESTRI_TLS_CERT: `${lab.folder}/brought/certificate.pem`,
    NESTRI_TLS_KEY: `${lab.folder}/brought/certificate-key.pem`,
  }
  const room = await startRoom(lab, INTERNET, env)
  assert.doesNotMatch(room.lines.join('\n'), /issued/)
  await hasVideo(await visit(await lab.browser(), room.watch))
})
