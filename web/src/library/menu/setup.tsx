// SPDX-License-Identifier: Apache-2.0
// Setting up a gamepad or the keys, by pressing each control once.

import type { VNode } from 'preact'
import { useEffect, useReducer, useState } from 'preact/hooks'
import type { Control } from '../../room/input/gamepad-layout.ts'
import { type Gesture, SETUP_STEPS, SetupRun, usualSetup } from '../../room/input/gamepad-setup.ts'
import { rawGamepads } from '../../room/input/gamepads.ts'
import { MENU_KEY } from '../../room/input/input-capture.ts'
import { GAMEPAD_KEYS, type KeyBindings, withKeys } from '../../room/input/keyboard-gamepad.ts'
import { ownKeys, setupOf, storeKeys, storeSetup } from '../../room/input/setups.ts'
import { notify } from '../data/store.ts'
import { holdGamepads, operateByOneButton, showFocusRing } from '../input/navigation.ts'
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
const HINTS = {
  gamepad:
    'If your gamepad lacks it, press a button that you have used already. To skip, finish or reset, hold any button.',
  gamepadChoice: 'Press any button to move on, and hold it to choose. What you have not set stays as it is.',
  keys: "Press its key. To skip, finish or reset, press Esc or your remote's Back.",
  keysChoice: 'Keys that you have not set stay as they are.',
}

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

interface Run {
  gamepad: Gamepad
  run: SetupRun
}

/** Every gamepad is followed from the start, and the first on which something is pressed is the one. */
function useSetupRun(isChoosing: boolean, onGesture: (gesture: Gesture) => void): Run | undefined {
  const [runs] = useState(() => new Map<number, Run>())
  const [, render] = useReducer((count: number) => count + 1, 0)
  const begun = (): Run | undefined => [...runs.values()].find(({ run }) => run.hasBegun)
  useEffect(() => {
    const timer = setInterval(() => {
      for (const gamepad of rawGamepads()) {
        const one = runs.get(gamepad.index) ?? { gamepad, run: new SetupRun(gamepad) }
        runs.set(gamepad.index, one)
        if (one.gamepad.id !== gamepad.id || one !== (begun() ?? one)) continue
        const before = one.run.at
        const gesture = one.run.take(gamepad, performance.now(), !isChoosing)
        if (gesture !== undefined) onGesture(gesture)
        if (one.run.at !== before) render(undefined)
      }
    }, POLL_MS)
    return () => clearInterval(timer)
  }, [isChoosing])
  return begun()
}

/** The gamepad's directions may not work yet, so any one button operates the dialog. */
function GamepadSetup({ onClose }: { onClose: () => void }): VNode {
  const [isChoosing, setChoosing] = useState(false)
  const onGesture = (gesture: Gesture): void => {
    showFocusRing()
    if (isChoosing) operateByOneButton(gesture)
    else if (gesture === 'hold') setChoosing(true)
  }
  const { gamepad, run } = useSetupRun(isChoosing, onGesture) ?? {}
  const [, render] = useReducer((count: number) => count + 1, 0)
  useEffect(holdGamepads, [])
  const known = rawGamepads().filter(({ id }) => setupOf(id) !== undefined)
  const save = gamepad && run && (() => storeSetup(gamepad.id, run.over(setupOf(gamepad.id) ?? usualSetup(gamepad))))
  return (
    <Prompt
      title="Set up a gamepad"
      steps={SETUP_STEPS}
      at={run?.at ?? 0}
      hint={isChoosing ? HINTS.gamepadChoice : HINTS.gamepad}
      isChoosing={isChoosing}
      onChoosing={setChoosing}
      onSkip={run && (() => render(run.at++))}
      onSave={run !== undefined && run.at > 0 ? save : undefined}
      onReset={known.length > 0 ? () => known.map(({ id }) => storeSetup(id, undefined)) : undefined}
      onClose={onClose}
    />
  )
}

function KeySetup({ onSaved, onClose }: { onSaved: () => void; onClose: () => void }): VNode {
  const [isChoosing, setChoosing] = useState(false)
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
    storeKeys(withKeys(ownKeys() ?? GAMEPAD_KEYS, keys))
    onSaved()
  }
  return (
    <Prompt
      title="Set up the keys"
      steps={KEY_STEPS}
      at={at}
      hint={isChoosing ? HINTS.keysChoice : HINTS.keys}
      isChoosing={isChoosing}
      onChoosing={setChoosing}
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
  /** Whether presses operate the dialog's buttons, and set nothing. */
  isChoosing: boolean
  onChoosing: (isChoosing: boolean) => void
  onKey?: (event: KeyboardEvent) => void
  onSkip: (() => void) | undefined
  onSave: (() => void) | undefined
  onReset: (() => unknown) | undefined
  onClose: () => void
}

/** Saves by itself after the last step. */
function Prompt(props: PromptProps): VNode {
  const { title, steps, at, hint, isChoosing, onChoosing, onKey, onSkip, onSave, onReset, onClose } = props
  const finish = (act: (() => unknown) | undefined, text: string): void => {
    act?.()
    onClose()
    if (act !== undefined) notify(text)
  }
  const save = (): void => finish(onSave, 'This device remembers it.')
  const skip = (): void => {
    onSkip?.()
    onChoosing(false)
  }
  const isComplete = at >= steps.length
  useEffect(() => (isComplete ? save() : undefined), [isComplete])
  // The prompt takes a remote's arrows and OK, so its Back leads to the buttons. It closes the dialog, so a new one opens.
  const onBack = onKey !== undefined && !isChoosing ? () => onChoosing(true) : onClose
  return (
    <Dialog key={isChoosing} title={title} onClose={onBack}>
      <div class="prompt" role="status" tabIndex={-1} data-first={!isChoosing || undefined} onKeyDown={onKey}>
        <small>
          {Math.min(at + 1, steps.length)} of {steps.length}
        </small>
        <strong>{steps[at]?.[1]}</strong>
        <p>{hint}</p>
      </div>
      {/* The prompt keeps the focus, and with it the keys. */}
      <div class="actions even" onMouseDown={(event) => event.preventDefault()}>
        {isChoosing && (
          <Button first onClick={() => onChoosing(false)}>
            Continue
          </Button>
        )}
        {onSkip && <Button onClick={skip}>Skip</Button>}
        {onSave && <Button onClick={save}>Finish</Button>}
        {onReset && <Button onClick={() => finish(onReset, 'The usual layout is back.')}>Reset</Button>}
        <Button onClick={onClose}>Cancel</Button>
      </div>
    </Dialog>
  )
}
