// SPDX-License-Identifier: Apache-2.0
// A layer's copies of the host's files are no saves. The tests make such copies as overlayfs does, with `cp -a`.
// SEED=N gives other sequences.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { HostCopies, isUnsettled, settleLayers } from '../src/index.ts'
import { NEVER, TestHome } from './test-home.ts'

const RUNS = { seed: Number(process.env['SEED'] ?? 77), numRuns: process.env['NESTRI_TEST_LONG'] ? 20 : 2 }
/** `up FILE` is an open for writing. `forge FILE TEXT` changes it, and keeps its size and time. */
const TOOLS = `export LC_ALL=C; host=$PWD/host; mkdir -p layers/kart/files$host; cd layers/kart/files$host
  up() { [ -e $1 ] || { own=$PWD; (cd $host; cp -a --parents $1 $own); }; }
  forge() { up $1; printf $2 | dd of=$1 conv=notrunc status=none; touch -r $host/$1 $1; }`

/** How far the comparison has come when the session is over. */
type Ending = 'killed' | 'compared' | 'settled'
const ENDINGS: Ending[] = ['killed', 'compared', 'settled']

class Machine extends TestHome {
  /** `big` and `engine` exceed every allowance for small files, and `big` also the limit of a copy. */
  constructor(script = '') {
    super(`umask 022; mkdir -p host/data; cd host; echo v1 >config; echo v1 >data/big; truncate -s 10M data/big
      printf '#!/bin/sh\\necho v1; exit\\n' >engine; truncate -s 9M engine; ${script}
      find . -exec touch -d 2020-01-01 {} +`)
    this.limits = { bytes: 2 ** 26, fileBytes: 9.5 * 2 ** 20, files: 300 }
  }

  inLayer(script: string): string {
    return this.sh(`${TOOLS}; ${script}`)
  }

  /** Returns the id of the copy before the session, and the game's output. */
  async session(script: string, ending: Ending = 'settled'): Promise<{ copy: string; output: string }> {
    const copy = await this.play()
    this.inLayer('')
    const copies = new HostCopies({ store: `${this.root}/layers/kart`, folders: [`${this.root}/host`], covered: [] })
    await copies.prepare(NEVER)
    const output = this.inLayer(script)
    if (ending !== 'killed') await (ending === 'compared' ? copies.record(NEVER) : copies.settle(NEVER))
    return { copy, output }
  }

  /** The first bytes of a file as the game sees it. */
  seen(name: string): string {
    const paths = [`${this.root}/layers/kart/files${this.root}/host/${name}`, `${this.root}/host/${name}`]
    const path = paths.find((one) => fs.existsSync(one))
    return path === undefined ? '' : fs.readFileSync(path).toString('latin1', 0, 2)
  }
}

for (const ending of ENDINGS) {
  for (const copying of ['up data/big', 'up data/big; chmod +x data/*']) {
    test(`a small save goes back and downloads after "${copying}" in sessions that were ${ending}`, async () => {
      using home = new Machine()
      const line = (text: string): string => `${copying}; up config; echo ${text} | tee config >data/slot`
      await home.session(line('s1'), ending)
      const { copy } = await home.session(line('s2'), ending)
      const { copies, current } = await home.run({ kind: 'read' })
      assert.deepEqual([current?.incomplete?.count, copies[0]?.incomplete?.count, copies[0]?.bytes], [0, 0, 6])
      assert.deepEqual((await home.run({ kind: 'restore-game', game: 'kart', copy })).notes, [])
      assert.equal(home.inLayer('grep -r . | sort | xargs'), 'config:s1 data/slot:s1')
      await home.session(line('s3'), ending)
      assert.deepEqual((await home.run({ kind: 'download', titles: [] })).notes, [])
      assert.equal(home.sh("tar -xOf file --wildcards 'layers/*' | xargs"), 's3 s3')
    })
  }
}

test('a large program leaves the home, and is executable again at each start, also after an update', async () => {
  using home = new Machine()
  await home.session('up engine; up data/big; chmod +x engine data/big')
  assert.equal(home.inLayer('ls -A'), '')
  assert.equal((await home.session('./engine; ls')).output, 'v1\nengine')
  home.sh('sed -i s/v1/v2/ host/engine')
  assert.equal((await home.session('./engine', 'compared')).output, 'v2')
  home.sh('sed -i s/v2/v3/ host/engine')
  assert.equal((await home.session('./engine; chmod -x engine')).output, 'v3')
  assert.equal((await home.session('ls -A')).output, '')
})

test('more copies than a save may have files cost it nothing, and leave with their folders', async () => {
  using home = new Machine('mkdir -p a/{1..20}/b flat; touch a/{1..20}/b/{1..10} flat/{1..400}')
  const chmod = 'cp -a $host/{a,flat} .; chmod -R +x .'
  await home.session(`${chmod}; echo s1 >slot`, 'compared')
  const { copy } = await home.session('echo s2 >slot', 'killed')
  assert.deepEqual([(await home.restore(copy)).notes, home.seen('slot')], [[], 's1'])
  await home.session(chmod)
  assert.equal(home.inLayer('ls'), 'a\nslot')
  assert.ok(Number(home.inLayer('find . | wc -l')) < 100)
})

test("another game's going back ignores a layer that has lost its copies meanwhile", async () => {
  using home = new Machine()
  await home.session('up config; echo s1 >slot', 'killed')
  const copy = await home.play('echo bad >home/.other', 'other')
  await settleLayers(home.places, NEVER)
  await home.session('echo s2 >slot')
  await home.run({ kind: 'restore-game', game: 'other', copy })
  assert.deepEqual([home.sh('ls -A home'), home.seen('slot')], ['', 's2'])
})

test('a copy that 0.2.0 found too large goes back after the large file has left', async () => {
  using home = new Machine()
  home.inLayer('up data/big; echo s1 >slot')
  const { copy } = await home.session('echo s2 >slot')
  assert.deepEqual([(await home.restore(copy)).notes, home.inLayer('grep -r .')], [[], 'slot:s1'])
})

test('whatever a game has written stays until it goes back, whole, and nothing else is left', async () => {
  const names = ['config', 'data/big', 'engine', 'data/medium']
  const action = fc.record({
    name: fc.constantFrom(...names),
    kind: fc.constantFrom('open', 'open', 'chmod', 'chmod', 'write', 'forge'),
  })
  const step = fc.record({
    kind: fc.constantFrom('play', 'play', 'play', 'back', 'back', 'settle'),
    choice: fc.nat(59),
    ending: fc.constantFrom(...ENDINGS),
    actions: fc.array(action, { minLength: 1, maxLength: 3 }),
  })
  let restored = 0
  const property = fc.property(fc.noBias(fc.array(step, { minLength: 10, maxLength: 10 })), async (steps) => {
    using home = new Machine('echo v1 >data/medium; truncate -s 5M data/medium')
    const now = (): Record<string, string> => Object.fromEntries(['slot', ...names].map((one) => [one, home.seen(one)]))
    const shipped = now()
    let expected = shipped
    const history: { copy: string; state: typeof expected }[] = []
    for (const [at, { kind, choice, ending, actions }] of steps.entries()) {
      const earlier = history[choice % history.length]
      if (kind === 'settle') await settleLayers(home.places, NEVER)
      else if (kind === 'back' && earlier !== undefined) {
        const { copies } = await home.run({ kind: 'read' })
        if (!copies.some(({ id }) => id === earlier.copy)) continue
        const { notes } = await home.restore(earlier.copy)
        const isSmall = (state: typeof expected): boolean => names.slice(1).every((one) => state[one] === shipped[one])
        assert.ok(notes?.length === 0 || !isSmall(expected) || !isSmall(earlier.state), 'small saves go back')
        if (notes?.length === 0) [expected, restored] = [earlier.state, restored + 1]
      } else {
        const lines = actions.map(({ name, kind: what }) => {
          const forge = `forge ${name} s${at}`
          return { open: `up ${name}`, chmod: `up ${name}; chmod +x ${name}`, write: `${forge}; touch ${name}`, forge }[
            what
          ]
        })
        const { copy } = await home.session(`${lines.join('; ')}; echo s${at} >slot`, ending)
        history.push({ copy, state: expected })
        const written = actions.flatMap((one) => (['write', 'forge'].includes(one.kind) ? one.name : []))
        expected = { ...expected, ...Object.fromEntries(['slot', ...written].map((name) => [name, `s${at}`])) }
      }
      assert.deepEqual(now(), expected, `after step ${at}`)
    }
    await settleLayers(home.places, NEVER)
    assert.ok(!isUnsettled(home.places))
    for (const name of home.inLayer("find . -type f -size +8M -printf '%P\\n'").split('\n').filter(Boolean))
      assert.notEqual(expected[name], shipped[name], `${name} is left`)
  })
  await fc.assert(property, { ...RUNS, endOnFailure: true })
  assert.ok(restored > 0)
})
