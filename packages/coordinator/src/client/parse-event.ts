// Verifies and reads what `backpack bucket notify` sends to an application. The format is in events.ts of @backpack/protocol.
import {
  ClusterError,
  isWebhookSecret,
  messageOf,
  webhookSecretPrefix,
  webhookSignatureOf,
} from '@backpack/protocol'
import { timingSafeEqual } from 'node:crypto'
import * as z from 'zod'

interface EventOfBucket {
  /** The same in every attempt to deliver this event. */
  readonly id: string
  readonly bucket: string
  /** When it happened, in milliseconds since 1970. */
  readonly timeMs: number
}

interface EventOfObject extends EventOfBucket {
  /** Decoded. */
  readonly key: string
  /** Events arrive in any order. Of two events of one key, the later one has the greater sequencer, compared as strings. */
  readonly sequencer: string
}

/** An object was created or overwritten. */
export interface CreatedEvent extends EventOfObject {
  readonly kind: 'created'
  readonly sizeBytes: number
  /** Without quotes. */
  readonly etag: string
  readonly contentType: string
  /** The user metadata, by lower-case name without `x-amz-meta-`, as in the AWS SDK. */
  readonly metadata: Readonly<Record<string, string>>
  /** Undefined if the object was not measured. */
  readonly image: MeasuredImage | undefined
}

export interface MeasuredImage {
  /** Upright, in pixels. */
  readonly width: number
  readonly height: number
  /** Such as `image/jpeg`. */
  readonly type: string
  /** In Base64. */
  readonly thumbhash: string
}

export interface RemovedEvent extends EventOfObject {
  readonly kind: 'removed'
}

/** Sent by `backpack bucket notify --test`. */
export interface TestEvent extends EventOfBucket {
  readonly kind: 'test'
}

/** Events between `sinceMs` and `timeMs` were lost. List the bucket to catch up. */
export interface DroppedEvent extends EventOfBucket {
  readonly kind: 'dropped'
  readonly sinceMs: number
}

export type BucketEvent = CreatedEvent | RemovedEvent | TestEvent | DroppedEvent

/** The `headers` of a request of Node, or of the Fetch API. */
export type EventHeaders =
  Readonly<Record<string, string | readonly string[] | undefined>> | { get(name: string): string | null }

const toleranceMs = 5 * 60_000
const metadataPrefix = 'x-amz-meta-'

const timeSchema = z.string().transform(Date.parse).pipe(z.number())
const noticeSchema = z.discriminatedUnion('Event', [
  z.object({ Event: z.literal('s3:TestEvent'), Bucket: z.string(), Time: timeSchema }),
  z.object({
    Event: z.literal('backpack:EventsDropped'),
    Bucket: z.string(),
    Time: timeSchema,
    Since: timeSchema,
  }),
])
const objectSchema = z.object({
  key: z.string(),
  sequencer: z.string(),
  size: z.int().default(0),
  eTag: z.string().default(''),
  contentType: z.string().default('application/octet-stream'),
  userMetadata: z.record(z.string(), z.string()).default({}),
})
const recordSchema = z.object({
  eventName: z.string().regex(/^(?:s3:)?Object(?:Created|Removed):/),
  eventTime: timeSchema,
  s3: z.object({ bucket: z.object({ name: z.string() }), object: objectSchema }),
})
const changeSchema = z.object({ Records: z.tuple([recordSchema]) })

/** An uploader can write these headers too, so they must be safe to put into a page. */
const sideSchema = z
  .string()
  .regex(/^[1-9]\d{0,8}$/)
  .transform(Number)
const imageSchema = z.object({
  width: sideSchema,
  height: sideSchema,
  type: z.string().regex(/^image\/[\w.+-]{1,64}$/),
  thumbhash: z.string().regex(/^[A-Za-z0-9+/]{7,64}={0,2}$/),
})

/**
 * Verifies a request of `backpack bucket notify` as https://www.standardwebhooks.com specifies, and returns its event. `body` must be
 * as it was received, and `secret` is the one that the command printed.
 * Throws ACCESS_DENIED if the signature is missing or wrong, or its time is more than 5 minutes from now; REQUEST_INVALID if the signed
 * body is not an event that this version knows; and TypeError for a parsed body or a malformed secret.
 */
export function parseEvent(
  body: string | Uint8Array,
  headers: EventHeaders,
  { secret }: { readonly secret: string },
): BucketEvent {
  if (typeof body !== 'string' && !ArrayBuffer.isView(body)) {
    throw new TypeError(
      'body: must be the string or Uint8Array that was received, because the signature covers its bytes. Do not parse it: ' +
        "use express.raw({ type: '*/*' }) before any express.json(), or await request.text()",
    )
  }
  const id = verify(body, headers, checkedSecret(secret))
  try {
    return eventOf(id, JSON.parse(typeof body === 'string' ? body : new TextDecoder().decode(body)))
  } catch (cause) {
    const reason = cause instanceof z.ZodError ? z.prettifyError(cause) : messageOf(cause)
    const message = `The body is not an event that this version of Backpack knows. If the server is newer, upgrade this package. ${reason}`
    throw new ClusterError('REQUEST_INVALID', message, { cause })
  }
}

/** Without this check, an empty or truncated secret would be a key that anybody can guess. */
function checkedSecret(given: unknown): string {
  const secret = typeof given === 'string' ? given.trim() : ''
  if (isWebhookSecret(secret)) return secret
  throw new TypeError(`secret: must be the ${webhookSecretPrefix}… that \`backpack bucket notify\` prints`)
}

/** Returns the ID of the message. */
function verify(body: string | Uint8Array, headers: EventHeaders, secret: string): string {
  const id = requiredHeader(headers, 'webhook-id')
  const timestamp = requiredHeader(headers, 'webhook-timestamp')
  const expected = Buffer.from(webhookSignatureOf(secret, { id, timestamp, body }))
  // Node and the Fetch API join repeated headers with a comma.
  const isSigned = requiredHeader(headers, 'webhook-signature')
    .split(/,? /)
    .map((entry) => Buffer.from(entry))
    .some((entry) => entry.length === expected.length && timingSafeEqual(entry, expected))
  if (!isSigned) {
    throw new ClusterError(
      'ACCESS_DENIED',
      'The signature of the event is wrong. Pass the body unchanged, and the secret that `backpack bucket notify` prints for this bucket',
    )
  }
  if (!/^\d+$/.test(timestamp) || Math.abs(Date.now() - Number(timestamp) * 1000) > toleranceMs) {
    throw new ClusterError(
      'ACCESS_DENIED',
      'The event was not signed within 5 minutes of now. Check the clocks of both machines',
    )
  }
  return id
}

function requiredHeader(headers: EventHeaders, name: string): string {
  // Some platforms, such as AWS Lambda, keep the case in which a header was sent.
  const value =
    typeof headers.get === 'function'
      ? headers.get(name)
      : Object.entries<unknown>({ ...headers }).find(([each]) => each.toLowerCase() === name)?.[1]
  const text = Array.isArray(value) ? value.join(', ') : value
  if (typeof text === 'string' && text !== '') return text
  throw new ClusterError('ACCESS_DENIED', `The request is not a signed event: it lacks the header ${name}`)
}

function eventOf(id: string, message: unknown): BucketEvent {
  if (typeof message === 'object' && message !== null && 'Event' in message) {
    const notice = noticeSchema.parse(message)
    const common = { id, bucket: notice.Bucket, timeMs: notice.Time }
    return notice.Event === 's3:TestEvent'
      ? { kind: 'test', ...common }
      : { kind: 'dropped', ...common, sinceMs: notice.Since }
  }
  const [{ eventName, eventTime, s3 }] = changeSchema.parse(message).Records
  const { sequencer, size, eTag, contentType, userMetadata } = s3.object
  const key = decodeURIComponent(s3.object.key.replaceAll('+', ' '))
  const common = { id, bucket: s3.bucket.name, timeMs: eventTime, key, sequencer }
  if (eventName.includes('ObjectRemoved:')) return { kind: 'removed', ...common }
  const metadata = withPrefix(metadataPrefix, userMetadata)
  const image = imageSchema.safeParse(withPrefix('image-', metadata)).data
  return { kind: 'created', ...common, sizeBytes: size, etag: eTag, contentType, metadata, image }
}

/** The entries whose names have the prefix, in lower case and without it. */
function withPrefix(prefix: string, values: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(values)
      .filter(([name]) => name.toLowerCase().startsWith(prefix))
      .map(([name, value]) => [name.slice(prefix.length).toLowerCase(), value]),
  )
}
