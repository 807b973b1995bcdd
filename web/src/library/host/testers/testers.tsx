// SPDX-License-Identifier: Apache-2.0
// The host's tab Testers.

import type { HostView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { Links } from './links.tsx'
import { Results } from './results.tsx'
import { Tokens } from './tokens.tsx'

export function Testers({ host: { testLinks = [], testTokens = [], resultsVersion } }: { host: HostView }): VNode {
  return (
    <>
      <Links links={testLinks} />
      <Results version={resultsVersion} />
      <Tokens tokens={testTokens} />
    </>
  )
}
