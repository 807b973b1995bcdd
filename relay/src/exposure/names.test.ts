// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createLogger, waitFor } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { OutsideNames } from './names.ts'

/** A resolver whose names the test makes up, and what is said about them. */
function resolver(hosts: Record<string, readonly string[]>): {
  lookUp: (name: string) => Promise<readonly string[]>
  log: Logger
  warnings: string[]
  lookups: () => number
} {
  const log = createLogger('test', 'silent')
  const warnings: string[] = []
  log.warn = (fields: unknown) => void warnings.push((fields as { name: string }).name)
  let lookups = 0
  return {
    log,
    warnings,
    lookups: () => lookups,
    lookUp: async (name) => {
      lookups++
      const found = hosts[name]
      if (found === undefined) throw new Error(`getaddrinfo ENOTFOUND ${name}`)
      return await Promise.resolve(found)
    },
  }
}

const at = { deadlineMs: 5_000, everyMs: 5 }

test('names become the addresses of both families, in their places', async () => {
  const { lookUp, log } = resolver({ 'home.example': ['198.51.100.1', '2001:db8::1'], 'lb.example': ['203.0.113.1'] })
  using names = new OutsideNames({ log, lookUp })
  await Promise.all([names.follow('settings', ['home.example', '192.0.2.5']), names.follow('file', ['lb.example'])])
  assert.deepEqual(names.toIpAddresses(['home.example', '192.0.2.5']), ['198.51.100.1', '2001:db8::1', '192.0.2.5'])
  assert.deepEqual(names.toIpAddresses(['lb.example', '::1']), ['203.0.113.1', '::1'])
})

test('an address that changes is followed, and stays while the resolver is away', async () => {
  const hosts: Record<string, readonly string[]> = { 'home.example': ['198.51.100.1'] }
  const { lookUp, log, warnings, lookups } = resolver(hosts)
  using names = new OutsideNames({ log, lookUp, refreshMs: 10 })
  await names.follow('settings', ['home.example'])
  hosts['home.example'] = ['198.51.100.2']
  await waitFor(() => names.toIpAddresses(['home.example'])[0] === '198.51.100.2', { what: 'the new address', ...at })
  delete hosts['home.example']
  await waitFor(() => warnings.length > 0, { what: 'a warning', ...at })
  const before = lookups()
  await waitFor(() => lookups() > before + 3, { what: 'more looks', ...at })
  assert.deepEqual([names.toIpAddresses(['home.example']), warnings], [['198.51.100.2'], ['home.example']])
})

test('a name that cannot be looked up is told once and takes nothing else away', async () => {
  const { lookUp, log, warnings, lookups } = resolver({ 'home.example': ['198.51.100.1'] })
  using names = new OutsideNames({ log, lookUp, refreshMs: 10 })
  await names.follow('file', ['gone.example', 'home.example', '192.0.2.5'])
  await waitFor(() => lookups() > 8, { what: 'more looks', ...at })
  assert.deepEqual(warnings, ['gone.example'])
  assert.deepEqual(names.toIpAddresses(['gone.example', 'home.example', '192.0.2.5']), [
    'gone.example',
    '198.51.100.1',
    '192.0.2.5',
  ])
})

test('a resolver that never answers holds nothing up for long, and names that left the file are forgotten', async () => {
  const asked: string[] = []
  const lookUp = async (name: string): Promise<readonly string[]> => {
    asked.push(name)
    return await (name === 'slow.example' ? new Promise<never>(() => undefined) : Promise.resolve(['198.51.100.1']))
  }
  using names = new OutsideNames({ log: createLogger('test', 'silent'), lookUp, refreshMs: 10, firstAnswersMs: 50 })
  await names.follow('file', ['slow.example', 'home.example'])
  assert.deepEqual(names.toIpAddresses(['home.example']), ['198.51.100.1'])
  await waitFor(() => asked.length > 6, { what: 'more looks', ...at })
  assert.equal(asked.filter((name) => name === 'slow.example').length, 1, 'one question at a time')
  await names.follow('file', ['home.example'])
  const before = asked.length
  await waitFor(() => asked.length > before + 3, { what: 'more looks', ...at })
  assert.ok(!asked.slice(before).includes('slow.example'))
})
