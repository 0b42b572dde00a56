import type { GreedyClient } from '../greedy-client.js'

/** More uploads than a daemon accepts at once. They announce a megabyte and send ten bytes a second. */
export const slowBodies: GreedyClient = {
  name: 'slow bodies',
  async begin(listener, connections) {
    const target = listener.uploadTarget('never-complete')
    await connections.openMany(600, `PUT ${target} HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n`)
    connections.drip('x', 100)
  },
}
