// SPDX-License-Identifier: Apache-2.0
// Which method of the backend each command is.

import type { EncoderBackend } from './backend.ts'
import type { Command } from './contract.ts'
import type { Loopbacks } from './loopbacks.ts'

type LoopbackCommand = Extract<Command, { type: `${string}loopback${string}` }>

export async function runCommand(backend: EncoderBackend, command: Command): Promise<unknown> {
  switch (command.type) {
    case 'stop':
      return undefined
    case 'hello':
      return backend.capabilities()
    case 'start':
      return await backend.start(command.session)
    case 'probe':
      return await backend.probe(command)
    case 'answer':
      return await backend.answer(command.sdp)
    case 'bitrate':
      return backend.setBitrate(command.bitrateKbps)
    case 'pause':
      return backend.pause(command.ms)
    case 'second':
      return backend.second().set(command.target)
    case 'pause-second':
      return backend.second().pause(command.ms)
    case 'watched':
      return backend.setWatched(command.watched)
    case 'halved':
      return backend.setHalved(command.halved)
    case 'send-pointer':
      return backend.sendPointer(command.on)
    case 'framing':
      return backend.setFraming(command.framing)
    case 'keyframe':
      return backend.requestKeyFrame(command.reason)
    case 'input':
      return backend.input(command.viewer, Buffer.from(command.message, 'base64'))
    case 'input-stream':
      return backend.addInputStream(command)
    case 'input-stream-closed':
      return backend.removeInputStream(command.streamId)
    case 'release':
      return backend.release(command.viewer)
    case 'pads-only':
      return backend.setGamepadsOnly(command.viewers)
    case 'seats':
      return backend.setSeats(command.players)
    case 'keyboard-layout':
      return backend.setKeyboardLayout(command.layout)
    case 'restart-encoder':
      return await backend.restartEncoder(command.overlap === true)
    case 'stats':
      return backend.stats()
    case 'direct-state':
      return backend.directState()
    default:
      return await runLoopback(backend.loopbacks(), command)
  }
}

async function runLoopback(loopbacks: Loopbacks, command: LoopbackCommand): Promise<unknown> {
  switch (command.type) {
    case 'choose-loopback':
      return await loopbacks.choose(command)
    case 'list-loopbacks':
      return loopbacks.list(command.preference)
    case 'take-loopback':
      return loopbacks.take(command)
    case 'loopback-pattern':
      return loopbacks.runPattern(command.step)
    case 'loopback':
      return loopbacks.run(command.rendition, command.step)
  }
}
