import {
  addBucket,
  changeCopyRecord,
  planEarlyMiss,
  emptyCopyRecord,
  type EpochRecord,
  epochRecordCodec,
  markIncomplete,
  setStoreUuid,
  treePaths,
  watchCluster,
} from '@backpack/cluster-model'
import { codeOf, messageOf } from '@backpack/protocol'
import { Jobs, silentLog } from '@backpack/system'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { randomUUID } from 'node:crypto'
import { expect, onTestFinished, test } from 'vitest'
import { ClusterClock } from '../../../src/core/clock/cluster-clock.js'
import {
  type DeletionLevel,
  findUnreachable,
  mayBeSuperseded,
  requireComplete,
} from '../../../src/core/consistency/completeness.js'
import type { ConsistencyContext } from '../../../src/core/consistency/consistency-context.js'
import { IncompleteNodes } from '../../../src/core/consistency/incomplete-nodes.js'
import { IncompleteShards } from '../../../src/core/consistency/incomplete-shards.js'
import { ModelVersion } from '../../../src/core/consistency/model-version.js'
import { resolveLimits } from '../../../src/core/limits.js'
import { NodeHealth } from '../../../src/core/nodes/node-health.js'
import { CurrentCopies } from '../../../src/core/consistency/current-copies.js'

/** What is known about node 11 or its shard. */
interface Evidence {
  readonly storeClocksAheadMs?: number
  readonly hasMissed?: boolean
  readonly hasTask?: boolean
  readonly record?: EpochRecord
  readonly isShardIncomplete?: boolean
  readonly hasOtherUuid?: boolean
  readonly isStopped?: boolean
}

const ok = 'ok'
const refused = 'refused'
const clocks = "The stores are unreachable, or their clocks differ from this machine's"
const node = 'Store 11 is incomplete until it has been repaired'
const shard = 'Shard 1 is incomplete until it has been repaired'

// The results are those of: a read without node 12, a read without shard 2, part cleanup, expiry, bucket removal.
test.each<[string, Evidence, string[]]>([
  ['nothing is wrong', {}, [ok, ok, ok, ok, ok]],
  ['the clocks differ', { storeClocksAheadMs: 60_000 }, [ok, ok, clocks, clocks, ok]],
  ['a store has missed a write', { hasMissed: true }, [refused, ok, ok, ok, ok]],
  ['a store has a task from before the record', { hasTask: true }, [refused, ok, ok, ok, ok]],
  ['a store is recorded as wiped', { record: { problem: 'emptied' } }, [refused, ok, node, node, shard]],
  ['a store was never compared', { record: { problem: 'new' } }, [refused, ok, node, node, ok]],
  ['a shard has missed a write', { isShardIncomplete: true }, [ok, refused, ok, shard, shard]],
  ['only the epochs show a loss', { record: { run: 'an epoch that is lost' } }, [refused, ok, ok, ok, shard]],
  ['only the UUID shows a loss', { hasOtherUuid: true }, [ok, ok, ok, ok, shard]],
  ['a store has stopped unnoticed', { isStopped: true }, [ok, ok, ok, ok, 'Store 11 does not respond']],
])('each level of completeness when %s', async (_, evidence, expected) => {
  const context = await contextWith(evidence)
  const { shards } = context.watch.snapshot
  const [first, second] = [shards.get('1')!, shards.get('2')!]
  const responses = first.nodes.map((each) => ({ node: each }))
  const deletion = (level: DeletionLevel) =>
    requireComplete({ context, bucketName: 'photos' }, level).then(
      () => ok,
      (error: unknown) => (codeOf(error) === 'NODES_AWAY' ? messageOf(error) : error),
    )
  expect([
    (await findUnreachable(context, [first], responses.slice(0, 1), emptyCopyRecord)).unreachable.length === 0
      ? ok
      : refused,
    (await mayBeSuperseded(context, first, [second])) ? refused : ok,
    await deletion('part cleanup'),
    await deletion('expiry'),
    await deletion('bucket removal'),
  ]).toEqual(expected)
  // Whatever the evidence, a read relies on a shard if all its nodes respond, and not if none does.
  expect(await findUnreachable(context, [first, second], responses, emptyCopyRecord)).toEqual({
    unreachable: [second],
  })
  expect(await mayBeSuperseded(context, first, [])).toBe(false)
})

/** The components that completeness uses, for a bucket with the shards 1 (nodes 11 and 12) and 2. No replicator runs. */
async function contextWith(evidence: Evidence): Promise<ConsistencyContext> {
  const cluster = await LocalCluster.start({ shards: { 1: ['11', '12'], 2: ['21'] } })
  const { tree, nodes } = cluster
  await addBucket(tree, { name: 'photos', namespace: 'photos' })
  if (evidence.record !== undefined) {
    await tree.create(treePaths.lineage, Buffer.alloc(0))
    await tree.create(`${treePaths.lineage}/11`, epochRecordCodec.encode(evidence.record))
  }
  if (evidence.isShardIncomplete === true) await markIncomplete(tree, '1', 0)
  if (evidence.hasOtherUuid === true) await setStoreUuid(tree, '11', randomUUID())
  if (evidence.isStopped === true) await cluster.store('11').stop()
  const health = new NodeHealth()
  const limits = resolveLimits({})
  const watch = await watchCluster(tree)
  const first = watch.snapshot.shards.get('1')!
  if (evidence.hasMissed === true)
    await changeCopyRecord(tree, (record) =>
      planEarlyMiss(record, { shard: first, nodes: first.nodes.slice(1) }),
    )
  if (evidence.hasTask === true) await cluster.queue.push([cluster.copyTask('a', { from: ['12'], to: '11' })])
  const clock = new ClusterClock({ watch, limits, poll: () => Promise.resolve() })
  for (const id of watch.snapshot.servers.keys()) {
    const fromMs = performance.now()
    const clockMs = Date.now() + (evidence.storeClocksAheadMs ?? 0)
    clock.note(id, { clockMs, fromMs, toMs: performance.now() })
  }
  const model = new ModelVersion({ tree, watch, limits, fetchDigests: () => Promise.resolve(undefined) })
  const incompleteNodes = new IncompleteNodes(tree)
  const incompleteShards = await IncompleteShards.open({ tree, jobs: new Jobs(silentLog) })
  onTestFinished(async () => {
    watch.close()
    incompleteNodes.close()
    await incompleteShards.close()
  })
  const context = { tree, watch, nodes, health, limits, clock, model, incompleteNodes, incompleteShards }
  const currentCopies = await CurrentCopies.open({
    ...context,
    queue: cluster.queue,
    jobs: new Jobs(silentLog),
    log: silentLog,
  })
  onTestFinished(() => currentCopies.close())
  return { ...context, currentCopies } as Partial<ConsistencyContext> as ConsistencyContext
}
