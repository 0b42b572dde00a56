import type { GreedyClient } from '../greedy-client.js'

/** Requests the longest list repeatedly. */
export const manyLists: GreedyClient = {
  name: 'many lists',
  async begin(listener, connections) {
    connections.ask(32, `GET ${listener.listTarget} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`)
  },
}
