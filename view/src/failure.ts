// SPDX-License-Identifier: Apache-2.0
// The errors that end `nestri view`, each with a hint.

import { ExpectedError } from '@nestri/runtime'

const HINTS: Readonly<Record<string, string>> = {
  ERR_BACKEND: 'docs/view.md lists what to install. The link also opens in a browser.',
  ERR_WINDOW: 'Run it on a desktop, where DISPLAY or WAYLAND_DISPLAY is set, or on a console with a screen.',
  ERR_DECODER: 'nestri view --doctor shows which decoders work here; --decoder auto takes the best of them.',
  ERR_NO_MEDIA: "A firewall may block the relay's media ports. Try another network, or tell the room's host.",
  ERR_UNREACHABLE: 'Check the network, and that the room is still running.',
  ERR_UNTRUSTED: "Ask the room's host for the fingerprint, and give it with --trust.",
}

export function failure({ code, message }: { code: string; message: string }): ExpectedError {
  return new ExpectedError({
    code,
    message,
    hint: HINTS[code] ?? '--verbose prints details. The link also opens in a browser.',
  })
}
