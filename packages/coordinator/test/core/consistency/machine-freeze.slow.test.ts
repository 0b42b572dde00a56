// Reads after a node has missed writes. No replicator runs, so the node stays behind.
import { setShardWritable } from '@backpack/cluster-model'
import { PartitionProxy } from '@backpack/test-cluster/partition-proxy'
import { coordinate, dueTasks, patientLimits, untilSeen } from '@backpack/test-cluster/small-cluster'
import { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { expect, onTestFinished, test } from 'vitest'
import { type S3Plan, smallS3 } from '../../api/s3/small-s3.js'

const never = 3_600_000
/** The reader learns about nodes only from its own reads. */
const unaware = {
  probeFailedEveryMs: never,
  sizesEveryMs: never,
  recheckFirstMs: 10_000,
  readRepairAfterMs: 1,
}
/** Enough that each node is the first to be read for some. */
const keys = ['a', 'b', 'c', 'd', 'e', 'f']

/** The S3 listener is the reader's. `writer` is the bucket through another coordinator, which prefers shard 1. */
async function twoCoordinators(plan: S3Plan) {
  const cluster = await smallS3({ limits: unaware, ...plan })
  const limits = { ...patientLimits, probeFailedEveryMs: 20 }
  const other = await coordinate(cluster, { limits, random: () => 0 })
  const writer = other.bucket('photos')
  const putAll = (folder: string, text: string) =>
    Promise.all(keys.map((key) => writer.put(`${folder}/${key}`, Buffer.from(text))))
  const deleteAll = (folder: string) => Promise.all(keys.map((key) => writer.delete(`${folder}/${key}`)))
  /** The distinct results. */
  const readAll = async (folder: string, headers = {}) => {
    const responses = await Promise.all(
      keys.map((key) => cluster.ask(`GET /photos/${folder}/${key}`, { headers })),
    )
    return [...new Set(responses.map(({ outcome, text }) => (outcome.startsWith('20') ? text : outcome)))]
  }
  return { ...cluster, other, writer, putAll, deleteAll, readAll }
}

test.each([[[2]], [[2, 2]]])(
  'no read is stale after a node has missed writes (nodes: %j)',
  async (nodesPerShard) => {
    const { node, putAll, deleteAll, readAll, ask, queue } = await twoCoordinators({ nodesPerShard })
    const [old] = await putAll('replaced', 'old')
    await Promise.all([putAll('deleted', 'old'), putAll('again', 'old')])
    for (const folder of ['replaced', 'deleted', 'again']) expect(await readAll(folder)).toEqual(['old'])
    await deleteAll('again')
    await node('11').stop()
    await Promise.all([
      putAll('replaced', 'new'),
      deleteAll('deleted'),
      putAll('again', 'new'),
      putAll('first', 'new'),
    ])
    await node('11').restart()
    await dueTasks(queue)

    expect(await readAll('deleted')).toEqual(['404 NoSuchKey'])
    for (const folder of ['replaced', 'again', 'first']) expect(await readAll(folder)).toEqual(['new'])
    expect(await readAll('replaced', { range: 'bytes=0-1' })).toEqual(['ne'])
    expect(await readAll('replaced', { 'if-none-match': old!.etag })).toEqual(['new'])
    for (const key of keys) {
      expect((await ask(`HEAD /photos/deleted/${key}`)).outcome).toBe('404')
      await ask(`PUT /photos/copy/${key}`, { headers: { 'x-amz-copy-source': `/photos/replaced/${key}` } })
    }
    expect(await readAll('copy')).toEqual(['new'])
  },
)

test('a read queues the repair of a node that has missed an overwrite or a delete', async () => {
  const { node, putAll, deleteAll, readAll, queue } = await twoCoordinators({ nodesPerShard: [2] })
  await Promise.all([putAll('replaced', 'old'), putAll('deleted', 'old')])
  await node('11').stop()
  await Promise.all([putAll('replaced', 'new'), deleteAll('deleted')])
  await node('11').restart()
  await dueTasks(queue)
  await Promise.all([readAll('replaced'), readAll('deleted')])
  const repaired = new Set<string>()
  await until(async () => {
    for (const { task } of await dueTasks(queue)) if (task.to === '11') repaired.add(task.path)
    return repaired.size === 2 * keys.length
  }, 'every name has a task')
})

test('a cached place is not trusted after the object has moved, unnoticed by the reader', async () => {
  const { node, putAll, deleteAll, readAll, outcome, tree, other } = await twoCoordinators({
    nodesPerShard: [1, 1],
  })
  const setWritable = async (writable: boolean) => {
    await setShardWritable(tree, { id: '2', writable })
    await until(() => other.snapshot.shards.get('2')?.readOnly === !writable, 'the change is known')
  }
  await setWritable(false)
  await Promise.all([putAll('replaced', 'old'), putAll('deleted', 'old')])
  await setWritable(true)
  for (const folder of ['replaced', 'deleted']) expect(await readAll(folder)).toEqual(['old'])
  await node('11').stop()
  await Promise.all([putAll('replaced', 'new'), putAll('deleted', 'new')])
  await deleteAll('deleted')
  await node('11').restart()
  expect(await outcome('HEAD /photos/deleted/a')).toBe('404')
  expect([await readAll('replaced'), await readAll('deleted')]).toEqual([['new'], ['404 NoSuchKey']])
})

// With 0.001 ms, each refused connection is noticed late, as on a busy machine.
test.each([100, 0.001])(
  'the first read after the only node with a write is back returns that write (recheckEveryMs: %d)',
  async (recheckEveryMs) => {
    const limits = { ...unaware, recheckEveryMs }
    const { node, putAll, readAll } = await twoCoordinators({ nodesPerShard: [2], limits })
    await putAll('x', 'old')
    await node('11').stop()
    await putAll('x', 'new')
    await node('11').restart()
    await node('12').stop()
    // The first reads notice the outage, and the next ones recheck the node.
    await readAll('x')
    await readAll('x')
    await node('12').restart()
    expect(await readAll('x')).toEqual(['new'])
  },
)

async function proxiedStore() {
  const node = await StoreNode.start()
  const proxy = await PartitionProxy.start(node.port)
  onTestFinished(() => proxy.close())
  return { proxy, url: `http://${proxy.address}` }
}

test('reads do not wait for a node that is known to be silent', async () => {
  const { proxy, url } = await proxiedStore()
  const limits = { probeAnswerMs: 300, probeAllRounds: 1, restFactor: 1 }
  const cluster = await smallS3({ nodesPerShard: [2], otherNodes: { '12': url }, limits })
  await cluster.ask('PUT /photos/a', { body: 'a' })
  proxy.set('both ways')
  await untilSeen(cluster, '12', 'down')
  // If each waited for the node's deadline, the test would time out.
  for (let count = 0; count < 50; count++) expect((await cluster.ask('GET /photos/a')).text).toBe('a')
})

test('a repeated read queries no sibling, and yet sees a write that only the sibling has', async () => {
  const stores = [await proxiedStore(), await proxiedStore()] as const
  const otherNodes = { '11': stores[0].url, '12': stores[1].url }
  const { ask, writer, queue } = await twoCoordinators({ nodesPerShard: [2], otherNodes })
  await writer.put('a', Buffer.from('0'))
  let lookups = 0
  let served = stores[0]
  let dropsWrites = false
  for (const store of stores) {
    store.proxy.onRequest = (bytes) => {
      if (bytes.includes('POST /-/blobs/head')) lookups++
      if (bytes.includes('GET /-/b/')) served = store
      // The node that serves the reads misses the write, and the reader notices nothing.
      if (dropsWrites && store === served && bytes.includes('PUT /')) bytes.write('BAD')
    }
  }
  const read = async () => (await ask('GET /photos/a')).text
  const untilLeased = async () => {
    for (let before = -1; before !== lookups; await read()) before = lookups
  }
  for (const text of ['1', '2', '3']) {
    dropsWrites = false
    await until(async () => {
      await writer.put('a', Buffer.from('old'))
      return (await dueTasks(queue)).length === 0
    }, 'both nodes have the object')
    dropsWrites = true
    let isWriting = true
    const reading = (async () => {
      while (isWriting) await read()
    })()
    await untilLeased()
    await writer.put('a', Buffer.from(text))
    isWriting = false
    expect(await read()).toBe(text)
    await reading
  }
})

test('a first read queries no sibling while the nodes are in sync, and yet sees a write that only the sibling has', async () => {
  const stores = [await proxiedStore(), await proxiedStore()] as const
  const otherNodes = { '11': stores[0].url, '12': stores[1].url }
  const { ask, writer, putAll, readAll } = await twoCoordinators({ nodesPerShard: [2], otherNodes })
  const read = async (key: string) => (await ask(`GET /photos/${key}`)).text
  const queried: string[] = []
  let dropsWrites = false
  for (const store of stores) {
    store.proxy.onRequest = (bytes) => {
      queried.push(...(bytes.toString('latin1').match(/(?<!(?:GET|PUT) \/)-\/b\/[^/]+\/first-\d+\./g) ?? []))
      if (
        dropsWrites &&
        store === stores[0] &&
        /^(?:PUT \/|POST \/-\/blobs )/.test(bytes.toString('latin1', 0, 16))
      )
        bytes.write('BAD')
    }
  }
  await Promise.all([writer.put('busy', Buffer.from('busy')), putAll('missed', 'old')])
  let isBusy = true
  const reading = (async () => {
    while (isBusy) await read('busy')
  })()
  let count = 0
  await until(async () => {
    const key = `first-${count++}.`
    await writer.put(key, Buffer.from('first'))
    queried.length = 0
    expect(await read(key)).toBe('first')
    return !queried.some((name) => name.endsWith(key))
  }, 'a first read needs no query')
  dropsWrites = true
  await putAll('missed', 'new')
  expect(await readAll('missed')).toEqual(['new'])
  isBusy = false
  await reading
})
