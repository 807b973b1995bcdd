// SPDX-License-Identifier: Apache-2.0
// A relay that is reached from outside under other numbers than it sees itself, with the real media worker.

import assert from 'node:assert/strict'
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { inviteClaims, openUdpProxy, runnerClaims, startRelay } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { upgradeRefusal } from './support/ask.ts'
import { ask, makeOffer, newPeer } from './support/http-sessions.ts'
import { startPublisher } from './support/publisher.ts'

async function write(file: string, text: string): Promise<void> {
  await writeFile(`${file}.next`, text)
  await rename(`${file}.next`, file)
}

/** Keeps only the UDP candidates with this port, as if nothing else could be reached. */
function onlyPort(sdp: string, port: number): string {
  return sdp
    .split('\r\n')
    .filter((line) => !line.startsWith('a=candidate') || (line.includes(' udp ') && line.includes(` ${port} typ`)))
    .join('\r\n')
}

function candidatePorts(sdp: string): number[] {
  const first = sdp.slice(sdp.indexOf('\r\nm='), sdp.indexOf('a=end-of-candidates'))
  return [...first.matchAll(/a=candidate:\S+ 1 udp \d+ \S+ (\d+) typ/g)].map(([, port]) => Number(port))
}

test('a relay waits for its exposure, and viewers that can use nothing else play through it, also after it changed', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-exposure-'))
  try {
    const file = join(folder, 'relay-0.json')
    await using relay = await startRelay({ NESTRI_EXPOSURE_FILE: file, NESTRI_WORKERS: '1' }, 'waits for its exposure')
    const { url, keys, mediaPort } = relay
    const unready = await fetch(`${url}/readyz`)
    const { code } = (await unready.json()) as { code: string }
    assert.deepEqual([unready.status, code], [503, 'ERR_EXPOSURE'])
    assert.equal((await fetch(`${url}/health`)).status, 200)
    assert.deepEqual(await upgradeRefusal(url, '/runner'), { status: 503, code: 'ERR_EXPOSURE' })

    await using first = await openUdpProxy(mediaPort)
    const exposure = (port: number): string =>
      JSON.stringify({ addresses: ['127.0.0.1'], ports: { [mediaPort]: port } })
    await write(file, exposure(first.port))
    const ready = async (): Promise<boolean> => (await fetch(`${url}/readyz`)).status === 200
    await waitFor(ready, { what: 'a ready relay', deadlineMs: 10_000 })
    using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
    await publisher.flowing()
    const answer = await publisher.message('answer')
    assert.deepEqual(candidatePorts(answer.sdp), [mediaPort, first.port], 'the runner takes the short way')
    const peer = newPeer()
    const published = { token: await keys.sign(runnerClaims('other')), type: 'application/sdp' }
    const { sdp: body } = await makeOffer(peer, 'SendOnly')
    const other = await ask(`${url}/whip/other`, { ...published, body })
    peer.close()
    assert.deepEqual(candidatePorts(other.text), [first.port, mediaPort], 'who publishes by WHIP comes from outside')

    const token = await keys.sign(inviteClaims('demo', 'spectator'))
    using viewer = new TestViewer({ url, room: 'demo', token, mapOffer: (sdp) => onlyPort(sdp, first.port) })
    await viewer.playing(10, 20_000)
    assert.deepEqual(candidatePorts((await viewer.message('offer')).sdp), [first.port, mediaPort])
    assert.ok(first.counts().packets > 10)

    await using second = await openUdpProxy(mediaPort)
    await write(file, exposure(second.port))
    await waitFor(() => relay.log.filter((line) => line.includes('exposure read')).length === 2, {
      what: 'the new exposure',
      deadlineMs: 10_000,
    })
    using late = new TestViewer({ url, room: 'demo', token, mapOffer: (sdp) => onlyPort(sdp, second.port) })
    await late.playing(10, 20_000)
    await viewer.playing()
    assert.ok(second.counts().packets > 10)

    await write(file, 'not json')
    await waitFor(() => relay.log.some((line) => line.includes('keeping the previous values')), {
      what: 'the warning',
      deadlineMs: 10_000,
    })
    assert.ok(await ready(), 'the last good content stays')
  } finally {
    await rm(folder, { recursive: true })
  }
})

test('a name becomes the addresses that it stands for, and operators are told who came by them', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-exposure-'))
  try {
    const file = join(folder, 'relay-0.json')
    // As the only address of a load balancer may be: `status.loadBalancer.ingress[].hostname`.
    await write(file, '{"addresses":["localhost"]}')
    const env = { NESTRI_EXPOSURE_FILE: file, NESTRI_WORKERS: '1', NESTRI_TRUSTED_PROXIES: '127.0.0.1' }
    await using relay = await startRelay(env)
    const { url, keys } = relay
    const before = (await relay.list()).reach
    assert.deepEqual([before?.addresses, before?.viewers], [['localhost'], []])
    assert.ok(before?.found.includes('127.0.0.1'), before?.found.join())
    using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
    await publisher.flowing()
    const token = await keys.sign(inviteClaims('demo', 'spectator'))
    // The proxy adds whom it was asked by; what stands before is the viewer's own invention.
    const headers = { 'x-forwarded-for': '198.51.100.9, 192.168.1.23' }
    using viewer = new TestViewer({ url, room: 'demo', token, headers })
    await viewer.playing(10, 20_000)
    const { sdp } = await viewer.message('offer')
    assert.match(sdp, /a=candidate:\S+ 1 udp \d+ 127\.0\.0\.1 /)
    assert.doesNotMatch(sdp, /a=candidate:.*localhost/)
    assert.deepEqual((await relay.list()).reach?.viewers, ['192.168.1.23', '127.0.0.1'])
  } finally {
    await rm(folder, { recursive: true })
  }
})

test('STUN servers of the relay reach its viewers as URLs', async () => {
  await using relay = await startRelay({ STUN_SERVER: 'stun.example:3478, stun:198.51.100.1:19302' })
  const token = await relay.keys.sign(inviteClaims('demo', 'player'))
  using viewer = new TestViewer({ url: relay.url, room: 'demo', token })
  assert.deepEqual((await viewer.message('welcome')).stunServers, ['stun:stun.example:3478', 'stun:198.51.100.1:19302'])
})
