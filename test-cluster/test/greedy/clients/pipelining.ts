import type { GreedyClient } from '../greedy-client.js'

/** Pipelines requests on one connection and ignores the responses. */
export const pipelining: GreedyClient = {
  name: 'pipelining',
  async begin(listener, connections) {
    const target = await listener.upload('pipelining', Buffer.alloc(100))
    connections.flood(1, `GET ${target} HTTP/1.1\r\nHost: x\r\n\r\n`.repeat(1_000))
  },
}
