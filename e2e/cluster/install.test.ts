// SPDX-License-Identifier: Apache-2.0
// The way from a cluster to a game in docs/install.md, typed as it stands there, ends with a link that plays. The chart is
// installed from images without a registry, and `helm test` is run by upgrade.test.ts.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { dirname } from 'node:path'
import { after, before, describe } from 'node:test'
import { promisify } from 'node:util'
import '@nestri/testing/end-process'
import { blocksOf, commandsOf } from '../chart/document.ts'
import { receive, untilGone } from '../support/cluster/rooms.ts'
import { install, openSuite, OPERATOR_NAMESPACE, step } from '../support/cluster/suite.ts'
import type { Suite } from '../support/cluster/suite.ts'
import { ROOT } from '../support/config.ts'

const run = promisify(execFile)
const HEADING = 'Any cluster'
/** The longest that a command of the page waits for. */
const COMMAND_WITHIN_MS = 310_000

describe('who follows docs/install.md', () => {
  let suite: Suite
  let commands: string[]

  before(async () => {
    suite = await openSuite()
    await install(suite)
    const blocks = await blocksOf('docs/install.md')
    const texts = blocks.filter(({ heading, language }) => heading === HEADING && language === 'sh')
    commands = texts.flatMap(({ text }) => commandsOf(text)).filter((command) => command.startsWith('kubectl '))
  })
  after(async () => {
    await suite?.kubectl.run(['delete', 'nr/doom', 'nrl/nestri', '-n', OPERATOR_NAMESPACE, '--ignore-not-found'])
    // The journeys after this one find the namespace as it was.
    await untilGone(suite, OPERATOR_NAMESPACE, ['pod/doom-runner', 'pod/nestri-0'])
  })

  const shell = async (command: string): Promise<string> => {
    const env = {
      PATH: `${dirname(suite.programs.kubectl)}:/usr/bin:/bin`,
      KUBECONFIG: suite.kubeconfig,
      HOME: process.env['HOME'] ?? '/',
    }
    return (await run('/bin/sh', ['-ec', command], { cwd: ROOT, env, timeout: COMMAND_WITHIN_MS })).stdout
  }

  step('gets a link from the last command, and it plays', async () => {
    assert.ok(commands.length > 4, `${commands.length} commands under ${HEADING}`)
    let said = ''
    for (const command of commands) said = await shell(command)
    using viewer = receive(said)
    await viewer.playing(30_000)
  })
})
