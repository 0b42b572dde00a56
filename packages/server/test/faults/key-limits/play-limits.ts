// Sends every operation of the access table with each kind of key, and compares the outcome with a model of the manual's rules.
import { send } from '@backpack/test-cluster/http-request'
import { tinyPhoto } from '@backpack/test-cluster/old-server'
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { TestServer } from '@backpack/test-cluster/test-server'
import aws4 from 'aws4'
import pMap from 'p-map'
import { expect } from 'vitest'
import type { Credentials } from '../../start/s3-client.js'
import { key as owner, keyVariables } from '../../start/started.js'
import { type Need, type Operation, operations, type Sent, type Subject } from './operations.js'

/** The options of `key create`. The model reads them. */
const kinds = {
  ordinary: '--bucket=photos',
  reader: '--bucket=photos --read-only',
  prefix: '--bucket=photos --prefix=own/',
  'prefix-reader': '--bucket=photos --prefix=own/ --read-only',
  'no-delete': '--bucket=photos --no-delete',
  'write-only': '--bucket=photos --prefix=own/ --write-only',
  erasing: '--bucket=photos --prefix=own/ --erase',
  expiring: '--bucket=photos --expires=90d',
  'all-limits': '--bucket=photos --prefix=own/ --no-delete --expires=90d',
  expired: '--bucket=photos --expires=5s',
  neighbour: '--bucket=other --prefix=own/',
  metrics: '--metrics',
}
type Kind = keyof typeof kinds
export type Keys = Record<Kind, Credentials>

/** A key that begins like the prefix, but lacks its slash, is outside. */
const foreignFolders = ['own2/', 'own', 'other/own/', 'Own/']

const isLimited = (kind: Kind) => /--(?:prefix|no-delete|write-only|expires|metrics)/.test(kinds[kind])

function isAllowed(kind: Kind, { need, variant = '' }: Operation, folder: string): boolean {
  const has = (option: string) => kinds[kind].includes(option)
  const sees = has('--bucket=photos')
  const reaches = sees && (!has('--prefix') || folder === 'own/')
  const writes = !has('--read-only')
  const isUpload =
    need === 'create' ? !variant.includes('copy') : ['overwrite', 'onto a new object'].includes(variant)
  if (has('--write-only') && ['read', 'create', 'change'].includes(need)) return reaches && isUpload
  const verdicts: Record<Need, boolean> = {
    'any key': true,
    visit: sees,
    read: reaches,
    create: reaches && writes,
    change: reaches && writes && !has('--no-delete'),
    erase: reaches && has('--erase'),
    'no limits': !isLimited(kind),
    'no limits, write': !isLimited(kind) && writes,
    admin: false,
    metrics: has('--metrics'),
  }
  return kind !== 'expired' && verdicts[need]
}

export function newServer(...args: string[]): TestServer {
  return new TestServer({
    env: { ...keyVariables, BACKPACK_BUCKET: 'photos' },
    args: ['--plain-port=0', '--reserve-bytes=0', ...args],
  })
}

export async function createKeys(server: TestServer): Promise<Keys> {
  await server.run('bucket', 'add', 'other')
  await server.run('bucket', 'object-acls', 'photos')
  const keys = {} as Keys
  for (const kind of ['expired', ...Object.keys(kinds).filter((each) => each !== 'expired')] as Kind[]) {
    const printed = await server.run('key', 'create', kind, ...kinds[kind].split(' '), '--json')
    keys[kind] = {
      accessKeyId: kind,
      secretAccessKey: (JSON.parse(printed) as { secretKey: string }).secretKey,
    }
  }
  const sent = { method: 'HEAD', path: '/photos' }
  await expect.poll(async () => (await request(server, keys.expired, sent)).status).toBe(403)
  return keys
}

/** Each request has a connection of its own, so that it may reach any worker. */
function request(server: TestServer, credentials: Credentials, sent: Sent, signQuery = false) {
  const { method, path, body, isSigned = false } = sent
  const plainUrl =
    sent.to && /plain API[^\n]*?(http:\/\/[\d.:]+)/i.exec(server.process!.stdout + server.process!.stderr)![1]
  const { host, port } = new URL(plainUrl ?? server.url)
  const unsigned = { method, path, headers: { ...sent.headers }, ...(body !== undefined && { body }) }
  const signed = isSigned ? unsigned : aws4.sign({ ...unsigned, host, service: 's3', signQuery }, credentials)
  return send(Number(port), method, signed.path!, {
    ...unsigned,
    headers: signed.headers as Record<string, string>,
  })
}

let subjects = 0

/** Returns the differences from the model. `share` is the fraction of the table that is tried. */
export async function findDifferences(
  machines: TestServer[],
  keys: Keys,
  random: SeededRandom,
  share = 1,
): Promise<string[]> {
  const asOwner = async (method: string, path: string, more: Partial<Sent> = {}) => {
    const response = await request(random.pick(machines), owner, { method, path: `/photos${path}`, ...more })
    expect(response.status, `${method} ${path}: ${String(response.body)}`).toBeLessThan(300)
    return { etag: response.headers.etag ?? '', text: String(response.body) }
  }

  async function prepare(
    { route, variant }: Operation,
    folder: string,
    credentials: Credentials,
  ): Promise<Subject> {
    const id = `${++subjects}-`
    const subject = { folder, stored: `${folder}${id}stored`, free: `${folder}${id}free`, credentials }
    const own = { stored: `own/${id}source`, free: `own/${id}target` }
    await asOwner('PUT', `/${subject.stored}`, { body: tinyPhoto, headers: { 'x-amz-tagging': 'old=1' } })
    if (variant === 'target of a copy') await asOwner('PUT', `/${own.stored}`, { body: tinyPhoto })
    if (!route.endsWith('uploadId')) return { ...subject, own, uploadId: '', partEtag: '' }
    const uploadId = /<UploadId>([^<]+)/.exec((await asOwner('POST', `/${subject.free}?uploads`)).text)![1]!
    const part = await asOwner('PUT', `/${subject.free}?uploadId=${uploadId}&partNumber=1`, { body: 'part' })
    if (variant === 'onto a new object') await asOwner('PUT', `/${subject.free}`, { body: tinyPhoto })
    return { ...subject, own, uploadId, partEtag: part.etag }
  }

  async function stateOf({ stored, free, own, uploadId }: Subject): Promise<string[]> {
    const paths = [
      `?prefix=${stored.replace(/stored$/, '')}`,
      `?prefix=${own.free}`,
      `/${stored}?tagging`,
      `/${stored}?acl`,
    ]
    if (uploadId !== '') paths.push(`/${free}?uploadId=${uploadId}`)
    return Promise.all(paths.map(async (path) => (await asOwner('GET', path)).text))
  }

  const shared = new Map<string, Promise<Subject>>()
  async function attempt({ operation, kind, folder }: (typeof cases)[number]): Promise<string[]> {
    const { route, variant = '', allowed = [] } = operation
    const method = route.split(' ')[1]!
    const isRead = method === 'GET' || method === 'HEAD' || route.startsWith('console')
    const expected = isAllowed(kind, operation, folder)
    // Requests that must change nothing share their objects.
    const sharedKey = `${route} ${variant} ${folder}`
    if (!shared.has(sharedKey)) shared.set(sharedKey, prepare(operation, folder, owner))
    const subject = {
      ...(await (isRead || !expected ? shared.get(sharedKey)! : prepare(operation, folder, owner))),
      credentials: keys[kind],
    }
    const before = isRead || expected ? undefined : await stateOf(subject)
    const isLink = /^(?:object|bucket) /.test(route) && random.chance(0.4)
    const { status, body } = await request(
      random.pick(machines),
      keys[kind],
      { method, ...operation.request(subject) },
      isLink,
    )
    // DeleteObjects and CompleteMultipartUpload can report an error after the status 200.
    const isRefused = status === 401 || status === 403 || body.includes('<Code>AccessDenied')
    const isDone = allowed.includes(status) || (status < 300 && !body.includes('<Error>'))
    const isChanged = before !== undefined && String(await stateOf(subject)) !== String(before)
    if ((expected ? isDone : isRefused) && !isChanged) return []
    const effect = isChanged ? 'changed something' : expected ? 'must be allowed' : 'must be refused'
    return [
      `${kind}: ${route} ${variant} in ${folder}${isLink ? ' as a link' : ''} ${effect}: ${status} ${String(body).slice(0, 200)}`,
    ]
  }

  const cases = operations.flatMap((operation) => {
    const hasSubject = ['read', 'create', 'change', 'erase'].includes(operation.need)
    const folders = hasSubject ? ['own/', random.pick(foreignFolders)] : ['own/']
    const tried = (Object.keys(kinds) as Kind[]).filter(
      (kind) => operation.forOrdinary !== false || isLimited(kind),
    )
    return tried.flatMap((kind) =>
      folders.flatMap((folder) => (random.chance(share) ? { operation, kind, folder } : [])),
    )
  })
  return (await pMap(cases, attempt, { concurrency: 4 })).flat()
}
