import { Store } from '@backpack/store/internal'
import { silentLog } from '@backpack/system'

/**
 * Counts the photos that a stopped store has lost or knows to be damaged, including those of a volume that was shortened since it ran.
 * It reads the index logs as a start does, but takes no lock and changes nothing. Throws the errors of Store.open().
 */
export async function countDamaged(path: string): Promise<number> {
  await using store = await Store.open({ path, readOnly: true, log: silentLog })
  return (await store.stats()).damagedBlobs.count
}
