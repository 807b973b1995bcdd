// SPDX-License-Identifier: Apache-2.0
// Covers, backdrops, avatars, the logo and QR codes.

import type { GameView } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import logo from '../../logo.svg'
import { type IconName, STROKES } from '../../shared/icons.ts'
import { qrCode } from '../../shared/qr-code.ts'
import { stillOf } from '../data/stills.ts'

export type Pictured = Pick<GameView, 'id' | 'title' | 'cover' | 'isEmulated'>

function tint(text: string): Record<string, number> {
  return { '--hue': [...text].reduce((hue, letter) => (hue * 47 + (letter.codePointAt(0) ?? 0)) % 359, 7) }
}

interface CoverProps {
  game: Pictured
  /** Shows where the player stopped also if the game has a cover. */
  prefersStill?: boolean
}

/** The title on a colour, under the image if there is one. An image that is not upright, such as an icon, is not cropped. */
export function Cover({ game: { id, title, cover, isEmulated }, prefersStill }: CoverProps): VNode {
  const [loaded, setLoaded] = useState({ src: '', fit: '' })
  const still = prefersStill === true || cover === undefined ? stillOf(id) : undefined
  const src = still ?? `portal/covers/${id}?v=${cover}`
  const onLoad = ({ naturalWidth, naturalHeight }: HTMLImageElement): void =>
    setLoaded({ src, fit: naturalWidth <= naturalHeight * 0.85 ? 'fill' : isEmulated ? 'box' : 'inside' })
  return (
    <span class="cover" style={tint(title)} data-fit={loaded.src === src ? loaded.fit : undefined} aria-hidden="true">
      {(still ?? cover) !== undefined && (
        <img
          key={src}
          loading="lazy"
          decoding="async"
          alt=""
          src={src}
          onLoad={(event) => onLoad(event.currentTarget)}
        />
      )}
      <bdi data-title={title} />
    </span>
  )
}

export function Backdrop({ game }: { game: Pictured | undefined }): VNode {
  return <div class="backdrop">{game && <Cover prefersStill game={game} />}</div>
}

export function Avatar({ name }: { name: string }): VNode {
  return <span class="avatar" style={tint(name)} data-letter={[...name][0]} aria-hidden="true" />
}

export function Icon({ name }: { name: IconName }): VNode {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      {STROKES[name].map((d) => (
        <path key={d} d={d} />
      ))}
    </svg>
  )
}

export function Brand(): VNode {
  return (
    <span class="brand">
      <img class="logo" src={logo} alt="" />
      <span>Nestri</span>
    </span>
  )
}

export function QrCode({ link }: { link: string }): VNode {
  const box = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => box.current?.replaceChildren(qrCode(link, 'QR code of the link')), [link])
  return <div ref={box} />
}
