// Looks up the erasure records that cover a name. For most names, the key map shows without a read that there is none.
import { erasureRecordsFor } from '@backpack/protocol'
import type { BlobFinder } from '../../engine/blob/blob-finder.js'

/** The names of the records that the store may have. */
export function possibleErasuresOf(finder: Pick<BlobFinder, 'isUnknown'>, name: string): Buffer[] {
  return erasureRecordsFor(name)
    .map((record) => Buffer.from(record))
    .filter((record) => !finder.isUnknown(record))
}

/** The versions of the records, the lowest first. Each has erased what the name had before it. Throws like BlobFinder.present(). */
export async function erasuresOf(
  finder: Pick<BlobFinder, 'isUnknown' | 'present'>,
  name: string,
): Promise<bigint[]> {
  const versions: bigint[] = []
  for (const record of possibleErasuresOf(finder, name)) {
    const present = await finder.present(record)
    if (present?.live === true) versions.push(present.rank.version)
  }
  return versions.sort((one, other) => (one < other ? -1 : 1))
}
