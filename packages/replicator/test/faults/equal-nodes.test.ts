// The network cost of finding that two nodes are equal.
import { faultCount } from '@backpack/test-cluster/fault-count'
import { TcpProxy } from '@backpack/test-cluster/tcp-proxy'
import { expect, test } from 'vitest'
import { syncReplicas } from '../../src/repair/sync-replicas.js'
import { hoursAgo, openClient, startNodes } from '../repair/store-nodes.js'

/** A digest has lines for each hour, so photos of many years are the worst case. */
const hours = 10 * 365 * 24
const photosAtOnce = 500
const movedBytesMax = 10_000

test('comparing two equal nodes transfers a few kilobytes, however many photos they have', async () => {
  const photos = faultCount('photos on two equal nodes', { short: 500, full: 1_000_000 })
  const stores = await startNodes(2)
  for (let first = 0; first < photos; first += photosAtOnce) {
    const puts = Array.from({ length: photosAtOnce }, (_, at) => {
      const name = `photo ${first + at}`
      const version = hoursAgo(hours * (1 - (first + at) / photos))
      return stores.map(({ store }) => store.put(name, Buffer.from(name), { version }))
    })
    await Promise.all(puts.flat())
  }

  let movedBytes = 0
  const nodes = stores.map(async ({ id, host, port }) => {
    const proxy = await TcpProxy.start(
      () => port,
      (client, server) => {
        for (const socket of [client, server]) socket.on('data', ({ length }) => (movedBytes += length))
        client.pipe(server).pipe(client)
      },
    )
    return { id, host, port: proxy.port, url: proxy.url }
  })
  const report = await syncReplicas({
    shard: { id: '1', nodes: await Promise.all(nodes) },
    nodes: openClient(),
    beforeMs: Date.now(),
    copyTask: () => Promise.resolve('failed'),
    signal: new AbortController().signal,
  })
  console.log(`${report.compared} buckets compared with ${movedBytes} bytes`)
  expect(report).toMatchObject({ complete: true, differing: 0, failed: 0 })
  expect(report.compared).toBeGreaterThan(photos / 2)
  expect(movedBytes).toBeLessThan(movedBytesMax)
})
