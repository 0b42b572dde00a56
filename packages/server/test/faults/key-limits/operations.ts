// The access table: every request that a key can make, and what the manual says that it needs. It is independent of the product's table.
import { signedText, signText, Secret } from '@backpack/protocol'
import { createHmac, hash } from 'node:crypto'
import { tinyPhoto } from '@backpack/test-cluster/old-server'
import { routes as consoleRoutes } from '../../../../coordinator/src/console/index.js'
import type { Credentials } from '../../start/s3-client.js'

/** 'no limits': an ordinary key of the bucket. 'no limits, write': such a key that may write. */
export type Need =
  | 'any key'
  | 'visit'
  | 'read'
  | 'create'
  | 'change'
  | 'erase'
  | 'no limits'
  | 'no limits, write'
  | 'admin'
  | 'metrics'

/** What the owner has prepared in the folder under test. */
export interface Subject {
  readonly folder: string
  /** An object with a tag. */
  readonly stored: string
  /** A name without an object. */
  readonly free: string
  /** An unfinished upload of `free`, with one part. */
  readonly uploadId: string
  readonly partEtag: string
  /** A further object, and a free name, in the folder of the keys. */
  readonly own: { readonly stored: string; readonly free: string }
  readonly credentials: Credentials
}

export interface Sent {
  readonly method: string
  readonly path: string
  readonly headers?: Record<string, string>
  readonly body?: string | Buffer
  /** The request has its credentials already. */
  readonly isSigned?: boolean
  readonly to?: 'plain'
}

export interface Operation {
  /** The route of S3 or the console that this covers. */
  readonly route: string
  readonly variant?: string
  readonly need: Need
  /** False if ordinary keys have rules of their own here. They are then not tried. */
  readonly forOrdinary?: false
  /** The statuses of an allowed request, if it is no success. */
  readonly allowed?: readonly number[]
  readonly request: (subject: Subject) => Omit<Sent, 'method'> & Partial<Sent>
}

const tagging = '<Tagging><TagSet><Tag><Key>new</Key><Value>1</Value></Tag></TagSet></Tagging>'
const documentOf = (body: string) => ({ body, headers: { 'Content-MD5': hash('md5', body, 'base64') } })
const photo = { body: tinyPhoto }
const other = { body: 'another content' }
const copyOf = (name: string) => ({ headers: { 'x-amz-copy-source': `/photos/${name}` } })
const upload = ({ free, uploadId }: Subject) => `/photos/${free}?uploadId=${uploadId}`

function op(
  route: string,
  need: Need,
  request: Operation['request'],
  more: Partial<Operation> = {},
): Operation {
  return { route, need, request, ...more }
}

function formOf(
  key: string,
  { accessKeyId, secretAccessKey }: Credentials,
  extra: Record<string, string> = {},
) {
  const expiration = new Date(Date.now() + 600_000).toISOString()
  const conditions = [
    { bucket: 'photos' },
    { key },
    ...Object.entries(extra).map(([name, value]) => ({ [name]: value })),
  ]
  const policy = btoa(JSON.stringify({ expiration, conditions }))
  const signature = createHmac('sha1', secretAccessKey).update(policy).digest('base64')
  const part = '--b\r\nContent-Disposition: form-data; name='
  const fields = Object.entries({ key, ...extra, AWSAccessKeyId: accessKeyId, policy, signature })
  const body = `${fields.map(([name, value]) => `${part}"${name}"\r\n\r\n${value}\r\n`).join('')}${part}"file"; filename="a"\r\n\r\nform\r\n--b--\r\n`
  return {
    path: '/photos',
    body,
    headers: { 'Content-Type': 'multipart/form-data; boundary=b' },
    isSigned: true,
  }
}

function plainly(method: string, path: string, { accessKeyId, secretAccessKey }: Credentials) {
  const signature = signText(new Secret(secretAccessKey), signedText({ method, path, headers: [] }))
  return { method, path, headers: { Authorization: `Backpack ${accessKeyId}:${signature}` }, isSigned: true }
}

function basic(path: string, { accessKeyId, secretAccessKey }: Credentials) {
  return {
    path,
    headers: { Authorization: `Basic ${btoa(`${accessKeyId}:${secretAccessKey}`)}` },
    isSigned: true,
  }
}

const limitedOnly = { forOrdinary: false } as const
const completion = ({ partEtag }: Subject) =>
  `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${partEtag}</ETag></Part></CompleteMultipartUpload>`

export const operations: readonly Operation[] = [
  ...['GET', 'HEAD'].map((method) => op(`service ${method}`, 'any key', () => ({ path: '/' }))),

  op('bucket HEAD', 'visit', () => ({ path: '/photos' })),
  ...['location', 'versioning'].map((word) =>
    op(`bucket GET ${word}`, 'visit', () => ({ path: `/photos?${word}` })),
  ),
  op('bucket GET', 'read', ({ folder }) => ({ path: `/photos?list-type=2&max-keys=1&prefix=${folder}` })),
  op('bucket GET', 'read', ({ folder }) => ({ path: `/photos?max-keys=1&delimiter=/&prefix=${folder}` }), {
    variant: 'version 1',
  }),
  ...['versions', 'uploads', 'scan'].map((word) =>
    op(`bucket GET ${word}`, 'read', ({ stored }) => ({ path: `/photos?${word}&prefix=${stored}` })),
  ),
  op('bucket GET scan', 'visit', () => ({ path: '/photos?scan=shards' }), { variant: 'shards' }),
  ...['acl', 'cors', 'policy', 'policyStatus', 'publicAccessBlock', 'lifecycle', 'tagging'].map((word) =>
    op(`bucket GET ${word}`, 'no limits', () => ({ path: `/photos?${word}` }), { allowed: [404] }),
  ),
  op('bucket PUT', 'admin', () => ({ path: '/new-bucket' })),
  op('bucket DELETE', 'admin', () => ({ path: '/photos' })),
  op('bucket DELETE publicAccessBlock', 'admin', () => ({ path: '/photos?publicAccessBlock' })),
  op('bucket PUT acl', 'admin', () => ({ path: '/photos?acl', headers: { 'x-amz-acl': 'public-read' } })),
  ...['policy', 'cors', 'lifecycle', 'tagging'].flatMap((word) => [
    op(`bucket PUT ${word}`, 'admin', () => ({ path: `/photos?${word}`, ...documentOf(tagging) })),
    op(`bucket DELETE ${word}`, 'admin', () => ({ path: `/photos?${word}` })),
  ]),
  op('bucket POST', 'create', ({ free, credentials }) => formOf(free, credentials)),
  op('bucket POST', 'change', ({ stored, credentials }) => formOf(stored, credentials), {
    variant: 'overwrite',
  }),
  op('bucket POST delete', 'change', ({ stored }) => ({
    path: '/photos?delete',
    ...documentOf(`<Delete><Object><Key>${stored}</Key></Object></Delete>`),
  })),

  ...['GET', 'HEAD'].map((method) =>
    op(`object ${method}`, 'read', ({ stored }) => ({ path: `/photos/${stored}` })),
  ),
  op('object GET', 'read', ({ free }) => ({ path: `/photos/${free}` }), {
    variant: 'missing',
    allowed: [404],
  }),
  op('object GET', 'read', ({ stored }) => ({ path: `/photos/${stored}?w=4` }), { variant: 'variant' }),
  ...['acl', 'tagging'].map((word) =>
    op(`object GET ${word}`, 'read', ({ stored }) => ({ path: `/photos/${stored}?${word}` })),
  ),
  op('object GET attributes', 'read', ({ stored }) => ({
    path: `/photos/${stored}?attributes`,
    headers: { 'x-amz-object-attributes': 'ETag' },
  })),
  op('object GET uploadId', 'read', (subject) => ({ path: upload(subject) })),
  op('object PUT', 'create', ({ free }) => ({
    path: `/photos/${free}`,
    ...photo,
    headers: { 'x-amz-tagging': 'a=b' },
  })),
  op('object PUT', 'change', ({ stored }) => ({ path: `/photos/${stored}`, ...other }), {
    variant: 'overwrite',
  }),
  op(
    'object PUT',
    'change',
    ({ stored }) => ({ path: `/photos/${stored}`, ...other, headers: { 'If-Match': '*' } }),
    { variant: 'If-Match' },
  ),
  op(
    'object PUT',
    'change',
    ({ free }) => ({ path: `/photos/${free}`, ...photo, headers: { 'x-backpack-expire-after': '1d' } }),
    { variant: 'expiry' },
  ),
  op('object PUT', 'create', ({ own, stored }) => ({ path: `/photos/${own.free}`, ...copyOf(stored) }), {
    variant: 'source of a copy',
  }),
  op('object PUT', 'create', ({ own, free }) => ({ path: `/photos/${free}`, ...copyOf(own.stored) }), {
    variant: 'target of a copy',
  }),
  op(
    'object PUT',
    'change',
    ({ stored }) => ({
      path: `/photos/${stored}`,
      headers: { ...copyOf(stored).headers, 'x-amz-metadata-directive': 'REPLACE' },
    }),
    { variant: 'copy onto itself' },
  ),
  op('object PUT acl', 'change', ({ stored }) => ({
    path: `/photos/${stored}?acl`,
    headers: { 'x-amz-acl': 'public-read' },
  })),
  op('object PUT tagging', 'change', ({ stored }) => ({
    path: `/photos/${stored}?tagging`,
    ...documentOf(tagging),
  })),
  op('object DELETE tagging', 'change', ({ stored }) => ({ path: `/photos/${stored}?tagging` })),
  op('object DELETE', 'change', ({ stored }) => ({ path: `/photos/${stored}` })),
  op('object POST erase', 'erase', ({ stored }) => ({ path: `/photos/${stored}?erase` })),
  op('object POST uploads', 'create', ({ free }) => ({ path: `/photos/${free}?uploads` })),
  op(
    'object POST uploads',
    'change',
    ({ free }) => ({ path: `/photos/${free}?uploads`, headers: { 'x-backpack-expire-after': '1d' } }),
    { variant: 'expiry' },
  ),
  op('object PUT uploadId', 'create', (subject) => ({ path: `${upload(subject)}&partNumber=2`, ...other })),
  op(
    'object PUT uploadId',
    'create',
    (subject) => ({ path: `${upload(subject)}&partNumber=2`, ...copyOf(subject.stored) }),
    { variant: 'copy' },
  ),
  op('object POST uploadId', 'create', (subject) => ({ path: upload(subject), body: completion(subject) })),
  op('object POST uploadId', 'change', (subject) => ({ path: upload(subject), body: completion(subject) }), {
    variant: 'onto a new object',
  }),
  op('object DELETE uploadId', 'create', (subject) => ({ path: upload(subject) })),

  op('other GET metrics', 'metrics', ({ credentials }) => basic('/-/metrics', credentials)),
  op('other GET metrics', 'metrics', () => ({ path: '/-/metrics' }), { variant: 'signed' }),
  op('other GET status', 'admin', ({ credentials }) => basic('/-/cluster', credentials)),
  op('other GET undelete', 'no limits, write', ({ stored, credentials }) => ({
    ...plainly('GET', `/-/undelete/photos/${stored}`, credentials),
    to: 'plain',
  })),
  op(
    'other POST undelete',
    'no limits, write',
    ({ stored, credentials }) => ({
      ...plainly('POST', `/-/undelete/photos/${stored}`, credentials),
      to: 'plain',
    }),
    limitedOnly,
  ),
  op(
    'other GET plain',
    'admin',
    ({ credentials }) => ({ ...plainly('GET', '/1:a', credentials), to: 'plain' }),
    limitedOnly,
  ),
  op(
    'other PUT plain',
    'admin',
    ({ credentials }) => ({ ...plainly('PUT', '/a', credentials), ...other, to: 'plain' }),
    limitedOnly,
  ),
  ...[...consoleRoutes.keys()].map((route) =>
    op(
      `console ${route}`,
      'no limits',
      ({ stored }) => ({ path: `/-/ui/${route.split(' ')[1]}?bucket=photos&key=${stored}` }),
      limitedOnly,
    ),
  ),
]
