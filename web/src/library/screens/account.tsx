// SPDX-License-Identifier: Apache-2.0
// A person's name and devices.

import { MAX_NAME_CHARS } from '@nestri/protocol'
import type { DeviceView, LibraryState } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { act } from '../data/portal.ts'
import { go, notify, store } from '../data/store.ts'
import { Button, Field, Form, Link } from '../parts/controls.tsx'
import { Confirm } from '../parts/dialog.tsx'
import { Page, Row, Section } from '../parts/page.tsx'
import { enter } from './sign-in.tsx'

export function Account({ state: { me, devices } }: { state: LibraryState }): VNode {
  const [name, setName] = useState(me.name)
  const [code, setCode] = useState('')
  return (
    <Page title="Account">
      <div class="heading">
        <h1>
          <bdi>{me.name}</bdi>
        </h1>
        <div class="actions">
          <Link first class="button" href="?who">
            Switch person
          </Link>
          <Confirm text="Sign out" question="Sign out on this device?" onConfirm={() => act('sign-out', {}, enter)}>
            To come back, you need another signed-in device or a new invite. Your saved games stay.
          </Confirm>
        </div>
      </div>
      {me.playsOnly ? (
        <p>This device signed in by code, so it can only play.</p>
      ) : (
        <>
          <div class="columns">
            <Section title="Add a TV or another device">
              <Form onSubmit={() => go(`?account#code=${code.replaceAll(/[^\w-]/g, '') || '-'}`)}>
                <Field
                  required
                  label="The code that it shows"
                  placeholder="BCDF-GHJK"
                  maxLength={20}
                  value={code}
                  onChange={setCode}
                />
                <Button kind="primary">Add device</Button>
              </Form>
            </Section>
            <Section title="Your name">
              <Form onSubmit={() => act('rename', { name }, () => notify('Saved.'))}>
                <Field required label="What friends see" maxLength={MAX_NAME_CHARS} value={name} onChange={setName} />
                <Button>Save name</Button>
              </Form>
            </Section>
          </div>
          <Section title="Devices">
            <Devices devices={devices} />
          </Section>
        </>
      )}
    </Page>
  )
}

export function Devices({ devices }: { devices: DeviceView[] }): VNode {
  const own = store.state?.me.device
  return (
    <ul class="rows">
      {devices.map(({ id, name, usedUnixMs, playsOnly }) => (
        <Row
          key={id}
          title={name}
          text={[
            id === own ? 'This device' : `Used on ${new Date(usedUnixMs).toLocaleDateString()}`,
            playsOnly && 'plays only',
          ]}
        >
          {id !== own && (
            <Confirm
              text="Remove"
              label={`Remove ${name}`}
              question={`Remove ${name}?`}
              onConfirm={() => act('remove-device', { id })}
            >
              It is signed out at once, also in a running game.
            </Confirm>
          )}
        </Row>
      ))}
    </ul>
  )
}
