// SPDX-License-Identifier: Apache-2.0
// The protocol between a program and its native child process (encoder or window): one JSON object per line on the
// child's stdin and stdout. Each command has an `id` and gets exactly one reply with that id; all other output is an
// event. Invalid lines get an error reply. stderr is free text.

import { MAX_MESSAGE_BYTES } from '@nestri/protocol'

/** Longest line in either direction, in bytes: an offer with room to spare. Checked before JSON.parse. */
export const MAX_LINE_BYTES: number = MAX_MESSAGE_BYTES

/** Why a command was refused or failed: a code of packages/protocol/src/errors/errors.ts or of `BrokenCommand`. */
export interface Failure {
  code: string
  message: string
}

export type Reply =
  | { type: 'reply'; id: number; ok: true; result?: unknown }
  /** `id` is null where the line was so broken that it could not be read. */
  | { type: 'reply'; id: number | null; ok: false; error: Failure }

/** A line that is no command, and what to answer. */
export interface BrokenCommand {
  id: number | null
  code: 'invalid-json' | 'invalid-command' | 'unknown-command' | 'missing-field' | 'line-too-long'
  message: string
}

/** A command that cannot be carried out, for a reason that is no fault of the program. */
export class CommandError extends Error {
  override readonly name = 'CommandError'
  readonly code: string

  /** @param code stable code of the reply, e.g. `not-started` */
  constructor(code: string, message: string) {
    super(message)
    this.code = code
  }
}

/** A command as its sender writes it: NativeProcess adds the id. */
export type WithoutId<Command> = Command extends unknown ? Omit<Command, 'id'> : never
