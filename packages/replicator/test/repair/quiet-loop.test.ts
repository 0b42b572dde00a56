// A replicator that cannot do anything about a shard must not retry in a busy loop.
import type { NodeClient } from '@backpack/store-client'
import { lineageTarget } from '@backpack/protocol'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { begin, neverMs } from './loop-of-stores.js'
import { openClient, startNodes } from './store-nodes.js'

/** Long enough for hundreds of attempts without a pause. */
const someTimeMs = 500

test('an unreachable needs-repair node is probed at each check, which triggers no further check', async () => {
  const nodes = await startNodes(2)
  const [, two] = nodes as [StoreNode, StoreNode]
  await two.stop()
  const { queue, start, openTree } = await begin(nodes)
  for (let number = 0; number < 4; number++) {
    const path = `/n${number}`
    await queue.push([{ op: 'copy', shard: '1', path, version: undefined, from: ['1'], to: '2' }])
  }
  const requested: string[] = []
  const log = { info: (_details: object, message: string) => requested.push(message), warn() {} }
  start(await openTree(), { log, limits: { lookEveryMs: someTimeMs / 5 } })
  await until(() => requested.includes('a store that needs a repair is unreachable'), 'the store was asked')
  await delay(someTimeMs)
  expect(requested.length).toBeLessThan(20)
})

test('a shard is not compared repeatedly if a store rejects the result', async () => {
  const nodes = await startNodes(2)
  const { start, openTree } = await begin(nodes)
  const client = openClient()
  const refusing: Pick<NodeClient, 'getStream' | 'getJson' | 'post' | 'delete' | 'lookUp' | 'peek' | 'head'> =
    {
      peek: (...given) => client.peek(...given),
      head: (...given) => client.head(...given),
      lookUp: (...given) => client.lookUp(...given),
      getStream: (...given) => client.getStream(...given),
      getJson: (...given) => client.getJson(...given),
      delete: (...given) => client.delete(...given),
      post: (node, target, signal) =>
        target.startsWith(lineageTarget)
          ? Promise.reject(new Error('No space left on device'))
          : client.post(node, target, signal),
    }
  const { reports } = start(await openTree(), {
    nodes: refusing,
    limits: { retryMsMin: neverMs, retryMsMax: neverMs },
  })
  await until(() => reports.length > 0, 'the shard was compared')
  await delay(someTimeMs)
  expect(reports.length).toBeLessThan(5)
})
