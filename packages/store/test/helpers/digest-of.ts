// The digest of index records, as a store makes it from its logs.
import { hourOf } from '../../src/replication/digest/volume-hours.js'
import { type DigestBucket, DigestSums } from '../../src/replication/digest/digest-sums.js'
import { encodeRecord, IndexCursor, type IndexRecord } from '../../src/engine/volume/index-format.js'
import type { VolumeFormat } from '../../src/engine/volume/superblock.js'

export function digestOf(records: readonly IndexRecord[], format: VolumeFormat = 2): DigestBucket[] {
  const sums = new DigestSums()
  const cursor = new IndexCursor()
  for (const one of records) {
    cursor.visitAll({ format, bytes: encodeRecord(one, format), start: 0, count: 1 }, () =>
      sums.add(cursor, {
        hour: hourOf(cursor.versionMs),
        nameHash: cursor.nameChecksum,
        deleted: one.tombstone,
      }),
    )
  }
  return [...sums.buckets()]
}
