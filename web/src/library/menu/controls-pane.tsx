// SPDX-License-Identifier: Apache-2.0
// The menu's pane Controls: how this device plays, and which key or button does what.

import type { VNode } from 'preact'
import type { RoomPage } from '../../room/room-page.ts'
import { controlSections } from '../../room/ui/controls.ts'
import { Button, type Parent, Steps, Switch } from '../parts/controls.tsx'
import { GamepadSetupButton, KeySetupButton } from './setup.tsx'

export interface PaneProps extends Parent {
  page: RoomPage
  /** Closes the menu. */
  onDone: () => void
}

/** Twice as fast is as many steps away as half as fast. */
const SPEED = { stepsPerDoubling: 4, mostDoublings: 2 }

export function ControlsPane({ page, onDone, children }: PaneProps): VNode {
  const { control, view, visit } = page
  const { keyboard, isTouchDevice } = view.controls
  const { mode, description } = visit ?? {}
  const useKeyboard = (isOn: boolean): void => {
    control.gamepads.useKeyboard(isOn)
    control.update()
  }
  const type = (): void => {
    onDone()
    // The field can take the focus only when the dialogs are gone.
    setTimeout(() => view.toggle('text'))
  }
  return (
    <>
      {description !== undefined && (
        <p class="description" dir="auto">
          {description}
        </p>
      )}
      <div class="actions even">
        {mode !== 'screen' && <GamepadSetupButton />}
        {mode !== 'screen' && !isTouchDevice && <KeySetupButton onSaved={() => useKeyboard(true)} />}
        {control.canType && mode === undefined && <Button onClick={type}>Type or paste text</Button>}
        {children}
      </div>
      {keyboard.canSwitch && !isTouchDevice && (
        <Switch label="Use the keyboard as a gamepad" value={keyboard.isGamepad} onChange={useKeyboard} />
      )}
      <Touch page={page} onDone={onDone} />
      {page.seats.role === 'player' && mode === undefined && <Mouse page={page} />}
      {controlSections(view.controls).map(({ title, rows, note }) => (
        <section key={title} class="key-section">
          <h3>{title}</h3>
          <dl class="key-list">
            {rows.map(([action, ...inputs]) => (
              <div key={action}>
                <dt>{action}</dt>
                <dd>
                  {inputs.map((text) => (
                    <kbd key={text}>{text}</kbd>
                  ))}
                </dd>
              </div>
            ))}
          </dl>
          {note !== undefined && <p>{note}</p>}
        </section>
      ))}
    </>
  )
}

function Touch({ page: { control, view, seats, visit }, onDone }: PaneProps): VNode | null {
  const { gamepads, touchMode } = control
  if (seats.offer.mine === undefined || gamepads.wantsTouch === undefined) return null
  const show = (isShown: boolean): void => {
    gamepads.showTouch(isShown)
    view.toggle('none')
    control.update()
  }
  const arrange = (): void => {
    view.toggle('none')
    gamepads.touch.setArranging(true)
    onDone()
  }
  return (
    <>
      {(visit?.mode !== 'gamepad' || gamepads.all.isPhysicalInUse) && (
        <Switch label="Gamepad on the screen" value={gamepads.wantsTouch} onChange={show} />
      )}
      {gamepads.wantsTouch && <Button onClick={arrange}>Arrange the gamepad</Button>}
      {seats.offer.hasKeys && visit?.mode === undefined && (
        <Switch
          label="Use the screen as a trackpad"
          value={touchMode === 'trackpad'}
          onChange={(isOn) => (control.touchMode = isOn ? 'trackpad' : 'direct')}
        />
      )}
    </>
  )
}

function Mouse({ page: { control } }: { page: RoomPage }): VNode | null {
  if (control.mouseMode === undefined) return null
  const step = (by: number): void => {
    const doublings = Math.log2(control.mouseSpeed) + by / SPEED.stepsPerDoubling
    control.mouseSpeed = 2 ** Math.max(-SPEED.mostDoublings, Math.min(SPEED.mostDoublings, doublings))
    control.update()
  }
  const isCaptured = control.mouseMode === 'captured'
  return (
    <>
      <Switch label="Capture the mouse" value={isCaptured} onChange={() => control.toggleMouseMode()} />
      {isCaptured && <Steps label="Mouse speed" text={`${Math.round(100 * control.mouseSpeed)} %`} onStep={step} />}
    </>
  )
}
