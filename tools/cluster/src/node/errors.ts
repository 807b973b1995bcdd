// SPDX-License-Identifier: Apache-2.0
// Failures of a cluster that its user is told in words.

/** A cluster that cannot be had, with what to do about it. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError'
  readonly code = 'ERR_CLUSTER'
  readonly hint: string

  constructor(message: string, hint: string) {
    super(message)
    this.hint = hint
  }
}
