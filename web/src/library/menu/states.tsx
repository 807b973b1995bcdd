// SPDX-License-Identifier: Apache-2.0
// The menu's pane Save and load: an emulator's states, and its other controls.

import type { EmulatorCommand, EmulatorStatus } from '@nestri/protocol'
import type { VNode } from 'preact'
import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import type { EmulatorLink } from '../../room/emulator-link.ts'
import { notify, portalNowMs } from '../data/store.ts'
import { Button, Switch } from '../parts/controls.tsx'
import { Confirm, Dialog } from '../parts/dialog.tsx'
import { useAnswer } from '../parts/hooks.ts'
import { earlierStates } from './earlier-states.ts'
import { PNG_PREFIX, statePicture } from './state-picture.ts'

const UNDO_HINT = 'Undo is in the menu, under Save and load.'
/** More than any game has. The count comes from the game. */
const MAX_DISCS = 16
const OTHER_VERSION = 'This state is from an earlier version of the game. It may crash the game, or damage its save.'
const ASK_AFTER_MS = 10 * 60_000

/** With `done`, the menu closes and says that. */
type Run = (command: EmulatorCommand, done?: string) => void

export function States({ link, onClose }: { link: EmulatorLink; onClose: () => void }): VNode {
  const [status, setStatus] = useState<EmulatorStatus | 'none'>()
  const run = async (command: EmulatorCommand, done?: string): Promise<void> => {
    const answer = await link.ask(command)
    if (answer.problem !== undefined) return notify(`That did not work: ${answer.problem}.`)
    setStatus(answer.status ?? 'none')
    if (done === undefined) return
    onClose()
    notify(done)
  }
  const start: Run = (command, done) => {
    // A second press would make the first one impossible to undo.
    if (link.isBusy) return
    link.isBusy = true
    void run(command, done).then(() => (link.isBusy = false))
  }
  useEffect(() => void run({ action: 'status' }), [])
  return (
    <>
      {status === 'none' && <p>The emulator runs no game that has states.</p>}
      {typeof status === 'object' && <Controls link={link} status={status} run={start} />}
      <Button onClick={() => start({ action: 'menu' }, "The same button closes RetroArch's menu.")}>
        RetroArch's menu
      </Button>
    </>
  )
}

function Controls({ link, status, run }: { link: EmulatorLink; status: EmulatorStatus; run: Run }): VNode {
  const { savedAtUnixMs, undoAtUnixMs, romChangedAtUnixMs = -1, isFastForward, discs, disc } = status
  // The focus starts on the first empty slot, or else on the oldest, so that saving takes one more press.
  const times = savedAtUnixMs.map((atUnixMs) => atUnixMs ?? 0)
  const nextSlot = times.indexOf(Math.min(...times))
  useLayoutEffect(() => document.querySelector<HTMLElement>('.state-slots [data-first]')?.focus(), [])
  return (
    <>
      <ul class="state-slots">
        {savedAtUnixMs.map((atUnixMs, slot) => (
          <Slot
            key={slot}
            link={link}
            slot={slot}
            atUnixMs={atUnixMs}
            changedAtUnixMs={romChangedAtUnixMs}
            isFirst={slot === nextSlot}
            run={run}
          />
        ))}
      </ul>
      <p>Loading a state also takes back what the game has saved since.</p>
      <div class="actions even">
        <GoBack
          text="Undo: back to"
          atUnixMs={undoAtUnixMs}
          changedAtUnixMs={romChangedAtUnixMs}
          onGo={() => run({ action: 'undo' }, 'Undone. Undo again to take that back.')}
        />
        {earlierStates(status).map(({ atUnixMs, command }) => (
          <GoBack
            key={JSON.stringify(command)}
            text="Back to"
            atUnixMs={atUnixMs}
            changedAtUnixMs={romChangedAtUnixMs}
            onGo={() => run(command, UNDO_HINT)}
          />
        ))}
        <Confirm
          text="Reset"
          question="Reset the game?"
          onConfirm={() => run({ action: 'reset' }, `The game was reset. ${UNDO_HINT}`)}
        >
          It starts from the beginning, with its battery save. You can undo this.
        </Confirm>
        {Array.from({ length: discs > 1 ? Math.min(discs, MAX_DISCS) : 0 }, (_, index) =>
          index === disc ? null : (
            <Button key={index} onClick={() => run({ action: 'disc', disc: index }, `Disc ${index + 1} is in.`)}>
              Insert disc {index + 1}
            </Button>
          ),
        )}
      </div>
      <Switch label="Fast-forward" value={isFastForward} onChange={(isOn) => run({ action: 'fast-forward', isOn })} />
    </>
  )
}

interface GoBackProps {
  text: string
  atUnixMs: number | null
  /** When the ROM last changed. */
  changedAtUnixMs: number
  onGo: () => void
}

/** Asks first if the state is old, because the player may have played for hours since. */
function GoBack({ text, atUnixMs, changedAtUnixMs, onGo }: GoBackProps): VNode | null {
  if (atUnixMs === null) return null
  const label = `${text} ${timeText(atUnixMs)}`
  const isOutdated = atUnixMs <= changedAtUnixMs
  if (!isOutdated && portalNowMs() - atUnixMs < ASK_AFTER_MS) return <Button onClick={onGo}>{label}</Button>
  return (
    <Confirm text={label} question="Go back that far?" onConfirm={onGo}>
      {isOutdated ? OTHER_VERSION : 'You leave what you have played since.'} You can undo this.
    </Confirm>
  )
}

interface SlotProps {
  link: EmulatorLink
  slot: number
  atUnixMs: number | null
  changedAtUnixMs: number
  isFirst: boolean
  run: Run
}

function Slot({ link, slot, atUnixMs, changedAtUnixMs, isFirst, run }: SlotProps): VNode {
  const name = `Slot ${slot + 1}`
  const { value } = useAnswer(
    async () => (atUnixMs === null ? {} : await link.ask({ action: 'picture', slot })),
    atUnixMs,
  )
  const [isAsking, setAsking] = useState(false)
  const load = (): void => run({ action: 'load', slot }, `${name} is loaded. ${UNDO_HINT}`)
  const save = (): void => {
    setAsking(false)
    const picture = statePicture(document.querySelector('.stream video'))
    run({ action: 'save', slot, ...(picture !== undefined && { picture }) })
  }
  return (
    <li>
      {value?.picture === undefined ? (
        // Without the key, this would take the place of the buttons' element, and they would lose the focus.
        <div key="empty" class="state-picture" />
      ) : (
        <img class="state-picture" src={PNG_PREFIX + value.picture} alt="" />
      )}
      <p>
        <strong>{name}</strong> {atUnixMs === null ? 'Empty' : timeText(atUnixMs)}
      </p>
      <div class="actions even">
        <Button label={`Save ${name}`} first={isFirst} onClick={atUnixMs === null ? save : () => setAsking(true)}>
          Save
        </Button>
        {atUnixMs !== null && <Load name={name} isOutdated={atUnixMs <= changedAtUnixMs} onLoad={load} />}
      </div>
      {isAsking && (
        <Dialog title={`Replace ${name}?`} onClose={() => setAsking(false)}>
          <div class="actions">
            <Button first onClick={() => setAsking(false)}>
              Cancel
            </Button>
            <Button kind="danger" onClick={save}>
              Replace
            </Button>
          </div>
        </Dialog>
      )}
    </li>
  )
}

function Load({ name, isOutdated, onLoad }: { name: string; isOutdated: boolean; onLoad: () => void }): VNode {
  const label = `Load ${name}`
  return isOutdated ? (
    <Confirm text="Load" label={label} question={`${label}?`} onConfirm={onLoad}>
      {OTHER_VERSION} You can undo this.
    </Confirm>
  ) : (
    <Button label={label} onClick={onLoad}>
      Load
    </Button>
  )
}

function timeText(atUnixMs: number): string {
  const date = new Date(atUnixMs)
  const isToday = date.toDateString() === new Date().toDateString()
  return date.toLocaleString(undefined, isToday ? { timeStyle: 'medium' } : { dateStyle: 'medium', timeStyle: 'short' })
}
