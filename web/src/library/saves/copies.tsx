// SPDX-License-Identifier: Apache-2.0
// The copies of one home, and what they leave out.

import { formatBytes, formatNames, KEPT_COPIES, SAVES_LIMITS } from '@nestri/protocol/library'
import type { HomeJobResult, SavesContents, SavesCopy } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Button } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import { Row, Section } from '../parts/page.tsx'
import { ChangeDialog } from './change-dialog.tsx'
import { type Prepared, prepareRestore } from './jobs.ts'
import { PagedList } from './paged-list.tsx'
import { copiesOfGame, copyTitle, LEFT_OUT_TEXTS, nameGames, type Titles } from './texts.ts'

interface CopiesProps {
  game: string
  /** Whether it lists and restores only the saves of `game`, and not its whole home. */
  isOneGame: boolean
  saves: HomeJobResult
  titles: Titles
  /** Undefined while nothing can be changed. */
  onRestore: ((prepared: Prepared) => void) | undefined
}

/** Lists the copies. Going back to one first names the games that it affects. */
export function Copies({ game, isOneGame, saves, titles, onRestore }: CopiesProps): VNode {
  const { undo, limits = SAVES_LIMITS } = saves
  const copies = isOneGame ? copiesOfGame(saves, game) : saves.copies
  const [asked, setAsked] = useState<{ copy: SavesCopy; text: string; question: string }>()
  const timeOf = ({ atUnixMs }: SavesCopy): string =>
    new Date(atUnixMs).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' })
  const button = (copy: SavesCopy, text: string, question: string): VNode | undefined =>
    onRestore && (
      <Button
        label={`${text}: ${copyTitle(copy, titles)}, ${timeOf(copy)}`}
        onClick={() => setAsked({ copy, text, question })}
      >
        {text}
      </Button>
    )
  const undone = copies.find(({ id }) => id === undo)
  return (
    <Section title="Copies" tools={undone && button(undone, 'Undo', 'Undo your last change to your saves?')}>
      <p>
        {isOneGame
          ? 'You can go back to before your last sessions of this game.'
          : `You can take all games back to before each of your last ${KEPT_COPIES.session} sessions, and some earlier ones.`}{' '}
        A copy holds up to {formatBytes(limits.bytes)}, and no file above {formatBytes(limits.fileBytes)}.
        {copies.length === 0 && ' There is none yet.'}
      </p>
      <ul class="rows">
        {copies.map((copy) => (
          <Row key={copy.id} title={copyTitle(copy, titles)} text={[timeOf(copy), !isOneGame && sizeOf(copy)]}>
            {!isOneGame && <LeftOutButton contents={copy} />}
            {button(copy, 'Go back', `Go back to ${timeOf(copy)}?`)}
          </Row>
        ))}
      </ul>
      {asked && onRestore && (
        <ChangeDialog
          title={asked.question}
          text={asked.text}
          titles={isOneGame ? titles : undefined}
          prepare={async () => await prepareRestore({ game, copy: asked.copy.id, isOneGame })}
          onConfirm={onRestore}
          onClose={() => setAsked(undefined)}
        >
          This changes the saves of <b>{nameGames(isOneGame ? [game] : asked.copy.affects, titles)}</b>.
        </ChangeDialog>
      )}
    </Section>
  )
}

/** Such as `3 files, 12 KiB`. */
export function sizeOf({ files, bytes, incomplete }: SavesContents): string {
  const size = `${files} ${files === 1 ? 'file' : 'files'}, ${formatBytes(bytes)}`
  if (incomplete?.count) return `${size}, without ${formatNames(incomplete, 1)}`
  return files === 0 ? 'nothing saved yet' : size
}

/** Opens the list of what is left out, if anything is. */
export function LeftOutButton({ contents: { leftOut, leftOutCount } }: { contents: SavesContents }): VNode | null {
  const [isOpen, setOpen] = useState(false)
  if (leftOutCount === 0) return null
  const lines = leftOut.map(({ path, reason }, at) => (
    <li key={at}>
      <bdi>{path}</bdi>: {LEFT_OUT_TEXTS[reason]}
    </li>
  ))
  return (
    <>
      <Button onClick={() => setOpen(true)}>Details</Button>
      {isOpen && (
        <Dialog title="What a copy does not hold" onClose={() => setOpen(false)}>
          <p>
            Caches and installed software are no saved games. The files below are not copied or downloaded. Going back
            and uploading keep them as they are.
          </p>
          <PagedList lines={lines} count={leftOutCount}>
            <Button first onClick={() => setOpen(false)}>
              Done
            </Button>
          </PagedList>
        </Dialog>
      )}
    </>
  )
}
