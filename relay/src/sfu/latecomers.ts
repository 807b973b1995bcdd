// SPDX-License-Identifier: Apache-2.0
// Closes producers and consumers whose creation completes after their transport has closed. Otherwise mediasoup keeps
// them, and with them the departed viewer's or relay's connection, for the life of the worker.

import type { Transport, Worker } from 'mediasoup/types'

interface Closable {
  closed: boolean
  close: () => void
}

const PARTS = ['newproducer', 'newconsumer', 'newdataproducer', 'newdataconsumer'] as const

/** Closes what comes about in closed routers and transports of `worker`. */
export function closeLatecomers(worker: Worker): void {
  worker.observer.on('newrouter', (router) => {
    router.observer.on('newtransport', (transport: Transport) => {
      closeWith(router, transport)
      for (const event of PARTS) transport.observer.on(event, (part: Closable) => closeWith(transport, part))
    })
  })
}

function closeWith(whole: Closable, part: Closable): void {
  if (whole.closed) part.close()
}
