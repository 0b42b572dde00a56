import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import {
  addServer,
  addShard,
  declareBuckets,
  initCluster,
  openTree,
  setShardWritable,
} from '../../src/index.js'
import { bucketsMapCodec } from '../../src/znode-codec.js'

test('ten times the buckets of a declaration cost at most twelve times the encoding', async () => {
  await using tree = await openTree({ file: join(temporaryDirectory(), 'cluster.json') })
  await initCluster(tree, { queueKey: 'queue', queueServers: [] })
  await addServer(tree, { id: '1', url: 'http://127.0.0.1:1', ifExists: 'refuse' })
  await addShard(tree, { id: '1', nodes: ['1'], capacityBytes: 9, ifExists: 'refuse' })
  await setShardWritable(tree, { id: '1', writable: true })
  const encode = vi.spyOn(bucketsMapCodec, 'encode')
  onTestFinished(() => encode.mockRestore())
  async function encodedEntries(length: number): Promise<number> {
    encode.mockClear()
    const buckets = Array.from({ length }, (_, at) => ({ name: `shop-${at}`, settings: [{ quotaBytes: 9 }] }))
    await declareBuckets(tree, { buckets }, { dryRun: true })
    return encode.mock.calls.reduce((sum, [map]) => sum + map.size, 0)
  }
  const few = await encodedEntries(10)
  expect(few).toBeGreaterThan(0)
  expect(await encodedEntries(100)).toBeLessThanOrEqual(12 * few)
})
