// SPDX-License-Identifier: Apache-2.0
// The latest events of the audit log, each as a sentence with its details.

import type { AuditEntry } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { store } from '../data/store.ts'
import { Section } from '../parts/page.tsx'

/** By action. The log's file and docs/protocol-library.md have the names. */
const SENTENCES: Readonly<Record<string, string>> = {
  'accept-invite': 'Signed in by an invite',
  'add-test-link': 'Made a link for testers',
  answer: 'Answered a request to play along',
  ask: 'Asked to play along',
  'assign-home': "Gave somebody's saved games to another person",
  'close-library': 'Closed the library',
  'confirm-code': 'Signed a device in by its code',
  'confirm-file': 'Confirmed a game file',
  'delete-home': "Deleted a person's saved games",
  'edit-game': 'Edited a game',
  'edit-person': 'Edited a person',
  'end-session': "Ended somebody's session",
  'guest-link': 'Made a guest link',
  'guest-pass': 'A guest joined a session',
  'host-link': 'Made a sign-in link for the host',
  invite: 'Invited a new person',
  'invite-again': 'Made a new invite',
  'invite-friend': 'Invited a friend into a game',
  'join-party': 'A guest asked to join a party',
  'join-phone': 'A phone joined as a gamepad',
  open: 'Chose whether friends can watch',
  'open-library': 'Opened the library',
  'party-link': 'Made a party link',
  pass: 'Joined a session',
  'phone-code': 'Showed a code for phones',
  play: 'Pressed Play',
  'remove-device': 'Removed a device',
  'remove-person': 'Removed a person',
  'remove-visitor': 'Removed a visitor',
  rename: 'Changed their name',
  'revoke-party-link': 'Revoked their party link',
  'revoke-test-link': 'Revoked a link for testers',
  'session-end': 'A session ended',
  'session-start': 'A session started',
  'set-cover': 'Changed a cover',
  'set-folders': 'Changed the folders with games',
  'set-graphics': 'Chose the graphics card or codec',
  'set-limits': 'Changed the limits',
  'set-network': "Changed a game's network",
  'set-pin': 'Changed their PIN',
  'set-saves-limits': 'Changed the limits for saved games',
  'set-video': 'Changed the video quality',
  share: 'Shared or hid games',
  'sign-out': 'Signed out',
}

export function Log({ entries }: { entries: AuditEntry[] }): VNode {
  const names = new Map(store.people?.map(({ handle, name }) => [handle, name]))
  return (
    <Section title="Latest events">
      <div class="table" role="region" aria-label="Audit log" tabIndex={0}>
        <table>
          <thead>
            <tr>
              {['Time', 'Who', 'What', 'Address', 'Result'].map((text) => (
                <th key={text} scope="col">
                  {text}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {entries.map(({ atUnixMs, actor, action, target, address, result }, i) => (
              <tr key={i}>
                <td>{new Date(atUnixMs).toLocaleString([], { dateStyle: 'short', timeStyle: 'medium' })}</td>
                <td>
                  <bdi>{names.get(actor)}</bdi> <small>{actor}</small>
                </td>
                <td>
                  {SENTENCES[action] ?? action} <small>{target}</small>
                </td>
                <td>{address}</td>
                <td>{result}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </Section>
  )
}
