// A signature is valid for one store, purpose, method, name, body and time. A request signed with any of them changed
// is refused, on both paths.
import {
  BodyMac,
  derivedKey,
  macOfBody,
  Secret,
  signDaemonRequest,
  signedText,
  signText,
} from '@backpack/protocol'
import { randomUUID } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { requestOnce } from '@backpack/test-cluster/raw-http'
import { formatVersion } from '../../../src/engine/volume/blob-version.js'
import { httpPaths, runDaemon } from '../../helpers/daemon.js'

const clusterSecret = 'the secret of this cluster'
const redirectToken = 'the token of redirects'
const newer = 'after the change: '
const minuteMs = 60_000
const startedAtMs = Date.now()
const formerVersion = BigInt(startedAtMs - 2 * minuteMs) << 16n
const version = formatVersion(BigInt(startedAtMs - minuteMs) << 16n)
const name = 'tax.jpg'
const body = Buffer.from('meow meow meow')
const large = Buffer.alloc(2_500_000, 'meow ')

interface SignedAs {
  readonly storeUuid: string
  readonly method: string
  readonly name: string
  readonly body: Buffer
  readonly ageMs: number
  readonly secret: Secret
}

interface Sent {
  readonly target: string
  readonly headers: readonly string[]
}

function daemonHeaders(as: SignedAs, target: string, sent: Buffer | undefined): string[] {
  const signature = signDaemonRequest(
    as.secret,
    {
      method: as.method,
      target,
      sizeBytes: sent?.length ?? 0,
      checksum: sent && crc32(as.body).toString(16).padStart(8, '0'),
      seal: sent && macOfBody(as.secret, as.body),
      version,
      contentType: undefined,
      storeUuid: as.storeUuid,
    },
    Date.now() - as.ageMs,
  )
  return [`X-Backpack-Version: ${version}`, `X-Backpack-Protocol: 2\r\nX-Backpack-Signature: ${signature}`]
}

function link({ storeUuid, method, name: signed, ageMs, secret }: SignedAs): Sent {
  const expires = String(Math.floor((Date.now() + minuteMs - ageMs) / 1000))
  const text = signedText({ method, path: `/${signed}`, query: [['expires', expires]] })
  const signature = signText(derivedKey(secret, 'link', storeUuid), text)
  return { target: `/${name}?expires=${expires}&signature=${signature}`, headers: [] }
}

function linkHeaders({ storeUuid, method, name: signed, ageMs, secret }: SignedAs): Sent {
  const seconds = String(Math.floor((Date.now() - ageMs) / 1000))
  const headers: [string, string][] = [
    ['X-Ell-Signtime', seconds],
    ['X-Ell-Signature-Timeout', '60'],
  ]
  const text = signedText({ method, path: `/${signed}`, headers })
  const signature = signText(derivedKey(secret, 'link', storeUuid), text)
  const lines = headers.map(([key, value]) => `${key}: ${value}`)
  return { target: `/${name}`, headers: [...lines, `Authorization: ${signature}`] }
}

const things: readonly {
  readonly what: string
  readonly method: string
  readonly by: string
  readonly body?: Buffer
  readonly sign: (as: SignedAs) => Sent
}[] = [
  { what: 'a link', method: 'GET', by: redirectToken, sign: link },
  { what: "a link in Backrunner's headers", method: 'GET', by: redirectToken, sign: linkHeaders },
  ...[
    { what: 'a read', method: 'GET' },
    { what: 'a small upload', method: 'PUT', body },
    { what: 'a large upload', method: 'PUT', body: large },
    { what: 'a deletion', method: 'DELETE' },
  ].map((thing) => ({
    ...thing,
    by: clusterSecret,
    sign: (as: SignedAs) => ({
      target: `/${name}`,
      headers: daemonHeaders(as, `/${as.name}`, thing.body),
    }),
  })),
  {
    what: 'the list of names',
    method: 'GET',
    by: clusterSecret,
    sign: (as) => {
      const target = '/-/digest?before=1'
      return { target, headers: daemonHeaders(as, as.name === name ? target : `/${as.name}`, undefined) }
    },
  },
]

/** The same length and the same CRC-32: the last four bytes make up for the change. */
function forge(bytes: Buffer): Buffer {
  const forged = Buffer.from(bytes)
  forged[0] = (forged[0] ?? 0) ^ 1
  const wanted = crc32(bytes)
  const end = forged.length - 4
  let state = ~wanted >>> 0
  for (let step = 0; step < 32; step++) {
    state = state & 0x80000000 ? ((state ^ 0xedb88320) << 1) | 1 : state << 1
  }
  const before = ~crc32(forged.subarray(0, end)) >>> 0
  forged.writeUInt32LE((state ^ before) >>> 0, end)
  return forged
}

test('a forged body has the CRC-32 of the signed one', () => {
  for (const bytes of [body, large]) {
    expect(crc32(forge(bytes))).toBe(crc32(bytes))
    expect(forge(bytes).equals(bytes)).toBe(false)
  }
})

describe.each(httpPaths)('in the $httpPath', ({ fastLane }) => {
  test.each(things)('$what is valid as it was signed, and for nothing else', async (thing) => {
    const { method, by, body: sentBody, sign } = thing
    const daemon = await runDaemon({
      ...{ fastLane, refuseUnsignedReads: true },
      // Both are being rotated: the second line is valid as well.
      clusterSecret: `${clusterSecret}\n${newer}${clusterSecret}`,
      redirectToken: `${redirectToken}\n${newer}${redirectToken}`,
    })
    await daemon.store.put(name, Buffer.from('guarded'), { version: formerVersion })
    const right: SignedAs = {
      ...{ storeUuid: daemon.store.uuid ?? '', method, name, ageMs: 0, secret: new Secret(by) },
      body: sentBody ?? Buffer.alloc(0),
    }
    const send = async (change: Partial<SignedAs>, sent = sentBody) => {
      const { target, headers } = sign({ ...right, ...change })
      const length = sent === undefined ? [] : [`Content-Length: ${sent.length}`]
      const head = [`${method} ${target} HTTP/1.1`, 'Host: a', ...length, ...headers].join('\r\n')
      const bytes = Buffer.concat([Buffer.from(`${head}\r\n\r\n`), sent ?? Buffer.alloc(0)])
      return (await requestOnce(daemon.port, bytes)).status
    }
    const changes = {
      'another store': { storeUuid: randomUUID() },
      'another method': { method: method === 'GET' ? 'PUT' : 'GET' },
      'another name': { name: 'cat.jpg' },
      'a time long ago': { ageMs: 10 * minuteMs },
      'another secret': { secret: new Secret('another secret, as long') },
      'another purpose': { secret: new Secret(by === clusterSecret ? redirectToken : clusterSecret) },
    }
    for (const [signedFor, change] of Object.entries(changes)) {
      expect({ signedFor, status: await send(change) }).toEqual({ signedFor, status: 403 })
    }
    if (sentBody !== undefined) expect(await send({}, forge(sentBody))).toBe(403)
    expect((await daemon.store.get(name))?.data.toString()).toBe('guarded')
    expect(await send({ secret: new Secret(`${newer}${by}`) })).toBeLessThan(300)
    expect(await send({})).toBeLessThan(300)
    if (sentBody !== undefined) expect((await daemon.store.get(name))?.data.equals(sentBody)).toBe(true)
  })

  test.each([body, large])(
    'a MAC after $length bytes is valid for those bytes and this request',
    async (data) => {
      const { store, port } = await runDaemon({ fastLane, clusterSecret })
      const secret = new Secret(clusterSecret)
      const seal = new BodyMac(secret)
      seal.add(data)
      const tag = seal.finish().slice(seal.nonce.length)
      const send = async (sent: Buffer, behind: string, { method = 'PUT', target = `/${name}` } = {}) => {
        const sizeBytes = sent.length + behind.length
        const signature = signDaemonRequest(secret, {
          ...{ method, target, sizeBytes, version, storeUuid: store.uuid },
          ...{ seal: seal.nonce, checksum: undefined, contentType: undefined },
        })
        const headers = `Content-Length: ${sizeBytes}\r\nX-Backpack-Version: ${version}\r\nX-Backpack-Protocol: 2\r\nX-Backpack-Signature: ${signature}`
        const head = `${method} ${target} HTTP/1.1\r\nHost: a\r\n${headers}\r\n\r\n`
        return (await requestOnce(port, Buffer.concat([Buffer.from(head), sent, Buffer.from(behind)]))).status
      }
      expect(await send(forge(data), tag)).toBe(403)
      expect(await send(data, macOfBody(secret, data).slice(-tag.length))).toBe(403)
      // A body that is shorter than a MAC has no valid length.
      expect(await send(data, '')).toBe(data.length < tag.length ? 411 : 403)
      expect(await send(body, tag, { method: 'POST', target: '/-/blobs' })).toBe(403)
      expect(await store.get(name)).toBeUndefined()
      expect(await send(data, tag)).toBe(201)
      expect((await store.get(name))?.data.equals(data)).toBe(true)
    },
  )
})
