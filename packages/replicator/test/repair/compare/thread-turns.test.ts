// In a server, the stores respond to the replicator without any wait. The reads of clients need turns of the event loop all the same.
import { storeStats } from '@backpack/test-cluster/store-stats'
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { compareShards } from '../../../src/repair/compare/compare-shards.js'
import { formatBucket } from '../../../src/repair/compare/digest-lines.js'
import { lookUpNeedles } from '../../../src/repair/compare/look-up-needles.js'
import { readDigest } from '../../../src/repair/compare/query-digests.js'

const lineCount = 1_000
const query = { beforeMs: 2 ** 48, signal: new AbortController().signal }
const nodeOf = (id: string) => ({ id, url: `http://${id}.invalid` }) as never
const linesOf = (lineAt: (at: number) => object) =>
  Readable.from([
    Buffer.from(Array.from({ length: lineCount }, (_, at) => `${JSON.stringify(lineAt(at))}\n`).join('')),
  ])

/** Each step blocks the thread for 0.1 ms. */
function stepCounter() {
  const steps = { total: 0, mostInOneTurn: 0 }
  let inTurn = 0
  const step = () => {
    if (inTurn++ === 0) setImmediate(() => (inTurn = 0))
    steps.total++
    steps.mostInOneTurn = Math.max(steps.mostInOneTurn, inTurn)
    for (const endMs = performance.now() + 0.1; performance.now() < endMs;);
  }
  return { steps, step }
}

test('a digest that arrives at once is read in many turns', async () => {
  const sum = { count: 1, sum: '0'.repeat(16) }
  const getStream = async () => linesOf((at) => ({ bucket: formatBucket(at), live: sum, tombstones: sum }))
  const { steps, step } = stepCounter()
  await readDigest({ ...query, nodes: { getStream } }, nodeOf('a'), step)
  expect(steps.total).toBe(lineCount)
  expect(steps.mostInOneTurn).toBeLessThanOrEqual(128)
})

test('names that a sibling lacks are looked up in many turns', async () => {
  const { steps, step } = stepCounter()
  async function peek() {
    step()
    return { outcome: 'missing' }
  }
  const needles = Array.from({ length: lineCount }, (_, at) => ({ name: `${at}` }))
  await lookUpNeedles({ ...query, nodes: { peek } as never }, nodeOf('a'), needles as never)
  expect(steps.total).toBe(lineCount)
  expect(steps.mostInOneTurn).toBeLessThanOrEqual(250)
})

test('names that another shard lacks are looked up in many turns', async () => {
  const needle = { version: '0000000000010000', checksum: '00000000', tombstone: false }
  const { steps, step } = stepCounter()
  const nodes = {
    getJson: async () => storeStats({ losses: [] }),
    getStream: async () => linesOf((at) => ({ name: `-/b/photos/${at}`, ...needle })),
    async lookUp() {
      step()
      return { outcome: 'missing' }
    },
  }
  const shards = ['a', 'b'].map((id) => ({ id, nodes: [nodeOf(id)] }))
  const bucket = { name: 'photos', namespace: 'photos', shards, writableAtMs: new Map() }
  await compareShards(shards[0] as never, {
    ...query,
    nodes: nodes as never,
    snapshot: { buckets: new Map([['photos', bucket as never]]) },
    record: { stores: {} },
    spans: [[0, 1]],
    missedFromMs: Number.POSITIVE_INFINITY,
    withRetained: false,
    dryRun: true,
  })
  expect(steps.total).toBe(lineCount)
  expect(steps.mostInOneTurn).toBeLessThanOrEqual(128)
})
