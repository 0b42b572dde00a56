import {
  changeCopyRecord,
  copyRecordCodec,
  planMissedWrite,
  readCopyRecord,
  requestRepair,
  treePaths,
} from '@backpack/cluster-model'
import { silentLog } from '@backpack/system'
import type { StoreNode } from '@backpack/test-cluster/store-node'
import { until } from '@backpack/test-cluster/until'
import { expect, test } from 'vitest'
import { begin, snapshotOf } from './repair/loop-of-stores.js'
import { startNodes } from './repair/store-nodes.js'

/** A shard whose nodes are all current, and the replicator that leads it. */
async function comparedShard(nodeCount: number) {
  const stores = await startNodes(nodeCount)
  const { start, openTree, watch } = await begin(stores)
  const nodes = stores.map(({ id, host, port, url, path }) => ({ id, host, port, url, localDirectory: path }))
  watch.snapshot = snapshotOf({ '1': nodes })
  const tree = await openTree()
  const warnings: unknown[] = []
  const log = { ...silentLog, warn: (...fields: unknown[]) => void warnings.push(fields.at(-1)) }
  const { loop, reports } = start(tree, { log })
  const isCurrent = async () => (await readCopyRecord(tree)).stores['2']?.state === 'current'
  await until(
    async () =>
      (await isCurrent()) &&
      loop.running.length === 0 &&
      stores.every(({ store }) => store.lineage.report().node !== undefined),
    'the first comparison has ended',
  )
  const recordHolders = (ids: readonly string[]) => {
    const holders = {
      shard: watch.snapshot.shards.get('1')!,
      nodes: nodes.filter(({ id }) => ids.includes(id)),
    }
    return changeCopyRecord(tree, (record) => planMissedWrite(record, holders, Date.now())!)
  }
  const beginDrain = () => {
    const shard = { ...watch.snapshot.shards.get('1')!, nodes: nodes.slice(1), leaving: nodes.slice(0, 1) }
    watch.snapshot = { ...watch.snapshot, shards: new Map([['1', shard]]) }
  }
  return { stores, tree, reports, warnings, beginDrain, isCurrent, recordHolders }
}

test('a node that is computing its sums becomes current by them, without a full comparison', async () => {
  const { stores, reports, isCurrent, recordHolders } = await comparedShard(2)
  // The scan lasts for eight checks of half a second each. Without progress, a repair would begin after five.
  const { leases } = (stores[1] as StoreNode).store
  const report = leases.report.bind(leases)
  let scanSteps = 0
  leases.report = (after) =>
    ++scanSteps > 8 ? report(after) : { ...report(after), sums: undefined, scanSteps }
  const repairs = reports.length
  await recordHolders(['1'])
  await until(isCurrent, 'the node is current')
  expect(scanSteps).toBeGreaterThan(8)
  expect(reports).toHaveLength(repairs)
})

//   replicator   finds the outdated node 2 equal to its source, node 1, and is about to mark it as joining
//   C1           writes x only to `holder`, records any other current node as outdated, and acknowledges
//   replicator   would record node 2 as current, although it lacks x
test.each([
  ['reaches only the source', { current: ['1'], holder: '1' }],
  ['makes the source outdated', { current: ['1', '3'], holder: '3' }],
])(
  'if a write just before a join %s, the node becomes current only with it',
  async (_, { current, holder }) => {
    const { stores, tree, isCurrent, recordHolders } = await comparedShard(current.length + 1)
    const nodeOf = (nodeId: string) => stores.find(({ id }) => id === nodeId)!
    const name = '-/b/photos/x'
    let isWritten = false
    let whenCurrent: Buffer | undefined
    const set = tree.set.bind(tree)
    tree.set = async (path, data, version) => {
      const entry =
        path === treePaths.currentCopies ? copyRecordCodec.decode(path, data).stores['2'] : undefined
      if (entry?.joining !== undefined && !isWritten) {
        isWritten = true
        await nodeOf(holder).store.put(name, Buffer.from('acknowledged'))
        await recordHolders([holder])
      }
      if (entry?.state === 'current' && !(await isCurrent())) whenCurrent = await nodeOf('2').read(name)
      return set(path, data, version)
    }
    await recordHolders(current)
    await until(isCurrent, 'the node is current')
    expect(whenCurrent?.toString()).toBe('acknowledged')
  },
)

/** Records node 1 as the only current node. Returns what node 2 has at the moment when it becomes current again. */
async function contentOnceCurrent(
  { stores, tree, isCurrent, recordHolders }: Awaited<ReturnType<typeof comparedShard>>,
  name: string,
) {
  let content: Buffer | undefined
  const set = tree.set.bind(tree)
  tree.set = async (path, data, version) => {
    const entry =
      path === treePaths.currentCopies ? copyRecordCodec.decode(path, data).stores['2'] : undefined
    if (entry?.state === 'current' && !(await isCurrent())) content = await stores[1]!.read(name)
    return set(path, data, version)
  }
  await recordHolders(['1'])
  await until(isCurrent, 'the node is current')
  return content?.toString()
}

//   replicator   lists the acknowledged x=2 on node 1, and remembers only its fingerprint
//   C1           sends x=3 to node 1, and is killed
//   replicator   lists x=1 on node 2, finds x=3 on node 1, and leaves the name to that writer
test.each([
  ['records the name', false],
  ['has lost its first record', true],
])(
  'if failed writes replace a version during every repair, and the source %s, the node becomes current only with one of them',
  async (_, isRecordLost) => {
    const shard = await comparedShard(2)
    const [source, outdated] = shard.stores as [StoreNode, StoreNode]
    const name = '-/b/photos/x'
    await outdated.store.put(name, Buffer.from('old'), { version: 2n })
    await source.store.put(name, Buffer.from('acknowledged'), { version: 4n })
    const { digests } = outdated.store
    const pages = digests.pages.bind(digests)
    let failedWrites = 0n
    digests.pages = async function* (options) {
      await source.store.put(name, Buffer.from('failed'), { version: 4n + 2n * ++failedWrites })
      if (isRecordLost && failedWrites === 1n) source.store.leases.replaced.begin('another repair')
      yield* pages(options)
      await outdated.store.put(`-/b/photos/y${failedWrites}`, Buffer.from('failed'))
    }
    // The node with the most differences is listed second.
    await outdated.store.put('-/b/photos/y', Buffer.from('failed'))
    expect(await contentOnceCurrent(shard, name)).toBe('failed')
    expect(shard.warnings.join().includes('stay outdated until the next repair')).toBe(isRecordLost)
  },
)

test('a node gets an acknowledged version although failed writes replace it on a third node during the repair', async () => {
  const shard = await comparedShard(3)
  const [source, outdated, third] = shard.stores as [StoreNode, StoreNode, StoreNode]
  const name = '-/b/photos/x'
  await outdated.store.put(name, Buffer.from('old'), { version: 2n })
  await source.store.put(name, Buffer.from('acknowledged'), { version: 4n })
  await third.store.put(name, Buffer.from('failed'), { version: 6n })
  const { digests } = third.store
  const pages = digests.pages.bind(digests)
  let listings = 0
  digests.pages = async function* (options) {
    if (++listings === 2) await third.store.put(name, Buffer.from('failed again'), { version: 8n })
    yield* pages(options)
  }
  expect(await contentOnceCurrent(shard, name)).toBe('failed again')
})

/** Node 2 is stopped, and has missed a write just before node 1 began to leave. */
async function shardWithLeavingSource(name: string) {
  const shard = await comparedShard(2)
  const [source, outdated] = shard.stores as [StoreNode, StoreNode]
  await outdated.stop()
  await source.store.put(name, Buffer.from('acknowledged'))
  await shard.recordHolders(['1'])
  shard.beginDrain()
  return { ...shard, source, outdated }
}

test('a node catches up by itself although the only current node is leaving', async () => {
  const { outdated, isCurrent } = await shardWithLeavingSource('-/b/photos/x')
  await outdated.restart()
  await until(isCurrent, 'the node is current')
  expect((await outdated.read('-/b/photos/x'))?.toString()).toBe('acknowledged')
})

test('a leaving node that has lost its disk makes no node current', async () => {
  const { source, outdated, tree, reports, isCurrent } = await shardWithLeavingSource('-/b/photos/x')
  await source.restartEmpty()
  await outdated.restart()
  const repair = async () => {
    const repairs = reports.length
    await requestRepair(tree, { shard: '1', node: undefined, dryRun: false }, { mayJoin: false })
    await until(() => reports.length > repairs, 'the nodes are compared')
  }
  await until(async () => {
    await repair()
    return (await readCopyRecord(tree)).stores['1']?.state !== 'current' || isCurrent()
  }, 'the record has changed')
  // The second repair begins when the first has changed the record.
  await repair()
  await repair()
  expect(await isCurrent()).toBe(false)
})
