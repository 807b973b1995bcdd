// SPDX-License-Identifier: Apache-2.0
// The part of the error catalogue (errors.ts) that is about hosting for friends on the Internet.

export const hostErrors = {
  ERR_CARRIER_NAT: {
    message: 'your provider or a second router is in the way, so friends cannot reach this machine',
    hint: 'Run nestri relay --public on a rented server, and start with --relay (docs/friends.md).',
    retry: false,
  },
  ERR_NO_ROUTER: {
    message: 'no router opens a port for this machine: {detail}',
    hint: 'Switch UPnP on in the router (a FRITZ!Box must permit port sharing for this device), or forward {ports} there and add --address with your public address or name.',
    retry: true,
  },
  ERR_NO_SANDBOX: {
    message: 'the game cannot be put into a sandbox: {detail}',
    hint: '{remedy}. With --without-sandbox, players can do whatever your user can.',
    retry: false,
  },
  ERR_SHARED_FOLDER: {
    message: '{folder} cannot be shared with the sandbox, because {reason}',
    hint: 'Name a folder that holds only the game, in spec.runner.workingDirectory or spec.storage.folders.',
    retry: false,
  },
  ERR_SANDBOX_LIMIT: {
    message: 'the game was ended because {reason}',
    hint: '{remedy}.',
    retry: false,
  },
  ERR_UNCONFIRMED_FILE: {
    message: '{file} has changed in {folder}, which a game can write',
    hint: 'Read the file. If the change is yours, start once with --confirm, or keep the file outside that folder.',
    retry: false,
  },
  ERR_RELAY_UNREACHABLE: {
    message: 'the relay {origin} cannot be used: {detail}',
    hint: "Check that nestri relay --public runs there, that its firewall is open, and that this machine's clock is right.",
    retry: true,
  },
  ERR_HOME_KEY: {
    message: 'the relay {origin} does not accept the relay key of site {home}',
    hint: 'On the relay, nestri relay --add-home {home} prints a new relay key.',
    retry: false,
  },
  ERR_ACME: {
    message: 'there is no certificate for {address}: {detail}',
    hint: 'Open port 443 or 80 to the Internet, or bring a certificate in NESTRI_TLS_CERT and NESTRI_TLS_KEY.',
    retry: true,
  },
  ERR_LINK_FILE: {
    message: 'the links in {file} cannot be read: {detail}',
    hint: 'Restore the file. If you delete it, the room gets new links.',
    retry: false,
  },
} as const
