// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { findProgram, programProblem } from './find-program.ts'

const folder = mkdtempSync(join(tmpdir(), 'nestri-programs-'))
after(() => rmSync(folder, { recursive: true }))

function file(name: string, text: string, mode = 0o755): string {
  const path = join(folder, name)
  writeFileSync(path, text, { mode })
  return path
}

test('programs are found as a shell finds them', () => {
  assert.equal(findProgram('sh', '/nowhere:/bin'), '/bin/sh')
  assert.equal(findProgram('/bin/sh', ''), '/bin/sh')
  assert.equal(findProgram('no-such-program', '/bin'), undefined)
  assert.equal(findProgram('/etc', '/bin'), undefined)
  assert.equal(findProgram('folder', folder), undefined)
})

mkdirSync(join(folder, 'folder'))
for (const [what, command, problem] of [
  ['a program that is there', 'sh', undefined],
  ['a script', file('good.sh', '#!/bin/sh\n'), undefined],
  ['a program that is not there', 'no-such-program', /^is missing$/],
  ['a file that is not there', '/no/such/file', /^is missing: there is no such file$/],
  ['a path that only a shell understands', '~/Games/start.sh', /begins with ~/],
  ['a folder', join(folder, 'folder'), /is a folder/],
  ['a file that may not be executed', file('plain.sh', '#!/bin/sh\n', 0o644), /chmod \+x/],
  ['a script with line ends of Windows', file('crlf.sh', '#!/bin/sh\r\nexec true\r\n'), /line ends of Windows/],
  ['a script whose interpreter is missing', file('lost.sh', '#!/no/such/shell\n'), /needs \/no\/such\/shell/],
  ['a command line in one word', 'xmessage hello', /words of their own/],
] as const) {
  test(`${what} is told apart from the others`, () => {
    const found = programProblem(command, '/usr/bin:/bin', 'is missing')
    if (problem === undefined) assert.equal(found, undefined)
    else assert.match(found ?? '', problem)
  })
}
