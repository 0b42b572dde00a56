// The S3 checksums of parts. Listings do not have them, so they are looked up where they are needed.
import { ClusterError } from '@backpack/protocol'
import pMap from 'p-map'
import type { BucketScope } from '../objects/bucket-scope.js'
import type { ListedPhoto } from '../objects/bucket.js'
import { findName, liveIn } from '../../consistency/find-name.js'
import { listedPhotoOf } from '../objects/photo-of.js'

const lookupsAtOnce = 64

/** The same parts with all their attributes. Their names are relative to `folder`. Throws NODES_AWAY and PART_INVALID. */
export function withChecksums<Part extends ListedPhoto>(
  scope: BucketScope,
  folder: string,
  parts: readonly Part[],
): Promise<Part[]> {
  const lookUp = async (part: Part): Promise<Part> => {
    // A part never changes, so any copy will do.
    const live = liveIn(await findName(scope, folder + part.name, 'write'))
    if (live === undefined) throw new ClusterError('PART_INVALID', 'A part of the upload has been removed')
    return { ...part, attributes: listedPhotoOf(part.name, live.shard.id, live.blob).attributes }
  }
  return pMap(parts, lookUp, { concurrency: lookupsAtOnce })
}
