// SPDX-License-Identifier: Apache-2.0
// The emulator's controls for a session's owner. The game is paused while the dialog is open.

import '../../styles/library-emulator.css'
import { EMULATOR_PAUSE_MS } from '@nestri/protocol'
import type { EmulatorCommand, EmulatorStatus } from '@nestri/protocol'
import type { VNode } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { notify, portalNowMs } from '../data/store.ts'
import { Button, Switch } from '../parts/controls.tsx'
import { Confirm, Dialog } from '../parts/dialog.tsx'
import { useAnswer } from '../parts/hooks.ts'
import type { EmulatorLink } from './emulator-link.ts'
import { PNG_PREFIX, statePicture } from './state-picture.ts'

const UNDO_HINT = 'Undo is under Session, Emulator.'
/** More than any game has. The count comes from the game. */
const MAX_DISCS = 16
const ASK_AFTER_MS = 10 * 60_000

/** With `done`, the dialog closes and says that. */
type Run = (command: EmulatorCommand, done?: string) => void

export function EmulatorDialog({ link, onClose }: { link: EmulatorLink; onClose: () => void }): VNode {
  const [status, setStatus] = useState<EmulatorStatus | 'none'>()
  // A second press would make the first one impossible to undo.
  const isBusy = useRef(false)
  const run = async (command: EmulatorCommand, done?: string): Promise<void> => {
    const answer = await link.ask(command)
    if (answer.problem !== undefined) return notify(`That did not work: ${answer.problem}.`)
    setStatus(answer.status ?? 'none')
    if (done === undefined) return
    onClose()
    notify(done)
  }
  const start: Run = (command, done) => {
    if (isBusy.current) return
    isBusy.current = true
    void run(command, done).then(() => (isBusy.current = false))
  }
  usePause(link, isBusy)
  useEffect(() => void run({ action: 'status' }), [])
  return (
    <Dialog isWide title="Emulator" onClose={onClose}>
      <Button first kind="primary" onClick={onClose}>
        Back to the game
      </Button>
      {status === 'none' && <p>The emulator runs no game that has states.</p>}
      {typeof status === 'object' && <Controls link={link} status={status} run={start} />}
      <Button onClick={() => start({ action: 'menu' }, "The same button closes RetroArch's menu.")}>
        RetroArch's menu
      </Button>
    </Dialog>
  )
}

function usePause(link: EmulatorLink, isBusy: { current: boolean }): void {
  useEffect(() => {
    const setPaused = (isOn: boolean): void => void link.ask({ action: 'pause', isOn })
    setPaused(true)
    // A change of disc lets the game run, and closes the dialog.
    const timer = setInterval(() => isBusy.current || setPaused(true), EMULATOR_PAUSE_MS / 3)
    return () => {
      clearInterval(timer)
      setPaused(false)
    }
  }, [])
}

function Controls({ link, status, run }: { link: EmulatorLink; status: EmulatorStatus; run: Run }): VNode {
  const { savedAtUnixMs, undoAtUnixMs, seriesAtUnixMs, isFastForward, discs, disc } = status
  return (
    <>
      <ul class="state-slots">
        {savedAtUnixMs.map((atUnixMs, slot) => (
          <Slot key={slot} link={link} slot={slot} atUnixMs={atUnixMs} run={run} />
        ))}
      </ul>
      <p>Loading a state also takes back what the game has saved since.</p>
      <div class="actions even">
        <GoBack
          text="Undo: back to"
          atUnixMs={undoAtUnixMs}
          onGo={() => run({ action: 'undo' }, 'Undone. Undo again to take that back.')}
        />
        <GoBack text="Back to" atUnixMs={seriesAtUnixMs} onGo={() => run({ action: 'undo-series' }, UNDO_HINT)} />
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

/** Asks first if the state is old: the player may have played for hours since, and the next load would drop that. */
function GoBack({ text, atUnixMs, onGo }: { text: string; atUnixMs: number | null; onGo: () => void }): VNode | null {
  if (atUnixMs === null) return null
  const time = timeText(atUnixMs)
  if (portalNowMs() - atUnixMs < ASK_AFTER_MS) return <Button onClick={onGo}>{`${text} ${time}`}</Button>
  return (
    <Confirm text={`${text} ${time}`} question="Go back that far?" onConfirm={onGo}>
      You lose what you have played since. Undo brings it back, but only until you load a state or reset.
    </Confirm>
  )
}

interface SlotProps {
  link: EmulatorLink
  slot: number
  atUnixMs: number | null
  run: Run
}

function Slot({ link, slot, atUnixMs, run }: SlotProps): VNode {
  const name = `State ${slot + 1}`
  const { value } = useAnswer(
    async () => (atUnixMs === null ? {} : await link.ask({ action: 'picture', slot })),
    atUnixMs,
  )
  const [isAsking, setAsking] = useState(false)
  const save = (): void => {
    setAsking(false)
    const picture = statePicture(document.querySelector('.stream video'))
    run({ action: 'save', slot, ...(picture !== undefined && { picture }) })
  }
  return (
    <li>
      {value?.picture === undefined ? (
        <div class="state-picture" />
      ) : (
        <img class="state-picture" src={PNG_PREFIX + value.picture} alt="" />
      )}
      <p>
        <strong>{name}</strong> {atUnixMs === null ? 'Empty' : timeText(atUnixMs)}
      </p>
      <div class="actions even">
        <Button label={`Save ${name}`} onClick={atUnixMs === null ? save : () => setAsking(true)}>
          Save
        </Button>
        {atUnixMs !== null && (
          <Button
            label={`Load ${name}`}
            onClick={() => run({ action: 'load', slot }, `${name} is loaded. ${UNDO_HINT}`)}
          >
            Load
          </Button>
        )}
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

function timeText(atUnixMs: number): string {
  const date = new Date(atUnixMs)
  const isToday = date.toDateString() === new Date().toDateString()
  return date.toLocaleString(undefined, isToday ? { timeStyle: 'medium' } : { dateStyle: 'medium', timeStyle: 'short' })
}
