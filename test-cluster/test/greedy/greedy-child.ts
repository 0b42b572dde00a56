// The main program of a GreedyProcess: one command per line.
import { createInterface } from 'node:readline'
import { GreedyConnections } from './greedy-client.js'
import { greedyClients } from './greedy-clients.js'
import type { GreedyOrder, GreedyReply } from './greedy-process.js'
import { Listener } from './listener.js'

let connections: GreedyConnections | undefined

async function obey(order: GreedyOrder): Promise<void> {
  if (order.begin === undefined) {
    await connections?.close()
    return
  }
  const greedy = greedyClients.find(({ name }) => name === order.begin)
  if (greedy === undefined) throw new TypeError(`There is no greedy client ${order.begin}`)
  const listener = new Listener(order.at)
  connections = new GreedyConnections(listener.port)
  await greedy.begin(listener, connections)
}

for await (const line of createInterface({ input: process.stdin })) {
  const reply: GreedyReply = await obey(JSON.parse(line) as GreedyOrder).then(
    () => ({}),
    (error: unknown) => ({ error: String(error) }),
  )
  process.stdout.write(`${JSON.stringify(reply)}\n`)
}
process.exit()
