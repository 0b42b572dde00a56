import type { ServerNode } from '@backpack/cluster-model'
import { compactWithGarbage } from '@backpack/test-cluster/compact-with-garbage'
import { LocalCluster } from '@backpack/test-cluster/local-cluster'
import { randomBytes } from 'node:crypto'
import { closeSync, openSync, readdirSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mergeVersions } from '../../../../src/core/history/versions/merge-versions.js'
import { openVersion } from '../../../../src/core/history/versions/open-version.js'
import type { BucketScope } from '../../../../src/core/bucket/objects/bucket-scope.js'

const name = '-/b/photos/cat'

/** Two stores on which `cat` was deleted. `isIntact` reads its last version. */
async function deletedCat(sizeBytes: number) {
  const cluster = await LocalCluster.start({ store: { keepDeletedMs: 3_600_000, compactGraceMs: 0 } })
  const [data, sinceMs] = [randomBytes(sizeBytes), Date.now()]
  const version = BigInt(sinceMs) << 16n
  const sources = []
  for (const node of cluster.stores.values()) {
    const { location } = await node.store.put(name, data, { version })
    await node.store.delete(name, { version: version + 0x1_0000n })
    const { names } = await cluster.nodes.history.page(node, { prefix: name, sinceMs, bytesMax: 1 })
    const server = { id: node.id, url: node.url } as ServerNode
    sources.push({ ...names.next().value!, node: server, shardId: '1', keepDeletedMs: undefined, location })
  }
  const { earlier } = mergeVersions(sources, { name: 'cat', sinceMs, emptiedAtMs: 0, isComplete: true })!
  const context = {
    nodes: cluster.nodes,
    model: { send: (request: () => unknown) => request() },
    isUp: () => true,
  }
  const { offsetBytes, lengthBytes } = sources[0]!.location
  return {
    cluster,
    isIntact: async () => {
      const body = await openVersion({ context } as unknown as BucketScope, earlier!)
      const chunks: Uint8Array[] = []
      for await (const chunk of body instanceof Uint8Array ? [body] : body) chunks.push(chunk)
      return Buffer.concat(chunks).equals(data)
    },
    damage: (id: string) => {
      const folder = join(cluster.store(id).path, 'volumes')
      const [first = ''] = readdirSync(folder)
        .filter((each) => each.endsWith('.volume'))
        .sort()
      const file = openSync(join(folder, first), 'r+')
      writeSync(file, 'damaged', offsetBytes + lengthBytes - 100)
      closeSync(file)
    },
  }
}

test.each([1_000, 3_000_000])(
  'a damaged version of %i bytes comes from the other node',
  async (sizeBytes) => {
    const { isIntact, damage } = await deletedCat(sizeBytes)
    damage('1')
    expect(await isIntact()).toBe(true)
    damage('2')
    await expect(isIntact()).rejects.toMatchObject({ details: { code: 'VERSION_GONE' } })
  },
)

test('a version that compaction has moved is searched, and an unreachable one is not called gone', async () => {
  const { cluster, isIntact } = await deletedCat(1_000)
  await cluster.store('1').stop()
  await compactWithGarbage(cluster.store('2').store)
  expect(await isIntact()).toBe(true)
  await cluster.store('2').stop()
  await expect(isIntact()).rejects.toMatchObject({ code: 'NODES_AWAY' })
})
