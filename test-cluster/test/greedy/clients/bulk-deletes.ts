import type { GreedyClient } from '../greedy-client.js'

/** Lists of keys to delete that never end. Only the gateway accepts such lists. */
export const bulkDeletes: GreedyClient = {
  name: 'bulk deletes',
  async begin(_listener, connections) {
    await connections.openMany(
      20,
      'POST /bulk_delete/1 HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n{',
    )
  },
}
