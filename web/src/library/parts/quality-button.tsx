// SPDX-License-Identifier: Apache-2.0
// The dialog in which a player chooses this device's video quality.

import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { rememberVideoChoice, VIDEO_CHOICE_EVENT, type VideoChoice, videoChoice } from '../../shared/video-choice.ts'
import { Button, Switch } from './controls.tsx'
import { Dialog } from './dialog.tsx'
import { VideoFields } from './video-fields.tsx'

/** Opens the dialog. Each change is stored at once, and reaches a running stream when the dialog closes. */
export function QualityButton(): VNode {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <Button onClick={() => setOpen(true)}>Quality</Button>
      {isOpen && <QualityDialog onClose={() => setOpen(false)} />}
    </>
  )
}

function QualityDialog({ onClose }: { onClose: () => void }): VNode {
  const [before] = useState(videoChoice)
  const [choice, setChoice] = useState(before)
  const change = (part: Partial<VideoChoice>): void => {
    rememberVideoChoice({ ...choice, ...part })
    setChoice({ ...choice, ...part })
  }
  const close = (): void => {
    if (choice.maxKbps !== before.maxKbps || choice.pinned !== before.pinned)
      dispatchEvent(new Event(VIDEO_CHOICE_EVENT))
    onClose()
  }
  return (
    <Dialog title="Quality on this device" onClose={close}>
      <VideoFields hasAutomatic values={choice} onChange={change} />
      <Switch
        label="Pin the size on slow connections"
        value={choice.pinned}
        onChange={(pinned) => change({ pinned })}
      />
      <p>
        Size and frame rate apply to the next game that you start. With a GPU, Automatic follows this screen. You get at
        most what the host allows for that game.
      </p>
      <Button kind="primary" onClick={close}>
        Done
      </Button>
    </Dialog>
  )
}
