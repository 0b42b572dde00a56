// What the record of a removed bucket keeps of its access, so that nothing publishes its private objects after it has returned. Pure.
import { excludesPublicAccess } from '../../private-originals.js'
import { keptPublicBytesMax, type RemovedBucket, recordedSettingsOf } from '../../removed-buckets.js'
import type { BucketEntry } from '../../schema/acl-schemas.js'
import type { ClusterModel } from '../read-model.js'
import { closingEntryOf } from './access-lists.js'
import { rightsOfEntry } from './public-access.js'

export function privacyOf(entry: BucketEntry): RemovedBucket['privacy'] {
  const { objectAcls, keptPublic, publicVariants, requiredMark } = entry
  const isTooLong = Buffer.byteLength(JSON.stringify(keptPublic ?? [])) > keptPublicBytesMax
  return {
    wasPublic: rightsOfEntry(entry).some(
      ({ kind, patterns }) => (kind === 'read' || kind === 'write') && patterns.includes('*'),
    ),
    ...(objectAcls !== undefined
      ? { objectAcls, keptPublic: isTooLong ? [] : keptPublic }
      : publicVariants && { hasPrivateOriginals: true, requiredMark }),
  }
}

/** For a new entry with the namespace of `removed`. */
export function withPrivacy(model: ClusterModel, created: BucketEntry, removed: RemovedBucket): BucketEntry {
  const entry: BucketEntry = { ...created, ...recordedSettingsOf(removed) }
  // A start then takes --public-read for an option that it has applied already.
  if (removed.privacy?.wasPublic !== true) entry.publicRead = true
  if (entry.acl.length === 0 && excludesPublicAccess(entry)) entry.acl = closedListOf(model)
  return entry
}

/** It admits nobody, whereas an empty list admits everybody. */
export function closedListOf(model: ClusterModel): BucketEntry['acl'] {
  return [closingEntryOf(model)]
}
