// Queues the event of a change. Every write and delete of an object does this before it is acknowledged, and so does a repetition
// that finds the work done, because the first attempt may have ended before this step.
import { ClusterError, guessContentType, type EventName } from '@backpack/protocol'
import { bucketOf } from '../../consistency/current-bucket.js'
import { probeEvent } from '../../events/event-link.js'
import { changeMessageOf, isReported, type ObjectChange } from '../../events/event-messages.js'
import { s3EtagOf } from '../../object-attributes.js'
import type { BucketWriteScope } from './bucket-scope.js'
import { type BlobFacts, listedPhotoOf, withoutReserved } from './photo-of.js'

/** Sends no request, and never throws. */
export function hasEvents({ context, bucketName }: BucketWriteScope): boolean {
  return context.watch.snapshot.buckets.get(bucketName)?.events !== undefined
}

/** Call it before work whose repetition would not queue the same events. Throws QUEUE_AWAY. */
export async function requireEventQueue(scope: BucketWriteScope): Promise<void> {
  if (!hasEvents(scope)) return
  await scope.context.events.push([probeEvent]).catch((error: Error) => {
    const message = `The events of bucket ${scope.bucketName} cannot be queued, so nothing was changed`
    throw new ClusterError('QUEUE_AWAY', message, { cause: error.cause })
  })
}

/** Takes the name in the bucket. Throws QUEUE_AWAY, with the ETag of the stored photo in details.storedEtag. */
export async function reportCreation(
  scope: BucketWriteScope,
  eventName: EventName,
  name: string,
  blob: BlobFacts & { readonly contentType: string | undefined },
): Promise<void> {
  const photo = listedPhotoOf(name, '', blob)
  const { sizeBytes, version } = photo
  const contentType = blob.contentType ?? guessContentType(name) ?? 'application/octet-stream'
  const created = { sizeBytes, etag: s3EtagOf(photo), contentType, headers: withoutReserved(blob.headers) }
  await reportChange(scope, { eventName, name, version, created }, { storedEtag: photo.etag })
}

/** Throws QUEUE_AWAY. */
export function reportRemoval(
  scope: BucketWriteScope,
  removal: Pick<ObjectChange, 'name' | 'version'>,
): Promise<void> {
  return reportChange(scope, { ...removal, eventName: 'ObjectRemoved:Delete' })
}

async function reportChange(scope: BucketWriteScope, change: ObjectChange, details = {}): Promise<void> {
  if (!hasEvents(scope)) return
  const { name, events } = bucketOf(scope)
  if (events === undefined || !isReported(events, change)) return
  const { modelVersion = 0 } = scope.context.watch.snapshot
  const body = JSON.stringify(changeMessageOf(name, events, change))
  await scope.context.events.push([{ to: events.id, modelVersion, body }], details)
}
