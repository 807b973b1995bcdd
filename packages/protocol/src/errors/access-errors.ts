// SPDX-License-Identifier: Apache-2.0
// The part of the error catalogue (errors.ts) that is about tokens and permissions.

export const accessErrors = {
  ERR_TOKEN_MISSING: {
    message: 'this relay admits only links with a token, and none was sent',
    hint: 'Open the whole link that the room printed, including the part after #.',
    status: 401,
    retry: false,
  },
  ERR_TOKEN_MALFORMED: {
    message: 'the token cannot be read',
    hint: 'Copy the link again; it was probably cut.',
    status: 401,
    retry: false,
  },
  ERR_TOKEN_KEY: {
    message: 'the token was not signed by a key of this relay',
    hint: 'Ask for a new link from the machine or cluster that runs this relay.',
    status: 401,
    retry: false,
  },
  ERR_TOKEN_UNKNOWN: {
    message: 'this link is wrong, or was revoked',
    hint: 'Copy the whole link again, or ask the host of the room for a new one.',
    status: 401,
    retry: false,
  },
  ERR_TOKEN_HOME: {
    message: 'the relay key of site {home} is only for rooms whose names start with "{home}."',
    hint: 'Use the relay key that the relay printed for your site.',
    status: 403,
    retry: false,
  },
  ERR_TOKEN_EXPIRED: {
    message: 'the link has expired',
    hint: 'Ask the host of the room for a new link.',
    status: 401,
    retry: false,
  },
  ERR_TOKEN_USE: {
    message: 'the token is a {use} token and cannot be used here',
    hint: "Open the room's link in a browser, and give the runner its runner token.",
    status: 403,
    retry: false,
  },
  ERR_TOKEN_ROOM: {
    message: 'the token is for room {granted}, not for room {asked}',
    hint: 'Open the link of the room that you want to join.',
    status: 403,
    retry: false,
  },
  ERR_TOKEN_GENERATION: {
    message: 'the host of the room has revoked all links of generation {generation}',
    hint: 'Ask the host of the room for a new link.',
    status: 403,
    retry: false,
  },
  ERR_TOKEN_REMOVED: {
    message: 'this link was removed from the room',
    hint: 'Ask the host of the room for a new link.',
    status: 403,
    retry: false,
  },
  ERR_TOKEN_STALE: {
    message: 'the runner token has expired, and the operator has not replaced it yet',
    hint: 'Check that the operator runs. The runner keeps retrying, and the game goes on.',
    status: 401,
    retry: true,
  },
  ERR_REMOVE: {
    message: 'this viewer cannot be removed: {detail}',
    hint: 'Give each friend a link of their own. To revoke all links, raise session.accessGeneration. A plain npm start also revokes them when it ends.',
    status: 409,
    retry: false,
  },
  ERR_ACCESS_FILE: {
    message: 'the revoked links in {file} cannot be read: {detail}',
    hint: 'Restore the file. If you delete it, revoked links work until an operator, a runner or another relay reports them.',
    retry: false,
  },
  ERR_ROLE: {
    message: 'a {role} may not do that',
    hint: 'Join with the link for players.',
    status: 403,
    retry: false,
  },
} as const
