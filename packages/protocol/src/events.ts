// What the target of a bucket's events receives. The body is S3's event message, with the fields that MinIO adds, and the signature is that
// of https://www.standardwebhooks.com. See docs/design/formats/events.md. Pure.
import { createHmac, randomBytes } from 'node:crypto'

export const webhookSecretPrefix = 'whsec_'

export const eventKinds = ['created', 'removed'] as const

export type EventKind = (typeof eventKinds)[number]

export type EventName =
  `ObjectCreated:${'Put' | 'Post' | 'Copy' | 'CompleteMultipartUpload'}` | 'ObjectRemoved:Delete'

export interface EventRecord {
  readonly eventVersion: '2.1'
  readonly eventSource: 'aws:s3' | 'minio:s3'
  readonly awsRegion: string
  readonly eventTime: string
  /** MinIO's format has the prefix. */
  readonly eventName: EventName | `s3:${EventName}`
  readonly userIdentity: { readonly principalId: string }
  readonly requestParameters: { readonly sourceIPAddress: string }
  readonly responseElements: Readonly<Record<string, string>>
  readonly s3: {
    readonly s3SchemaVersion: '1.0'
    readonly configurationId: string
    readonly bucket: {
      readonly name: string
      readonly ownerIdentity: { readonly principalId: string }
      readonly arn: string
    }
    readonly object: EventObject
  }
}

/** The object of a removal has only `key` and `sequencer`. */
export interface EventObject {
  /** Encoded as in a form, with `+` for a space. */
  readonly key: string
  readonly size?: number | undefined
  /** Without quotes. */
  readonly eTag?: string | undefined
  readonly contentType?: string | undefined
  /** `content-type`, and the user's metadata under names such as `X-Amz-Meta-Image-Width`. */
  readonly userMetadata?: Readonly<Record<string, string>> | undefined
  /** Hex digits, always of the same length. Of two events of one key, the later one has the greater sequencer. */
  readonly sequencer: string
}

export interface ChangeMessage {
  readonly EventName: `s3:${EventName}`
  /** The bucket, a slash and the key, not encoded. */
  readonly Key: string
  readonly Records: readonly [EventRecord]
}

/** A test, or the notice that events have been dropped from `Since` until `Time`. */
export interface NoticeMessage {
  readonly Service: 'Backpack'
  readonly Event: 's3:TestEvent' | 'backpack:EventsDropped'
  readonly Time: string
  readonly Since?: string | undefined
  readonly Bucket: string
  readonly Records: readonly []
}

export interface SignedWebhook {
  /** The same in every attempt to deliver a message. */
  readonly id: string
  /** Whole seconds since 1970, of this attempt. */
  readonly timestamp: string
  readonly body: string | Uint8Array
}

export function generateWebhookSecret(): string {
  return webhookSecretPrefix + randomBytes(32).toString('base64')
}

/** The specification requires 24 bytes. */
export function isWebhookSecret(text: string): boolean {
  return (
    text.startsWith(webhookSecretPrefix) &&
    /^[A-Za-z0-9+/]{32,}={0,2}$/.test(text.slice(webhookSecretPrefix.length))
  )
}

/** One entry of the header `webhook-signature`. */
export function webhookSignatureOf(secret: string, { id, timestamp, body }: SignedWebhook): string {
  const key = Buffer.from(secret.slice(webhookSecretPrefix.length), 'base64')
  return `v1,${createHmac('sha256', key).update(`${id}.${timestamp}.`).update(body).digest('base64')}`
}
