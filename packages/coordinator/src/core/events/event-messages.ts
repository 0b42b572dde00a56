// The bodies of events. See docs/design/formats/events.md. Pure.
import type { BucketEvents } from '@backpack/cluster-model'
import {
  type BlobHeaders,
  type ChangeMessage,
  type EventKind,
  type EventName,
  formEncode,
  msOfVersion,
  type NoticeMessage,
} from '@backpack/protocol'
import { isUtf8 } from 'node:buffer'

export interface ObjectChange {
  readonly eventName: EventName
  /** The name in the bucket. */
  readonly name: string
  /** The version of the new object or the tombstone. */
  readonly version: string
  /** Undefined for a removal. */
  readonly created?: CreatedObject | undefined
}

interface CreatedObject {
  readonly sizeBytes: number
  /** With its quotes. */
  readonly etag: string
  readonly contentType: string
  readonly headers: BlobHeaders | undefined
}

const principal = { principalId: 'backpack' }

export function isReported(
  { prefix, suffix, kinds }: BucketEvents,
  { name, created }: ObjectChange,
): boolean {
  const kind: EventKind = created === undefined ? 'removed' : 'created'
  return kinds.includes(kind) && name.startsWith(prefix) && name.endsWith(suffix)
}

/** A change that is reported again has the same message. */
export function changeMessageOf(
  bucket: string,
  { id, format }: BucketEvents,
  change: ObjectChange,
): ChangeMessage {
  const { eventName, name, version, created } = change
  const object = {
    key: format === 'minio' ? formEncode(name) : name.split('/').map(formEncode).join('/'),
    size: created?.sizeBytes,
    eTag: created?.etag.slice(1, -1),
    contentType: created?.contentType,
    userMetadata: created && userMetadataOf(created),
    // The last digit puts the removal of a version after its creation.
    sequencer: version.toUpperCase() + (created === undefined ? '1' : '0'),
  }
  return {
    EventName: `s3:${eventName}`,
    Key: `${bucket}/${name}`,
    Records: [
      {
        eventVersion: '2.1',
        eventSource: format === 'minio' ? 'minio:s3' : 'aws:s3',
        awsRegion: 'us-east-1',
        eventTime: new Date(msOfVersion(version)).toISOString(),
        eventName: format === 'minio' ? `s3:${eventName}` : eventName,
        userIdentity: principal,
        // Amazon's parsers require these three.
        requestParameters: { sourceIPAddress: '127.0.0.1' },
        responseElements: { 'x-amz-request-id': version.toUpperCase(), 'x-amz-id-2': btoa(object.sequencer) },
        s3: {
          s3SchemaVersion: '1.0',
          configurationId: id,
          bucket: { name: bucket, ownerIdentity: principal, arn: `arn:aws:s3:::${bucket}` },
          object,
        },
      },
    ],
  }
}

export function testMessageOf(bucket: string): NoticeMessage {
  return {
    Service: 'Backpack',
    Event: 's3:TestEvent',
    Time: new Date().toISOString(),
    Bucket: bucket,
    Records: [],
  }
}

export function droppedMessageOf(bucket: string, sinceMs: number): NoticeMessage {
  return { ...testMessageOf(bucket), Event: 'backpack:EventsDropped', Since: new Date(sinceMs).toISOString() }
}

/** A stored header has one character for each byte that was sent. */
function textOf(value: string): string {
  if (!/[\u0080-\u00ff]/.test(value)) return value
  const bytes = Buffer.from(value, 'latin1')
  return isUtf8(bytes) ? bytes.toString() : value
}

/** The names are spelled as MinIO spells them. */
function userMetadataOf({ contentType, headers = {} }: CreatedObject): Record<string, string> {
  const capitalized = (name: string) => name.replace(/(?<=^|-)[a-z]/g, (letter) => letter.toUpperCase())
  const entries = Object.entries(headers).map(([name, value]): [string, string] => [
    name.startsWith('x-amz-meta-') ? capitalized(name) : name,
    textOf(value),
  ])
  return { 'content-type': contentType, ...Object.fromEntries(entries) }
}
