// SPDX-License-Identifier: Apache-2.0
// The dialog in which a host changes a game's title, cover, seats and controls, and the program of a PC game.

import { MAX_SEATS } from '@nestri/protocol'
import { GAMEPAD_PRESETS, MAX_TITLE_CHARS } from '@nestri/protocol/library'
import type { GameDetails, GameEdit, GameView, Program } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { act, explain, readGame, send } from '../data/portal.ts'
import { notify } from '../data/store.ts'
import { Cover } from '../parts/art.tsx'
import { Button, Field, Form, Stepper, Switch } from '../parts/controls.tsx'
import { Confirm, Dialog } from '../parts/dialog.tsx'
import { Picker } from '../parts/picker.tsx'
import { ProgramFields } from '../parts/program-fields.tsx'
import { coverImage } from './cover-image.ts'

type Stored = NonNullable<GameDetails['host']> & { program: GameDetails['program'] }
type Preset = GameEdit['gamepadPreset']

const PRESETS = [
  { value: undefined, title: "The game's own" },
  ...Object.entries(GAMEPAD_PRESETS).map(([name, { title, description }]) => ({
    value: name as Preset,
    title,
    note: description,
  })),
]

function showError(error: unknown): void {
  notify(explain(error))
}

/** Reads the game's current edit, and opens the dialog. */
export function EditButton({ game }: { game: GameView }): VNode {
  const [stored, setStored] = useState<Stored | undefined>(undefined)
  return (
    <>
      <Button
        label={`Edit ${game.title}`}
        onClick={() =>
          void readGame(game.id).then(({ host, program }) => setStored(host && { ...host, program }), showError)
        }
      >
        Edit
      </Button>
      {stored && <EditGame game={game} stored={stored} onClose={() => setStored(undefined)} />}
    </>
  )
}

function EditGame({ game, stored, onClose }: { game: GameView; stored: Stored; onClose: () => void }): VNode {
  const { own, edit, isFound } = stored
  const isAdded = stored.program?.isAdded === true
  const [title, setTitle] = useState(edit.title ?? own.title)
  // For a ROM without a known count, the found number is a choice too: it adds the game to 2+ players.
  const unchosenSeats = game.hasUnknownPlayers || edit.seats !== undefined ? 0 : own.seats
  const [seats, setSeats] = useState(edit.seats ?? unchosenSeats)
  const [needsKeyboard, setNeedsKeyboard] = useState(edit.needsKeyboard ?? own.needsKeyboard)
  const [gamepadPreset, setPreset] = useState<Preset>(edit.gamepadPreset)
  const [program, setProgram] = useState<Program | undefined>(stored.program)
  // Only differences are stored, so that the rest follows a later scrape.
  const changed = {
    ...(!['', own.title].includes(title.trim()) && { title }),
    ...(![0, unchosenSeats].includes(seats) && { seats }),
    ...(needsKeyboard !== own.needsKeyboard && { needsKeyboard }),
    ...(gamepadPreset !== undefined && { gamepadPreset }),
  }
  const choosePreset = (preset: Preset): void => {
    setPreset(preset)
    setNeedsKeyboard(own.needsKeyboard && (preset === undefined || preset === 'none'))
  }
  return (
    <Dialog title={`Edit ${game.title}`} onClose={onClose}>
      <Form
        onSubmit={() =>
          void save(game, changed, isAdded || program !== stored.program ? program : undefined).then(onClose, showError)
        }
      >
        {isFound ? (
          <>
            <CoverChoice game={game} wasUploaded={stored.hasUploadedCover} />
            <OwnFields
              own={own}
              isEmulated={game.isEmulated === true}
              title={title}
              seats={seats}
              onTitle={setTitle}
              onSeats={setSeats}
            />
          </>
        ) : (
          <p>Its title, cover and players are set in its NestriGame.</p>
        )}
        {program && <ProgramFields game={game.id} isAdded={isAdded} value={program} onChange={setProgram} />}
        <Picker label="Gamepad" options={PRESETS} value={gamepadPreset} onChange={choosePreset} />
        <Switch label="Needs a keyboard" value={needsKeyboard} onChange={setNeedsKeyboard} />
        <p>Changes apply from the next session on.</p>
        <div class="actions">
          <Button kind="primary">Save</Button>
          <Button onClick={onClose}>Cancel</Button>
          {isAdded && <RemoveButton game={game} />}
        </div>
      </Form>
    </Dialog>
  )
}

interface OwnFieldsProps extends Pick<Stored, 'own'> {
  isEmulated: boolean
  title: string
  seats: number
  onTitle: (title: string) => void
  onSeats: (seats: number) => void
}

function OwnFields({ own, isEmulated, title, seats, onTitle, onSeats }: OwnFieldsProps): VNode {
  return (
    <>
      <Field label="Title" placeholder={own.title} maxLength={MAX_TITLE_CHARS} value={title} onChange={onTitle} />
      <Stepper
        label="Players"
        step={1}
        max={MAX_SEATS}
        zero={`${own.seats}, as found`}
        value={seats}
        onChange={onSeats}
      />
      {isEmulated && (
        <p>
          More players than a console has ports plug in its multitap, if the emulator has one. Only some games work with
          it.
        </p>
      )}
    </>
  )
}

async function save({ id: game }: GameView, edit: GameEdit, program: Program | undefined): Promise<void> {
  if (program !== undefined) await send('set-program', { game, ...program })
  await send('edit-game', { game, ...edit })
}

function RemoveButton({ game }: { game: GameView }): VNode {
  return (
    <Confirm
      text="Remove"
      question={`Remove ${game.title}?`}
      onConfirm={() => act('remove-program', { game: game.id })}
    >
      Its running sessions end. Its files and everybody's saved games stay.
    </Confirm>
  )
}

function CoverChoice({ game, wasUploaded }: { game: GameView; wasUploaded: boolean }): VNode {
  const [isUploaded, setUploaded] = useState(wasUploaded)
  const input = useRef<HTMLInputElement>(null)
  const upload = (image: string | null): void =>
    act('set-cover', { game: game.id, image }, () => {
      setUploaded(image !== null)
      notify('The cover is saved.')
    })
  const onChange = (field: HTMLInputElement): void => {
    for (const file of field.files ?? []) coverImage(file).then(upload, showError)
    field.value = ''
  }
  return (
    <div class="actions cover-choice">
      <Cover game={game} />
      <input ref={input} hidden type="file" accept="image/*" onChange={(event) => onChange(event.currentTarget)} />
      <Button onClick={() => input.current?.click()}>Choose a cover</Button>
      {isUploaded && <Button onClick={() => upload(null)}>Reset</Button>}
    </div>
  )
}
