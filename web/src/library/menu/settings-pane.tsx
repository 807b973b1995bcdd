// SPDX-License-Identifier: Apache-2.0
// The menu's pane Settings: picture, sound, clipboard and microphone.

import type { Quality } from '@nestri/protocol'
import type { VNode } from 'preact'
import { Microphone } from '../../room/media/microphone.ts'
import type { RoomPage } from '../../room/room-page.ts'
import { notify } from '../data/store.ts'
import { Button, Steps, Switch } from '../parts/controls.tsx'
import { Picker } from '../parts/picker.tsx'
import type { PaneProps } from './controls-pane.tsx'

const NO_HTTPS =
  'This page was loaded without HTTPS, so the browser disables the microphone and Esc in full screen. The host can change that: see HTTPS in the install guide.'
const NO_MICROPHONE = 'The browser cannot access a microphone. Allow it for this page, and check that one is connected.'
const QUALITIES: readonly { value: Quality; title: string; note?: string }[] = [
  { value: 'automatic', title: 'Automatic' },
  { value: 'sharper', title: 'Sharper', note: 'half the frames' },
  { value: 'smoother', title: 'Smoother', note: 'less detail' },
]
const VOLUME_STEPS = 10

export function SettingsPane({ page, onDone, children }: PaneProps): VNode {
  const { control, view, settings, seats, visit } = page
  const thenResume = (act: () => void) => (): void => {
    onDone()
    act()
  }
  const screenshot = async (): Promise<void> =>
    notify(
      (await settings.saveScreenshot())
        ? `The screenshot is ${visit?.isTester ? 'downloaded' : 'saved'}.`
        : 'There is no video to capture yet.',
    )
  return (
    <>
      {control.fullscreen !== undefined && (
        <Switch
          label="Full screen"
          value={control.fullscreen}
          onChange={thenResume(() => void control.toggleFullscreen())}
        />
      )}
      {visit?.mode !== 'gamepad' && (
        <>
          <Sound page={page} />
          <Switch label="Statistics" value={view.overlay.visible} onChange={thenResume(() => view.toggle('stats'))} />
          <div class="actions even">
            {children}
            {seats.offer.mine === 0 && (
              <Picker
                label="On a slow connection"
                options={QUALITIES}
                value={settings.quality}
                onChange={(quality) => (settings.quality = quality)}
              />
            )}
            <Button onClick={() => void screenshot()}>{visit?.isTester ? 'Take' : 'Save'} a screenshot</Button>
          </div>
          <Sharing page={page} />
        </>
      )}
      {!isSecureContext && <p>{NO_HTTPS}</p>}
    </>
  )
}

function Sound({ page: { sound, control } }: { page: RoomPage }): VNode {
  const volume = sound.isMuted ? 0 : sound.volume
  const step = (by: number): void =>
    sound.setVolume(Math.max(0, Math.min(1, (Math.round(volume * VOLUME_STEPS) + by) / VOLUME_STEPS)))
  return (
    <>
      <Switch label="Sound" value={!sound.isMuted} onChange={() => sound.toggle()} />
      {/* Phones have buttons for it, and an iPhone ignores a page's volume. */}
      {!control.isTouchDevice && <Steps label="Volume" text={`${Math.round(100 * volume)} %`} onStep={step} />}
    </>
  )
}

function Sharing({ page: { settings } }: { page: RoomPage }): VNode {
  const { clipboard, microphone } = settings
  const { obstacle } = Microphone
  const speak = async (isOn: boolean): Promise<void> => {
    if (!(await settings.setMicrophone(isOn))) notify(NO_MICROPHONE)
  }
  return (
    <>
      {clipboard.isShared !== undefined && (
        <Switch
          label="Share the clipboard with the room"
          value={clipboard.isShared}
          onChange={(isOn) => clipboard.share(isOn)}
        />
      )}
      {clipboard.waiting !== undefined && (
        <Button onClick={() => void clipboard.take()}>Copy the text from the room</Button>
      )}
      {microphone !== undefined &&
        (obstacle === undefined ? (
          <Switch label="Microphone" value={microphone} onChange={(isOn) => void speak(isOn)} />
        ) : (
          <p>The microphone {obstacle}.</p>
        ))}
    </>
  )
}
