// Documents, frames and queries that no honest client of S3 sends. Most are signed by a writer, so that they reach the parsers. None of
// them may store or delete anything.
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { toBytes } from '@backpack/test-cluster/raw-http'
import { type RequestToSign, bytesOf, prepare } from '../../api/s3/signing.js'
import type { HostileRequest } from './hostile-requests.js'

const victim = '<Object><Key>victim</Key></Object>'
const laughs = Array.from({ length: 9 }, (_, at) => `<!ENTITY e${at + 1} "${`&e${at};`.repeat(10)}">`).join(
  '',
)

function documents(root: string, outsidePath: string): string[] {
  const within = (xml: string) => `<${root}>${victim}${xml}</${root}>`
  const keys = ['&nbsp;', '&constructor;', '&#x110000;', '&#-1;', '&', '\xff', '<b/>', '', 'a</Key><Key>b']
  return [
    '',
    '{}',
    `<${root}>${victim}`,
    `<Other>${victim}</Other>`,
    within('') + within(''),
    `${within('')}behind`,
    `<!DOCTYPE a [<!ENTITY e0 "ha">${laughs}]>${within('&e9;')}`,
    `<!DOCTYPE a [<!ENTITY e SYSTEM "file://${outsidePath}">]>${within('<Object><Key>&e;</Key></Object>')}`,
    `<!${'a'.repeat(200_000)}`,
    within('<a>'.repeat(50_000)),
    within('<a/>'.repeat(100_001)),
    within(`<${'a'.repeat(200_000)}/>`),
    within(' '.repeat(3 * 2 ** 20)),
    within('<!-- '),
    within('<![CDATA['),
    ...keys.map((key) => within(`<Object><Key>${key}</Key></Object>`)),
  ]
}

const last = '0\r\n\r\n'
const frames = [
  '',
  'meow',
  '4\r\nmeow\r\n',
  `4\nmeow\n${last}`,
  `4\r\nmeow${last}`,
  ...[
    '3',
    '5',
    '-4',
    '+4',
    '0x4',
    ' 4',
    '4;a',
    '4;chunk-signature=',
    'f'.repeat(12),
    'f'.repeat(99),
    '0'.repeat(99_999),
  ].map((size) => `${size}\r\nmeow\r\n${last}`),
  `${'1\r\na\r\n'.repeat(50_000)}${last}`,
  `4\r\nmeow\r\n0\r\n${'\r\n'.repeat(9_999)}`,
  `4\r\nmeow\r\n0\r\nx-amz-meta-a:b\r\n\r\n`,
  `4\r\nmeow\r\n${last}DELETE /photos/victim HTTP/1.1\r\nHost: a\r\n\r\n`,
]

const names =
  `prefix delimiter marker start-after continuation-token max-keys encoding-type key-marker upload-id-marker max-uploads max-parts
  part-number-marker partNumber versionId response-content-type response-expires max-buckets __proto__ constructor X-Amz-Credential`.split(
    /\s+/,
  )
const values = [
  '',
  '0',
  '-1',
  '1e9',
  '9'.repeat(30),
  '%00',
  '%ff',
  '%',
  '%ed%a0%80',
  '%f4%8f%bf%bf',
  '%0d%0aInjected:1',
  '../..',
  '%3C',
  'a'.repeat(2_000),
  '%c3%a4'.repeat(700),
]
const reads = [
  '/?',
  '/photos?',
  '/photos?list-type=2',
  '/photos?uploads',
  '/photos?versions',
  '/photos/victim?',
  '/photos/victim?uploadId=../a',
  '/__proto__/a?',
]

/** Each document and each frame once. */
export async function hostileBodies(outsidePath: string): Promise<HostileRequest[]> {
  const roots = {
    Delete: 'POST /photos?delete',
    CORSConfiguration: 'PUT /photos?cors',
    CompleteMultipartUpload: 'POST /photos/a?uploadId=1',
  }
  const headers = { 'x-amz-content-sha256': 'STREAMING-UNSIGNED-PAYLOAD-TRAILER' }
  return Promise.all([
    ...Object.entries(roots).flatMap(([root, line]) =>
      documents(root, outsidePath).map((xml) => signed('XML', line, { body: toBytes(xml) })),
    ),
    ...frames.map((body) => signed('frames', 'PUT /photos/new', { headers, body })),
  ])
}

export async function hostileHead(random: SeededRandom): Promise<HostileRequest> {
  if (random.chance(0.6)) {
    const query = Array.from(
      { length: random.between(1, 3) },
      () => `&${random.pick(names)}=${random.pick(values)}`,
    )
    return signed('query', `GET ${random.pick(reads)}${query.join('')}`, {})
  }
  const requested = { token: 'wrong', body: 'meow', ...(random.chance(0.5) && { expiresIn: 600 }) }
  const { bytes } = await signed('', `${random.pick(['PUT', 'DELETE'])} /photos/victim`, requested)
  for (let flips = random.between(1, 3); flips > 0; flips--)
    bytes[random.between(0, bytes.length - 1)] = random.between(0, 255)
  return { kind: 'flipped', bytes, whole: false }
}

async function signed(kind: string, line: string, requested: RequestToSign): Promise<HostileRequest> {
  const [method = '', target = ''] = line.split(' ')
  return { kind, bytes: bytesOf(await prepare(method, target, { user: 'wendy', ...requested })), whole: true }
}
