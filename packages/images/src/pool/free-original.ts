import { collectGarbage, spareMemoryBytes } from '@backpack/system'
import type { Priority } from './priority.js'
import { keptBytesMax } from './original-memory.js'

/** With this much to spare, the copies keep no job from running. */
const ampleBytes = 2 * 1024 ** 3

/**
 * Frees this process's copies of a large original after its job, if memory is short. V8 collects garbage when more is allocated, but the
 * pool reads no further original while that garbage fills the memory.
 */
export async function freeOriginal(
  { originalBytes = 0 }: Priority,
  spareBytes: () => number = spareMemoryBytes,
): Promise<void> {
  if (originalBytes > keptBytesMax && spareBytes() < ampleBytes) await collectGarbage()
}
