// Compaction leaves a volume alone if the trash retains all that was replaced in it. Tests that need needles to move use this.
import type { Store } from '@backpack/store'
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'

const yearMs = 365 * 86_400_000

/** Adds a blob that was overwritten a year ago, and compacts. The volume for small blobs is gone afterwards, if there is no grace period. */
export async function compactWithGarbage(store: Pick<Store, 'put' | 'compact' | 'head'>): Promise<void> {
  const name = `garbage/${randomUUID()}`
  const version = BigInt(Date.now() - yearMs) << 16n
  const { location } = await store.put(name, Buffer.alloc(20_000), { version })
  await store.put(name, Buffer.alloc(1), { version: version + 0x1_0000n })
  await store.compact({ garbageRatioMin: 0.000_1 })
  assert.notEqual((await store.head(name))?.location.volumeId, location.volumeId, 'nothing was compacted')
}
