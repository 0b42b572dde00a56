// The messages are signed by the reference library of Standard Webhooks.
import {
  type ChangeMessage,
  type EventName,
  type EventObject,
  formEncode,
  generateWebhookSecret,
  type NoticeMessage,
} from '@backpack/protocol'
import * as fc from 'fast-check'
import { Webhook } from 'standardwebhooks'
import { expect, onTestFinished, test, vi } from 'vitest'
import { codeOf } from '@backpack/protocol'
import { parseEvent } from '../../src/client.js'

const secret = generateWebhookSecret()
const time = '2026-05-01T12:00:00.000Z'
const common = { id: 'msg_1', bucket: 'photos', timeMs: Date.parse(time) }
const sequencer = '00000000000000A1'
const notice: NoticeMessage = {
  Service: 'Backpack',
  Event: 's3:TestEvent',
  Time: time,
  Bucket: 'photos',
  Records: [],
}
const body = JSON.stringify(notice)
const measured = {
  'X-Amz-Meta-Image-Width': '800',
  'X-Amz-Meta-Image-Height': '600',
  'X-Amz-Meta-Image-Type': 'image/jpeg',
  'X-Amz-Meta-Image-Thumbhash': '1QcSHQRnh493V4dIh4eXh1h4kJUI',
}

function changeOf(name: EventName, object: Omit<EventObject, 'sequencer'>, isMinio = false): ChangeMessage {
  const bucket = { name: 'photos', ownerIdentity: { principalId: '' }, arn: 'arn:aws:s3:::photos' }
  return {
    EventName: `s3:${name}`,
    Key: `photos/${object.key}`,
    Records: [
      {
        eventVersion: '2.1',
        eventSource: isMinio ? 'minio:s3' : 'aws:s3',
        awsRegion: 'us-east-1',
        eventTime: time,
        eventName: isMinio ? `s3:${name}` : name,
        userIdentity: { principalId: 'app' },
        requestParameters: { sourceIPAddress: '127.0.0.1' },
        responseElements: {},
        s3: {
          s3SchemaVersion: '1.0',
          configurationId: 'notify',
          bucket,
          object: { ...object, key: formEncode(object.key), sequencer },
        },
      },
    ],
  }
}

function headersOf(text: string, { key = secret, atMs = Date.now() } = {}) {
  return {
    'webhook-id': common.id,
    'webhook-timestamp': String(Math.floor(atMs / 1000)),
    'webhook-signature': new Webhook(key).sign(common.id, new Date(atMs), text),
  }
}

function received(message: unknown) {
  const text = JSON.stringify(message)
  return parseEvent(Buffer.from(text), headersOf(text), { secret })
}

/** The kind of the event, or the code of the error. */
function outcomeOf(text: string | Uint8Array, headers: Parameters<typeof parseEvent>[1], key = secret) {
  try {
    return parseEvent(text, headers, { secret: key }).kind
  } catch (error) {
    return codeOf(error) ?? String(error)
  }
}

test.each([false, true])('a creation and a removal are read; in the format of MinIO: %s', (isMinio) => {
  const userMetadata = { 'content-type': 'image/jpeg', 'X-Amz-Meta-Owner': 'Ann', ...measured }
  const object = { key: 'a b+c/ä.jpg', size: 5, eTag: 'abc', contentType: 'image/jpeg', userMetadata }
  const thumbhash = measured['X-Amz-Meta-Image-Thumbhash']
  expect(received(changeOf('ObjectCreated:Copy', object, isMinio))).toEqual({
    kind: 'created',
    ...common,
    key: object.key,
    sequencer,
    sizeBytes: 5,
    etag: 'abc',
    contentType: 'image/jpeg',
    metadata: {
      owner: 'Ann',
      'image-width': '800',
      'image-height': '600',
      'image-type': 'image/jpeg',
      'image-thumbhash': thumbhash,
    },
    image: { width: 800, height: 600, type: 'image/jpeg', thumbhash },
  })
  expect(received(changeOf('ObjectRemoved:Delete', { key: 'a b' }, isMinio))).toEqual({
    kind: 'removed',
    ...common,
    key: 'a b',
    sequencer,
  })
})

test('a test and the notice of dropped events are read', () => {
  expect(received(notice)).toEqual({ kind: 'test', ...common })
  const dropped = { ...notice, Event: 'backpack:EventsDropped', Since: new Date(5_000).toISOString() }
  expect(received(dropped)).toEqual({ kind: 'dropped', ...common, sinceMs: 5_000 })
})

test.each([{}, ...Object.keys(measured).map((name) => ({ ...measured, [name]: '"><b>' }))])(
  'an object without valid measurements has no image: %#',
  (userMetadata) => {
    const event = received(changeOf('ObjectCreated:Put', { key: 'a', size: 0, userMetadata }))
    expect(event).toMatchObject({ kind: 'created', image: undefined })
  },
)

test('any key and any metadata arrive unchanged', async () => {
  const textOf = (letters: string) => fc.string({ unit: fc.constantFrom(...letters.split('')), minLength: 1 })
  const unit = fc
    .oneof(fc.nat(0xff), fc.nat(0x10ffff))
    .map((point) => String.fromCodePoint(point).toWellFormed())
  const text = fc.oneof(fc.string({ unit, minLength: 1 }), textOf('+% 20/&='))
  const metadataOf = fc.dictionary(textOf('abz09-'), text)
  await fc.assert(
    fc.property(text, metadataOf, fc.boolean(), (key, metadata, isMinio) => {
      const userMetadata = Object.fromEntries(
        Object.entries(metadata).map(([name, value]) => [`X-Amz-Meta-${name.toUpperCase()}`, value]),
      )
      const event = received(changeOf('ObjectCreated:Put', { key, userMetadata }, isMinio))
      expect(event.kind === 'created' && [event.key, event.metadata]).toEqual([key, metadata])
    }),
  )
})

test('a change to any byte of the body or of a header is refused', async () => {
  const sent = { body, ...headersOf(body) }
  const names = fc.constantFrom('body', 'webhook-id', 'webhook-timestamp', 'webhook-signature')
  await fc.assert(
    fc.property(names, fc.nat(), fc.integer({ min: 1, max: 255 }), (name, at, mask) => {
      const bytes = Buffer.from(sent[name])
      bytes[at % bytes.length]! ^= mask
      const { body: text, ...headers } = { ...sent, [name]: bytes.toString('latin1') }
      expect(outcomeOf(Buffer.from(text, 'latin1'), headers)).toBe('ACCESS_DENIED')
    }),
    { numRuns: 500 },
  )
})

test('one right signature among several is enough, in every kind of headers', () => {
  const headers = headersOf(body)
  const right = headers['webhook-signature']
  const wrong = headersOf(body, { key: generateWebhookSecret() })['webhook-signature']
  const signedBy = (value: string | string[]) => outcomeOf(body, { ...headers, 'webhook-signature': value })
  expect([`${wrong} v1a,x ${right}`, `${right} ${wrong}`, [right, wrong]].map(signedBy)).toEqual([
    'test',
    'test',
    'test',
  ])
  for (const value of [wrong, right.replace('v1', 'v2'), right.slice(0, -2), 'v1,', ''])
    expect(signedBy(value), value).toBe('ACCESS_DENIED')
  const capitals = Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [name.toUpperCase(), value]),
  )
  for (const each of [new Headers(headers), capitals, { ...headers, get: 'a header' }])
    expect(outcomeOf(new TextEncoder().encode(body), each)).toBe('test')
  for (const name of Object.keys(headers))
    expect(() => parseEvent(body, { ...headers, [name]: undefined }, { secret })).toThrow(
      `lacks the header ${name}`,
    )
})

test('a signature is valid for five minutes in both directions', () => {
  const nowMs = Date.parse(time)
  const clock = vi.spyOn(Date, 'now').mockReturnValue(nowMs)
  onTestFinished(() => clock.mockRestore())
  const outcomes = [-301, -300, 300, 301].map((seconds) =>
    outcomeOf(body, headersOf(body, { atMs: nowMs + seconds * 1000 })),
  )
  expect(outcomes).toEqual(['ACCESS_DENIED', 'test', 'test', 'ACCESS_DENIED'])
})

test('a signed body that is no event is refused', () => {
  const unknown = JSON.stringify({ ...notice, Event: 'backpack:Later' })
  const timeless = JSON.stringify({ ...notice, Time: 'soon' })
  const malformed = JSON.stringify(changeOf('ObjectRemoved:Delete', { key: '%' })).replace('%25', '%')
  for (const text of ['', 'null', '{"Records":[]}', unknown, timeless, malformed])
    expect(outcomeOf(text, headersOf(text)), text).toBe('REQUEST_INVALID')
})

test('a parsed body and a malformed secret are explained', () => {
  // @ts-expect-error the body must be as it was received
  expect(outcomeOf(notice, headersOf(body))).toMatch(/^TypeError: body: .*express\.raw/)
  for (const key of ['', 'whsec_', 'whsec_AAAA', secret.slice(6), `Secret: ${secret}`])
    expect(outcomeOf(body, headersOf(body), key)).toMatch(/^TypeError: secret: /)
  expect(outcomeOf(body, headersOf(body), `${secret}\n`)).toBe('test')
})
