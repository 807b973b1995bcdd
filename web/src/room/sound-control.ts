// SPDX-License-Identifier: Apache-2.0
// Mute and volume, and turning the sound on when the browser has refused it.

import type { Player } from './media/player.ts'

const SOUND_OFF = 'The browser keeps the sound off. Press a key, or switch it on in the menu.'

export interface SoundControlOptions {
  player: Player
  onNote: (text: string) => void
  onChange: () => void
}

export class SoundControl {
  volume = 1
  readonly #options: SoundControlOptions
  #wasRefused = false

  constructor(options: SoundControlOptions) {
    this.#options = options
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
    player.setVolume(volume)
    if (player.muted && volume > 0) this.start()
    onChange()
  }
}
