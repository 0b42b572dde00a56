// The latest uploads of a bucket. The stores find them by time in their change indexes, so the size of the bucket does not matter.
import type { LatestUpload } from '@backpack/console'
import { compareCodePoints, msOfVersion } from '@backpack/protocol'
import * as z from 'zod'
import type { ConsoleCall } from './call.js'
import { withHistory } from './history.js'

const uploadsMax = 500

/** The current objects that were written last, the newest first. */
export function listLatest(call: ConsoleCall): Promise<LatestUpload[]> {
  return withHistory(
    call,
    z.strictObject({}),
    async (bucket, { signal }) => {
      const shards = bucket.model().shards.length || 1
      // The first attempt asks each shard for its share, which is too little if only some shards take the uploads.
      for (let newest = Math.ceil(uploadsMax / shards); ; newest *= 2) {
        const history = await bucket.history({ newest, sinceMs: 0, signal })
        const found: LatestUpload[] = []
        for await (const { name: key, versions } of history) {
          const { photo, version } = versions[0]
          if (photo === undefined) continue
          found.push({ key, etag: photo.etag, sizeBytes: photo.sizeBytes, writtenAtMs: msOfVersion(version) })
        }
        const { omittedUntilMs } = history
        const covered = found.filter(({ writtenAtMs }) => writtenAtMs > omittedUntilMs)
        if (omittedUntilMs > 0 && covered.length < uploadsMax && newest < 2 * uploadsMax) continue
        return covered
          .sort((one, other) => other.writtenAtMs - one.writtenAtMs || compareCodePoints(other.key, one.key))
          .slice(0, uploadsMax)
      }
    },
    'uploads',
  )
}
