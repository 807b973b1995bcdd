// SPDX-License-Identifier: Apache-2.0
/// <reference lib="dom" />
// The page in a real browser, where what the relay's port says matters to it.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { waitFor } from '@nestri/runtime'
import { inviteClaims, runnerClaims, startRelay } from '@nestri/testing'
import { chromium } from 'playwright-core'
import { EXECUTABLE } from './support/chromium-viewer.ts'
import { startPublisher } from './support/publisher.ts'

const BUILD = fileURLToPath(new URL('../../web/dist/index.html', import.meta.url))
const skip = existsSync(BUILD) ? false : 'the page is not built'

interface Diagnostics {
  role: string | undefined
  peerConnection: () => RTCPeerConnection | undefined
}

test('a link without TLS leads to the page over HTTPS with its token, and the page uses the STUN servers', {
  skip,
}, async () => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-tls-'))
  const [cert, key] = [join(folder, 'tls.crt'), join(folder, 'tls.key')]
  const args = ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-days', '1']
  await promisify(execFile)('openssl', [...args, '-subj', '/CN=relay', '-keyout', key, '-out', cert])
  try {
    // Places that lead nowhere must not keep the page from the one that works.
    const exposure = join(folder, 'relay-0.json')
    const addresses = ['192.0.2.1', '2001:db8::1', 'relay.example.invalid']
    await writeFile(exposure, JSON.stringify({ addresses, ports: {} }))
    const files = { NESTRI_TLS_CERT: cert, NESTRI_TLS_KEY: key, NESTRI_EXPOSURE_FILE: exposure }
    const env = { ...files, STUN_SERVER: '127.0.0.1:9' }
    await using relay = await startRelay(env)
    const plainUrl = relay.url.replace('https:', 'http:')
    const token = await relay.keys.sign(runnerClaims('demo'))
    using publisher = startPublisher({ url: plainUrl, room: 'demo', token })
    await publisher.flowing()
    await using browser = await chromium.launch({ executablePath: EXECUTABLE, args: ['--no-sandbox'] })
    const page = await (await browser.newContext({ ignoreHTTPSErrors: true })).newPage()
    const invite = await relay.keys.sign(inviteClaims('demo', 'player'))
    await page.goto(`${plainUrl}/?room=demo#token=${invite}`)
    assert.ok(page.url().startsWith(`${relay.url}/`), page.url())
    const connected = async (): Promise<string[] | undefined> =>
      await page.evaluate(() => {
        const { nestri } = globalThis as unknown as { nestri?: Diagnostics }
        const connection = nestri?.peerConnection()
        if (connection?.connectionState !== 'connected') return undefined
        return connection.getConfiguration().iceServers?.flatMap(({ urls }) => urls)
      })
    const servers = await waitFor(connected, { what: 'a connected page', deadlineMs: 30_000 })
    assert.deepEqual(servers, ['stun:127.0.0.1:9'])
  } finally {
    await rm(folder, { recursive: true })
  }
})
