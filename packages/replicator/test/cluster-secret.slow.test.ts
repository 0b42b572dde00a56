// A replicator with stores that require the cluster secret.
import { requestRepair, setStoreUuid } from '@backpack/cluster-model'
import { until } from '@backpack/test-cluster/until'
import { hashOf, LocalCluster } from '@backpack/test-cluster/local-cluster'
import { describe, expect, test } from 'vitest'
import { patternBytes } from '@backpack/test-cluster/pattern-bytes'
import { replicatorLimits } from '../src/limits.js'

const streamedBytes = replicatorLimits.memoryBodyBytesMax + 1
const clusterSecret = 'the secret of this cluster'
const daemon = { clusterSecret, refuseUnsignedReads: true }

/** Set as a coordinator sets it: without one, stores refuse signed requests. */
function versionOfNow(): string {
  return (BigInt(Date.now()) << 16n).toString(16).padStart(16, '0')
}

describe.each([
  { sizeBytes: 4, known: false },
  { sizeBytes: 4, known: true },
  { sizeBytes: streamedBytes, known: false },
  { sizeBytes: streamedBytes, known: true },
])(
  'with the secret a blob of $sizeBytes bytes, the UUIDs of the stores known: $known',
  ({ sizeBytes, known }) => {
    test('is copied with its type, and then deleted', async () => {
      const cluster = await LocalCluster.start({ daemon, clusterSecret })
      for (const [id, { store }] of known ? cluster.stores : []) {
        await setStoreUuid(cluster.tree, id, store.uuid ?? '')
      }
      await cluster.replicate({ clusterSecret })
      const bytes = patternBytes(sizeBytes, 1)
      const version = versionOfNow()
      await cluster.put('1', 'pets/cat ü?x', bytes, { contentType: 'image/gif', version })
      await cluster.queue.push([cluster.copyTask('pets/cat ü?x', { version })])
      await cluster.drained()
      expect(await cluster.read('2', 'pets/cat ü?x')).toMatchObject({
        hash: hashOf(bytes),
        contentType: 'image/gif',
        version,
      })
      const tombstone = (BigInt(`0x${version}`) + 65_536n).toString(16).padStart(16, '0')
      const task = cluster.copyTask('pets/cat ü?x', { version: tombstone })
      await cluster.nodes.delete(cluster.store('1'), task.path, tombstone)
      await cluster.queue.push([{ ...task, op: 'delete' }])
      await cluster.drained()
      expect(await cluster.read('2', 'pets/cat ü?x')).toBe('deleted')
    })
  },
)

test('with the secret a node is repaired by its digests', async () => {
  const cluster = await LocalCluster.start({ daemon, clusterSecret })
  await cluster.put('1', 'missed', patternBytes(1_000, 1), { version: '0196f0a1b2c30001' })
  const replicator = await cluster.replicate({
    clusterSecret,
    repairEveryMs: 50,
    repairLimits: { settleMs: 100, lookEveryMs: 20 },
  })
  await until(async () => (await replicator.stats()).repaired > 0, 'the node has what it missed')
  expect(await cluster.read('2', 'missed')).toMatchObject({ version: '0196f0a1b2c30001' })
})

describe('a store with a new disk, while the model has the UUID of the old one', () => {
  async function startWithOldUuid() {
    const cluster = await LocalCluster.start({ daemon: { clusterSecret }, clusterSecret })
    await setStoreUuid(cluster.tree, '1', cluster.store('1').store.uuid ?? '')
    await setStoreUuid(cluster.tree, '2', '00000000-0000-4000-8000-000000000000')
    await cluster.put('1', 'missed', patternBytes(1_000, 1), { version: '0196f0a1b2c30001' })
    // Scheduled repairs come too late for this test, and so does the retry of a failed one.
    const options = { repairEveryMs: 2 ** 40, repairLimits: { lookEveryMs: 20 } }
    const limits = { pauseMsMin: 3_600_000, pauseMsMax: 3_600_000 }
    const replicator = await cluster.replicate({ clusterSecret, limits, ...options })
    // Another photo, so that only a repair can bring the missed one.
    await cluster.upload('refused', patternBytes(1_000, 2), { version: versionOfNow() })
    await until(
      async () => (await replicator.stats()).awayNodes.includes('2'),
      'the store has refused a copy',
    )
    const isRepaired = () =>
      until(async () => (await replicator.stats()).repaired > 0, 'the node has what it missed')
    return { cluster, isRepaired }
  }

  test('is repaired on request', async () => {
    const { cluster, isRepaired } = await startWithOldUuid()
    await requestRepair(cluster.tree, { shard: '1', node: '2', dryRun: false })
    await isRepaired()
    expect(await cluster.read('2', 'missed')).toMatchObject({ version: '0196f0a1b2c30001' })
  })

  test('is repaired as soon as a coordinator has noticed', async () => {
    const { cluster, isRepaired } = await startWithOldUuid()
    await until(async () => (await cluster.tree.get('/lineage/1')) !== undefined, 'the shard is watched')
    await setStoreUuid(cluster.tree, '2', cluster.store('2').store.uuid ?? '')
    await isRepaired()
    expect(await cluster.read('2', 'missed')).toMatchObject({ version: '0196f0a1b2c30001' })
  })
})

test.each([
  ['no secret', {}],
  ['another secret', { clusterSecret: 'the secret of another' }],
])('with %s nothing is written, and the task stays queued', async (_, options) => {
  const cluster = await LocalCluster.start({ daemon: { clusterSecret }, clusterSecret })
  const wrong = await cluster.replicate({
    ...options,
    limits: { pauseMsMin: 20, pauseMsMax: 40, attemptsMax: 1 },
  })
  await cluster.upload('a', patternBytes(1_000, 1), { version: versionOfNow() })
  await until(async () => (await wrong.stats()).awayNodes.includes('2'), 'the target is left alone')
  expect(await cluster.read('2', 'a')).toBeUndefined()
  expect((await cluster.queue.figures()).total).toBe(1)
  await wrong.close()
  await cluster.replicate({ clusterSecret })
  await cluster.drained()
  expect(await cluster.read('2', 'a')).toMatchObject({ hash: hashOf(patternBytes(1_000, 1)) })
  expect((await cluster.queue.figures()).parked).toBe(0)
})

test('a secret that is too short is refused, and not shown', async () => {
  const cluster = await LocalCluster.start()
  const refused = cluster.replicate({ clusterSecret: 'tooshort' })
  await expect(refused).rejects.toMatchObject({ code: 'INVALID_OPTIONS' })
  await expect(refused).rejects.not.toThrow('tooshort')
})
