// Encoded data round-trips, and any other input gives an S3 error.
import { Secret } from '@backpack/protocol'
import { expect, test } from 'vitest'
import { readClaim, SignatureV4, SignatureChain } from '../../../src/api/auth/sigv4.js'
import { checksumKinds } from '../../../src/api/s3/body/checksums.js'
import { ChunkDecoder } from '../../../src/api/s3/body/chunk-decoder.js'
import { parseXml, textOf, element, fields } from '../../../src/api/s3/xml.js'
import { ApiError } from '../../../src/api/common/api-error.js'
import { encodePath, parseTarget } from '../../../src/api/common/target.js'
import { prepare, tokenOf } from './signing.js'
import * as fc from 'fast-check'

const anyText = fc.oneof(fc.string({ minLength: 1 }), fc.string({ unit: 'binary', minLength: 1 }))

/** The example of "Signature calculations for trailing headers" in the API reference of S3. */
const example = {
  data: Buffer.alloc(66_560, 'a'),
  framed: Buffer.from(
    [
      '10000;chunk-signature=b474d8862b1487a5145d686f57f013e54db672cee1c953b3010fb58501ef5aa2',
      'a'.repeat(65_536),
      '400;chunk-signature=1c1344b170168f8e65b41376b44b20fe354e373826ccbbe2c1d40a8cae51e5c7',
      'a'.repeat(1_024),
      '0;chunk-signature=2ca2aba2005185cf7159c6277faf83795951dd77a3a99e6e65d5c9f85863f992',
      'x-amz-checksum-crc32c:sOO8/Q==',
      'x-amz-trailer-signature:d81f82fc3505edab99d459891051a732e8730629a2e4a59689829ca17fe2e435\r\n\r\n',
    ].join('\r\n'),
  ),
  seed: {
    time: '20130524T000000Z',
    scope: '20130524/us-east-1/s3/aws4_request',
    signature: '106e2a8a18243abcf37539882f36619c00e2dfc72633413f02d3b74544bfeb8e',
  },
  token: new Secret('wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY'),
}

function decode(framed: Buffer, pieceBytes: number, chain?: SignatureChain): Buffer {
  const decoder = new ChunkDecoder({ sizeBytes: undefined, chain })
  const data: Buffer[] = []
  for (let at = 0; at < framed.length; at += pieceBytes)
    data.push(decoder.decode(framed.subarray(at, at + pieceBytes)))
  decoder.end()
  return Buffer.concat(data)
}

test('the example of AWS is decoded, and no flipped bit gives other data', async () => {
  const { framed, data, seed, token } = example
  const isDecoded = (bytes: Buffer) => decode(bytes, 999, new SignatureChain(seed, token)).equals(data)
  expect(isDecoded(framed)).toBe(true)
  const place = fc.oneof(fc.nat(100), fc.integer({ min: 65_600, max: framed.length - 1 }))
  await fc.assert(
    fc.property(place, fc.nat(7), (at, bit) => {
      const flipped = Buffer.from(framed)
      flipped[at] = flipped[at]! ^ (1 << bit)
      try {
        return isDecoded(flipped)
      } catch (error) {
        return error instanceof ApiError
      }
    }),
  )
})

test('any chunks, split anywhere, decode to their data, and truncated ones do not', async () => {
  const chunk = fc.string({ unit: fc.constantFrom('\r', '\n', '0', ';', 'a'), minLength: 1, maxLength: 40 })
  await fc.assert(
    fc.property(fc.array(chunk), fc.integer({ min: 1, max: 50 }), fc.nat(), (chunks, pieceBytes, cut) => {
      const framed = Buffer.from(
        [...chunks, ''].map((data) => `${data.length.toString(16)}\r\n${data}\r\n`).join(''),
      )
      expect(decode(framed, pieceBytes).toString()).toBe(chunks.join(''))
      expect(() => decode(framed.subarray(0, cut % (framed.length - 2)), pieceBytes)).toThrow(ApiError)
    }),
  )
})

test.each(['crc32c', 'crc64nvme', 'xxhash64', 'xxhash3', 'xxhash128'])(
  'interleaved uploads do not mix their %s',
  async (name) => {
    const begin = checksumKinds.get(`x-amz-checksum-${name}`)!.begin!
    const [whole, inPieces] = [await begin(), await begin()]
    inPieces.update(example.data.subarray(0, 99))
    whole.update(example.data)
    inPieces.update(example.data.subarray(99))
    expect(inPieces.digest()).toEqual(whole.digest())
  },
)

test('any key and query that the SDK signs are read and verified', async () => {
  const name = fc.string({
    unit: fc.constantFrom('a', 'B', '-', '1', ' ', '=', 'ä'),
    minLength: 1,
    maxLength: 3,
  })
  await fc.assert(
    fc.property(anyText, fc.dictionary(name, anyText), fc.boolean(), async (key, query, isLink) => {
      const requested = { user: 'wendy', ...(isLink && { expiresIn: 600 }) }
      const sent = await prepare('GET', `/photos/${encodePath(key)}?${new URLSearchParams(query)}`, requested)
      const [target, headers] = [parseTarget(sent.target), new Map(Object.entries(sent.headers))]
      expect([target.key, Object.fromEntries(target.query)]).toMatchObject([key, query])
      const signature = new SignatureV4(
        readClaim(headers, target, Date.now())!,
        { method: 'GET', headers },
        target,
      )
      expect(['wendy', 'otto'].map((user) => signature.isMadeWith(new Secret(tokenOf(user))))).toEqual([
        true,
        false,
      ])
    }),
  )
})

test('any text that is valid in XML round-trips through a document', async () => {
  await fc.assert(
    fc.property(anyText, async (text) => {
      const key = ` ${text.replace(/[\0-\x1f\ufffe\uffff]/g, '')}\r\n`
      expect(textOf(await parseXml(Buffer.from(element('A', fields({ Key: key }))), 'A'), 'Key')).toBe(key)
    }),
  )
})

test('any markup is a document or MalformedXML', async () => {
  const unit = fc.constantFrom(
    '<A>',
    '</A>',
    '<A/>',
    '<',
    '&',
    '#x',
    ';',
    '<![CDATA[',
    ']]>',
    '<!--',
    '-->',
    '<?',
    '?>',
    '"',
    '\xff',
    'f',
  )
  const isJudged = (text: string) =>
    parseXml(Buffer.from(text, 'latin1'), 'A').then(
      ({ name }) => name === 'A',
      (error) => error instanceof ApiError,
    )
  await fc.assert(fc.property(fc.string({ unit }), isJudged), { numRuns: 1_000 })
})

test('a signature builds its canonical request once, and verifies each token once', async () => {
  const request = await prepare('GET', '/?prefix=a', { user: 'wendy' })
  const headers = new Map(Object.entries(request.headers))
  const target = parseTarget(request.target)
  const claim = readClaim(headers, target, Date.now())!
  const counts = { canonicalRequests: 0, verifications: 0 }
  const signature = new SignatureV4(
    {
      ...claim,
      get signature() {
        counts.verifications++
        return claim.signature
      },
    },
    { method: 'GET', headers },
    {
      ...target,
      get parameters() {
        counts.canonicalRequests++
        return target.parameters
      },
    },
  )
  // Each access list has its own Secret, even if the token is the same.
  for (let bucket = 0; bucket < 100; bucket++) {
    expect(signature.isMadeWith(new Secret(tokenOf('wendy')))).toBe(true)
    expect(signature.isMadeWith(new Secret(tokenOf('otto')))).toBe(false)
  }
  expect(counts).toEqual({ canonicalRequests: 1, verifications: 2 })
})
