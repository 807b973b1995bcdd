// SPDX-License-Identifier: Apache-2.0
// A Moonlight app for tests and benchmarks, with the protocol core of the real apps. main.ts runs it from a shell.

import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { formatSize } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { Driver, prepareMoonlight } from './driver.ts'
import type {
  MoonlightButton,
  MoonlightEvent,
  MoonlightFrame,
  MoonlightGamepad,
  MoonlightMouseButton,
  MoonlightOptions,
  MoonlightRumble,
  MoonlightServerInfo,
  MoonlightSettings,
  MoonlightStats,
} from './types.ts'

export const MOONLIGHT_DEFAULTS: MoonlightSettings = {
  widthPixels: 640,
  heightPixels: 360,
  framerate: 20,
  bitrateKbps: 5_000,
  codecs: ['h264'],
  channels: 2,
  audioPacketMs: 5,
  packetBytes: 1_392,
  decodes: true,
  resumesWithMode: true,
  takesAnySize: false,
}

const GAMEPAD_BUTTONS: Readonly<Record<MoonlightButton, number>> = {
  up: 0x1,
  down: 0x2,
  left: 0x4,
  right: 0x8,
  start: 0x10,
  back: 0x20,
  leftStick: 0x40,
  rightStick: 0x80,
  leftShoulder: 0x100,
  rightShoulder: 0x200,
  guide: 0x400,
  a: 0x1000,
  b: 0x2000,
  x: 0x4000,
  y: 0x8000,
}
const MOUSE_BUTTONS = { left: 1, middle: 2, right: 3, back: 4, forward: 5 }
const KEY_ACTION = { down: 3, up: 4 }
const BUTTON_ACTION = { down: 7, up: 8 }
/** Long enough for a game that polls the keyboard at 20 frames a second. */
const PRESS_MS = 80
const DEADLINE_MS = 20_000

/** Every request rejects with a `MoonlightError` if the host refuses it. */
export class MoonlightApp implements AsyncDisposable {
  /** Since the last launch or resume. */
  readonly rumbles: MoonlightRumble[] = []
  readonly #stack: AsyncDisposableStack
  readonly #driver: Driver
  #settings = MOONLIGHT_DEFAULTS
  #gamepadMask = 0
  #endCode: number | undefined

  private constructor(python: string, options: MoonlightOptions & { identity: string }, stack: AsyncDisposableStack) {
    const onEvent = (event: MoonlightEvent): void => {
      this.#onEvent(event)
      options.onEvent?.(event)
    }
    this.#stack = stack
    this.#driver = stack.use(new Driver(python, { ...options, onEvent }))
  }

  /** Does not contact the host yet. */
  static async start(options: MoonlightOptions): Promise<MoonlightApp> {
    const python = await prepareMoonlight()
    const stack = new AsyncDisposableStack()
    try {
      const identity = options.identity ?? stack.use(await mkdtempDisposable(join(tmpdir(), 'nestri-moonlight-'))).path
      const app = new MoonlightApp(python, { ...options, identity }, stack)
      await app.#driver.call('ready')
      return app
    } catch (error) {
      await stack.disposeAsync()
      throw error
    }
  }

  get pid(): number | undefined {
    return this.#driver.child.pid
  }

  /** Over TLS once the app has paired. Rejects if the host's certificate has changed since. */
  async serverInfo(): Promise<MoonlightServerInfo> {
    return await this.#driver.call('server-info')
  }

  /** Waits until somebody has typed a PIN at the host. */
  async pair(pin: string): Promise<void> {
    await this.#driver.call('pair', pin)
  }

  async apps(): Promise<{ id: number; title: string }[]> {
    return await this.#driver.call('apps')
  }

  async cover(id: number): Promise<Buffer> {
    return await this.#get('/appasset', { appid: String(id) })
  }

  /** Any request over TLS, with the app's certificate. */
  async get(path: string, query: Record<string, string> = {}): Promise<string> {
    return (await this.#get(path, query)).toString()
  }

  /** Resolves when the stream has started, which is before its first frame. It replaces the app's previous stream. */
  async launch(id: number, settings: Partial<MoonlightSettings> = {}): Promise<void> {
    await this.#stream(id, settings)
  }

  async resume(settings: Partial<MoonlightSettings> = {}): Promise<void> {
    await this.#stream(null, settings)
  }

  /** Leaves the stream, and the game goes on. */
  async disconnect(): Promise<void> {
    await this.#driver.call('disconnect')
  }

  /** Asks the host to end the game. */
  async quit(): Promise<void> {
    await this.#driver.call('quit')
  }

  /** Waits until the host ends the stream or is lost. The code is 0 for a normal end. */
  async ended(deadlineMs: number = DEADLINE_MS): Promise<number> {
    await waitFor(() => this.#endCode !== undefined, { what: 'the end of the stream', deadlineMs })
    return this.#endCode ?? Number.NaN
  }

  /** Rejects if any frame had another size than the app has asked for. */
  async stats(): Promise<MoonlightStats> {
    const stats: MoonlightStats = await this.#driver.call('stats')
    const [asked, { sizes }] = [formatSize(this.#settings), stats.video]
    if (!this.#settings.takesAnySize && sizes.some((size) => size !== asked))
      throw new Error(`the app asked for ${asked}, and got frames of ${sizes.join(' and ')}`)
    return stats
  }

  async untilStats(
    fits: (stats: MoonlightStats) => boolean,
    deadlineMs: number = DEADLINE_MS,
  ): Promise<MoonlightStats> {
    let stats: MoonlightStats | undefined
    const poll = async (): Promise<MoonlightStats | undefined> => {
      stats = await this.stats()
      return fits(stats) ? stats : undefined
    }
    return await waitFor(poll, { what: String(fits), deadlineMs, everyMs: 100 }).catch((error: unknown) => {
      throw new Error([String(error), JSON.stringify(stats), ...this.#driver.child.stderrTail()].join('\n'))
    })
  }

  /** The frames that have arrived since the last call. */
  async takeFrames(): Promise<MoonlightFrame[]> {
    await this.#driver.call('frames')
    return this.#driver.frames.splice(0)
  }

  /** Writes the newest frame to a PNG file. */
  async screenshot(path: string): Promise<void> {
    await this.#driver.call('screenshot', path)
  }

  async requestKeyFrame(): Promise<void> {
    await this.#driver.call('request-key-frame')
  }

  /**
   * @param virtualKey a Windows virtual-key code, such as 0x41 for A
   * @param modifiers 1 is Shift, 2 Ctrl and 4 Alt
   */
  async key(virtualKey: number, isDown: boolean, modifiers = 0): Promise<void> {
    await this.#input('LiSendKeyboardEvent', virtualKey, isDown ? KEY_ACTION.down : KEY_ACTION.up, modifiers)
  }

  async press(virtualKey: number): Promise<void> {
    await this.key(virtualKey, true)
    await wait(PRESS_MS)
    await this.key(virtualKey, false)
  }

  async text(text: string): Promise<void> {
    await this.#input('LiSendUtf8TextEvent', text, Buffer.byteLength(text))
  }

  async moveMouse(dx: number, dy: number): Promise<void> {
    await this.#input('LiSendMouseMoveEvent', dx, dy)
  }

  /** In pixels of the size that the app asked for. */
  async placeMouse(x: number, y: number): Promise<void> {
    await this.#input('LiSendMousePositionEvent', x, y, this.#settings.widthPixels, this.#settings.heightPixels)
  }

  async mouseButton(button: MoonlightMouseButton, isDown: boolean): Promise<void> {
    await this.#input(
      'LiSendMouseButtonEvent',
      isDown ? BUTTON_ACTION.down : BUTTON_ACTION.up,
      codeOf(MOUSE_BUTTONS, button),
    )
  }

  /** A notch is 120. */
  async wheel(up: number, right = 0): Promise<void> {
    if (up !== 0) await this.#input('LiSendHighResScrollEvent', up)
    if (right !== 0) await this.#input('LiSendHighResHScrollEvent', right)
  }

  /** Sends the whole state of a gamepad, and plugs it in if it is new. Pads count from 0. */
  async gamepad(pad: number, state: MoonlightGamepad = {}): Promise<void> {
    this.#gamepadMask |= 1 << pad
    await this.#sendGamepad(pad, state)
  }

  async unplugGamepad(pad: number): Promise<void> {
    this.#gamepadMask &= ~(1 << pad)
    await this.#sendGamepad(pad, {})
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }

  async #get(path: string, query: Record<string, string>): Promise<Buffer> {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'nestri-moonlight-'))
    const file = join(folder.path, 'body')
    await this.#driver.call('download', path, new URLSearchParams(query).toString(), file)
    return await readFile(file)
  }

  async #stream(id: number | null, given: Partial<MoonlightSettings>): Promise<void> {
    const unknown = Object.keys(given).find((name) => !(name in MOONLIGHT_DEFAULTS))
    if (unknown !== undefined) throw new Error(`unknown setting ${unknown}`)
    const settings = { ...MOONLIGHT_DEFAULTS, ...given }
    await this.#driver.call('launch', id, settings)
    this.#settings = settings
  }

  async #sendGamepad(pad: number, state: MoonlightGamepad): Promise<void> {
    const { buttons = [], leftTrigger, rightTrigger, leftX, leftY, rightX, rightY } = state
    const bits = buttons.reduce((all, button) => all | codeOf(GAMEPAD_BUTTONS, button), 0)
    const axes = [leftTrigger, rightTrigger, leftX, leftY, rightX, rightY].map((value) => value ?? 0)
    await this.#input('LiSendMultiControllerEvent', pad, this.#gamepadMask, bits, ...axes)
  }

  async #input(coreFunction: string, ...values: (number | string)[]): Promise<void> {
    await this.#driver.call('input', coreFunction, ...values)
  }

  #onEvent(event: MoonlightEvent): void {
    if (event.type === 'rumble') this.rumbles.push({ pad: event.pad, strong: event.strong, weak: event.weak })
    else if (event.type === 'ended') this.#endCode = event.code
    else {
      this.rumbles.length = 0
      this.#gamepadMask = 0
      this.#endCode = undefined
    }
  }
}

function codeOf(buttons: Readonly<Record<string, number>>, name: string): number {
  const code = buttons[name]
  if (code === undefined) throw new Error(`unknown button ${name}; choose from ${Object.keys(buttons).join(', ')}`)
  return code
}
