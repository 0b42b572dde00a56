import type { GreedyClient } from '../greedy-client.js'

/** As many small ranges of a photo as fit in one header. */
const ranges = Array.from({ length: 1_000 }, (_, at) => `${at * 2}-${at * 2}`).join(',')

export const manyRanges: GreedyClient = {
  name: 'many ranges',
  async begin(listener, connections) {
    const target = await listener.upload('many-ranges', Buffer.alloc(1_000_000))
    connections.ask(
      32,
      `GET ${target} HTTP/1.1\r\nHost: x\r\nConnection: close\r\nRange: bytes=${ranges}\r\n\r\n`,
    )
  },
}
