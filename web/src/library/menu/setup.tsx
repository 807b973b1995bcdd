// SPDX-License-Identifier: Apache-2.0
// Setting up a gamepad or the keys, by pressing each control once.

import type { VNode } from 'preact'
import { useEffect, useReducer, useState } from 'preact/hooks'
import type { Control } from '../../room/input/gamepad-layout.ts'
import { SETUP_STEPS, SetupRun } from '../../room/input/gamepad-setup.ts'
import { rawGamepads } from '../../room/input/gamepads.ts'
import { MENU_KEY } from '../../room/input/input-capture.ts'
import type { KeyBindings } from '../../room/input/keyboard-gamepad.ts'
import { ownKeys, setupOf, storeKeys, storeSetup } from '../../room/input/setups.ts'
import { notify } from '../data/store.ts'
import { holdGamepads } from '../input/navigation.ts'
import { Button } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'

const POLL_MS = 16
/** The keys of the sticks are fixed. */
const KEY_STEPS = SETUP_STEPS.slice(
  0,
  SETUP_STEPS.findIndex(([step]) => step === 'leftX'),
)
/** The dialog and the page need these. */
const RESERVED_KEYS = ['', 'Escape', 'Tab', MENU_KEY]

export function GamepadSetupButton(): VNode {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <Button onClick={() => setOpen(true)}>Set up a gamepad</Button>
      {isOpen && <GamepadSetup onClose={() => setOpen(false)} />}
    </>
  )
}

export function KeySetupButton({ onSaved }: { onSaved: () => void }): VNode {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <Button onClick={() => setOpen(true)}>Set up the keys</Button>
      {isOpen && <KeySetup onSaved={onSaved} onClose={() => setOpen(false)} />}
    </>
  )
}

/** Every gamepad is followed from the start, and the first on which something is pressed is the one. */
function useSetupRun(): { id: string; run: SetupRun } | undefined {
  const [runs] = useState(() => new Map<number, { id: string; run: SetupRun }>())
  const [, render] = useReducer((count: number) => count + 1, 0)
  const begun = (): { id: string; run: SetupRun } | undefined => [...runs.values()].find(({ run }) => run.at > 0)
  useEffect(() => {
    const timer = setInterval(() => {
      for (const gamepad of rawGamepads()) {
        const one = runs.get(gamepad.index) ?? { id: gamepad.id, run: new SetupRun(gamepad) }
        const before = one.run.at
        runs.set(gamepad.index, one)
        if (one.id === gamepad.id && one === (begun() ?? one)) one.run.take(gamepad)
        if (one.run.at !== before) render(undefined)
      }
    }, POLL_MS)
    return () => clearInterval(timer)
  }, [])
  return begun()
}

function GamepadSetup({ onClose }: { onClose: () => void }): VNode {
  const { id, run } = useSetupRun() ?? {}
  const [, render] = useReducer((count: number) => count + 1, 0)
  useEffect(holdGamepads, [])
  const known = rawGamepads().filter((gamepad) => setupOf(gamepad.id) !== undefined)
  return (
    <Prompt
      title="Set up a gamepad"
      steps={SETUP_STEPS}
      at={run?.at ?? 0}
      hint="If your gamepad lacks it, press a button that you have used already."
      onSkip={run && (() => render(run.at++))}
      onSave={run && id !== undefined ? () => storeSetup(id, run.setup) : undefined}
      onReset={known.length > 0 ? () => known.map((gamepad) => storeSetup(gamepad.id, undefined)) : undefined}
      onClose={onClose}
    />
  )
}

function KeySetup({ onSaved, onClose }: { onSaved: () => void; onClose: () => void }): VNode {
  const [{ at, keys }, setState] = useState<{ at: number; keys: KeyBindings }>({ at: 0, keys: {} })
  const take = (code: string | undefined): void =>
    setState((before) => {
      const control = KEY_STEPS[before.at]?.[0] as Control | undefined
      const isNew = code !== undefined && control !== undefined && !Object.values(before.keys).includes(code)
      return { at: before.at + 1, keys: { ...before.keys, ...(isNew && { [control]: code }) } }
    })
  const onKey = (event: KeyboardEvent): void => {
    if (RESERVED_KEYS.includes(event.code)) return
    event.preventDefault()
    event.stopPropagation()
    if (!event.repeat) take(event.code)
  }
  const save = (): void => {
    storeKeys(keys)
    onSaved()
  }
  return (
    <Prompt
      title="Set up the keys"
      steps={KEY_STEPS}
      at={at}
      hint="Press its key. To leave it out, press a key that you have used already."
      onKey={onKey}
      onSkip={() => take(undefined)}
      onSave={Object.keys(keys).length > 0 ? save : undefined}
      onReset={ownKeys() && (() => storeKeys(undefined))}
      onClose={onClose}
    />
  )
}

interface PromptProps {
  title: string
  steps: typeof SETUP_STEPS
  at: number
  hint: string
  onKey?: (event: KeyboardEvent) => void
  onSkip: (() => void) | undefined
  onSave: (() => void) | undefined
  onReset: (() => unknown) | undefined
  onClose: () => void
}

/** Saves by itself after the last step. */
function Prompt({ title, steps, at, hint, onKey, onSkip, onSave, onReset, onClose }: PromptProps): VNode {
  const finish = (act: (() => unknown) | undefined, text: string): void => {
    act?.()
    onClose()
    if (act !== undefined) notify(text)
  }
  const save = (): void => finish(onSave, 'This device remembers it.')
  const isComplete = at >= steps.length
  useEffect(() => (isComplete ? save() : undefined), [isComplete])
  return (
    <Dialog title={title} onClose={onClose}>
      <div class="prompt" role="status" tabIndex={-1} data-first onKeyDown={onKey}>
        <small>
          {Math.min(at + 1, steps.length)} of {steps.length}
        </small>
        <strong>{steps[at]?.[1]}</strong>
        <p>{hint}</p>
      </div>
      {/* The prompt keeps the focus, and with it the keys. */}
      <div class="actions even" onMouseDown={(event) => event.preventDefault()}>
        {onSkip && <Button onClick={onSkip}>Skip</Button>}
        {onSave && <Button onClick={save}>Finish</Button>}
        {onReset && <Button onClick={() => finish(onReset, 'The usual layout is back.')}>Reset</Button>}
        <Button onClick={onClose}>Cancel</Button>
      </div>
    </Dialog>
  )
}
