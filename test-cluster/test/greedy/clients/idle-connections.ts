import { fullFaults } from '../../../src/helpers/fault-count.js'
import type { GreedyClient } from '../greedy-client.js'
import { connectionsMax } from '../listener.js'

/** More connections than the daemon allows one client. None of them ever sends anything. */
export const idleConnections: GreedyClient = {
  name: 'idle connections',
  async begin(_listener, connections) {
    await connections.openMany(fullFaults ? 5_000 : Math.ceil(1.2 * connectionsMax), '')
  },
}
