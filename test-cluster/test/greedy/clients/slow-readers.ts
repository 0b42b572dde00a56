import { once } from 'node:events'
import { fullFaults } from '../../../src/helpers/fault-count.js'
import type { GreedyClient } from '../greedy-client.js'

/**
 * More than the 256 for which a store has download memory. The kernel holds 4 MB for each: with many more it would have no memory
 * for anybody.
 */
const manyReaders = 340
/** For the daemons that only forward a store's response. */
const fewReaders = 32
/** More than the kernel buffers for a connection. */
const photoBytes = 12_000_000
const bytesPerSecond = 2_048

/** Clients that request a large photo and read almost none of it. */
export const slowReaders: GreedyClient = {
  name: 'slow readers',
  async begin(listener, connections) {
    const readers = fullFaults || listener.name === 'store' ? manyReaders : fewReaders
    const target = await listener.upload('slow-readers', Buffer.alloc(photoBytes))
    const sockets = await connections.openMany(readers, `GET ${target} HTTP/1.1\r\nHost: x\r\n\r\n`)
    await Promise.all(sockets.map((socket) => once(socket.pause(), 'readable')))
    const timer = setInterval(() => {
      if (sockets.every(({ destroyed }) => destroyed)) clearInterval(timer)
      for (const socket of sockets) socket.read(bytesPerSecond)
    }, 1_000)
  },
}
