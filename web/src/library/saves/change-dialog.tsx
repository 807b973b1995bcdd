// SPDX-License-Identifier: Apache-2.0
// Asks before a restore or upload, with what it would change, keep and remove.

import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { explain } from '../data/portal.ts'
import { Button, type Parent } from '../parts/controls.tsx'
import { Dialog } from '../parts/dialog.tsx'
import type { Prepared, Progress } from './jobs.ts'
import { PagedList } from './paged-list.tsx'
import { changesNothing, nameGames, previewLines, previewWarning, type Titles } from './texts.ts'

interface ChangeProps extends Parent {
  title: string
  /** On the button that confirms. */
  text: string
  /** Names the games that share files with one that goes back. With it, the list of files is folded away. */
  titles?: Titles | undefined
  prepare: (progress: Progress) => Promise<Prepared>
  onConfirm: (prepared: Prepared) => void
  onClose: () => void
}

/** It can be confirmed only once the preview has come. */
export function ChangeDialog({ title, text, titles, prepare, onConfirm, onClose, children }: ChangeProps): VNode {
  const [status, setStatus] = useState('Checking your saves…')
  const [prepared, setPrepared] = useState<Prepared>()
  const [isFolded, setFolded] = useState(titles !== undefined)
  useEffect(() => {
    const closed = new AbortController()
    prepare({ report: setStatus, signal: closed.signal }).then(setPrepared, (error: unknown) =>
      setStatus(explain(error)),
    )
    return () => closed.abort()
  }, [])
  const { lines, count } = prepared ? previewLines(prepared.preview, isFolded) : { lines: [], count: 0 }
  const items = lines.map(([label, name]) => (
    <li key={label + name}>
      <b>{label}:</b> <bdi>{name}</bdi>
    </li>
  ))
  const offered = prepared && !changesNothing(prepared.preview) ? prepared : undefined
  const confirm = (one: Prepared): void => {
    onClose()
    onConfirm(one)
  }
  return (
    <Dialog title={title} onClose={onClose}>
      {offered && <p>{children} What it replaces is copied first, so you can undo it.</p>}
      {titles && <SharedFiles games={offered?.preview.sharedWith} titles={titles} />}
      <p class="callout" role="status">
        {prepared ? [...previewWarning(prepared.preview), ...prepared.notes].join(' ') || null : status}
      </p>
      <PagedList lines={items} count={count}>
        <Button first onClick={onClose}>
          Cancel
        </Button>
        {offered && (
          <Button kind="danger" onClick={() => confirm(offered)}>
            {text}
          </Button>
        )}
        {offered && titles && (
          <Button onClick={() => setFolded(!isFolded)}>{isFolded ? 'Show files' : 'Hide files'}</Button>
        )}
      </PagedList>
    </Dialog>
  )
}

function SharedFiles({ games = [], titles }: { games: string[] | undefined; titles: Titles }): VNode | null {
  if (games.length === 0) return null
  return (
    <p class="callout">
      It shares files with <b>{nameGames(games, titles)}</b>, and what is saved in those goes back too.
    </p>
  )
}
