// SPDX-License-Identifier: Apache-2.0
// Mute and volume, and turning the sound on when the browser has refused it.

import { remember, remembered } from '../shared/storage.ts'
import type { Player } from './media/player.ts'

const VOLUME_KEY = 'nestri:volume'
const SOUND_OFF = 'The browser keeps the sound off. Press a key, or switch it on in the menu.'

export interface SoundControlOptions {
  player: Player
  onNote: (text: string) => void
  onChange: () => void
}

export class SoundControl {
  /** 0..1. The device remembers it. */
  volume: number
  readonly #options: SoundControlOptions
  #wasRefused = false

  constructor(options: SoundControlOptions) {
    this.#options = options
    const stored = Number(remembered(VOLUME_KEY) ?? 1)
    this.volume = stored >= 0 && stored <= 1 ? stored : 1
    options.player.setVolume(this.volume)
  }

  get isMuted(): boolean {
    return this.#options.player.muted
  }

  start(muted = false): void {
    this.#wasRefused = false
    void this.#options.player
      .start(muted)
      .then((asRequested) => (asRequested ? this.#options.onChange() : this.onRefused()))
  }

  onRefused(): void {
    this.#wasRefused = true
    this.#options.onNote(SOUND_OFF)
    this.#options.onChange()
  }

  /** Input may be the gesture that the browser has waited for. */
  onInput(): void {
    if (this.#wasRefused && 'userActivation' in navigator && navigator.userActivation.isActive) this.start()
  }

  toggle(): void {
    const { player, onChange } = this.#options
    if (player.muted) this.start()
    else player.setMuted(true)
    onChange()
  }

  setVolume(volume: number): void {
    const { player, onChange } = this.#options
    this.volume = volume
    remember(VOLUME_KEY, String(volume))
    player.setVolume(volume)
    if (player.muted && volume > 0) this.start()
    onChange()
  }
}
