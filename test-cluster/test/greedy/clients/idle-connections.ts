import { fullFaults } from '../../../src/helpers/fault-count.js'
import type { GreedyClient } from '../greedy-client.js'

/** More connections than the daemon gives to one client. None of them ever says a word. */
export const idleConnections: GreedyClient = {
  name: 'idle connections',
  async begin(listener, connections) {
    await connections.openMany(fullFaults ? 5_000 : Math.ceil(1.2 * listener.connectionsMax), '')
  },
}
