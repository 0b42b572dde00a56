// Imports from and exports to services that are busy, break off, or depart from Amazon's behaviour.
import { hash, randomBytes } from 'node:crypto'
import { gunzipSync, gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { type Exchange, intact, refuse, type S3Object, serviceWith } from './mock-s3.js'
import { contentsOf, movingCluster } from './moving-cluster.js'

const cat = Buffer.from('a cat')

test('an export sends one checksum, and a second run downloads nothing', async () => {
  const { move, photos } = await movingCluster()
  await photos.put('cat', cat)
  await photos.put('soon', cat, { expiresAtMs: Date.now() + 86_400_000 })
  const intercept = ({ request, response }: Exchange) =>
    request.method === 'PUT' &&
    Object.keys(request.headers).filter((name) => /^(?:content-md5|x-amz-checksum-)/.test(name)).length !==
      1 &&
    refuse(response, 400, 'InvalidRequest')
  const { args, downloads } = await serviceWith({}, { intercept })
  expect((await move('export', 'photos', 's3://old', ...args)).counts).toMatchObject({ exported: 2 })
  expect((await move('export', 'photos', 's3://old', ...args)).counts).toMatchObject({ present: 2 })
  expect(downloads).toEqual([])
})

test('metadata that a bucket cannot store is reported, and stops nothing', async () => {
  const { run, move, photos } = await movingCluster()
  const withHeader = (name: string, value: string) => ({ ...intact(cat), headers: { [name]: value } })
  const { args } = await serviceWith({
    'form.jpg': withHeader('content-type', 'multipart/form-data; boundary=x'),
    'long.jpg': withHeader('content-type', `image/${'x'.repeat(300)}`),
    'reserved.jpg': withHeader('x-amz-meta-backpack-etag', 'mine'),
    'tag.jpg': { ...intact(cat), tags: { 'a&lt;b': 'c', good: 'yes' } },
    'etag.jpg': { body: cat, etag: 'one, two' },
    'encoding.jpg': withHeader('content-encoding', 'text/plain'),
  })
  const { code, stdout, stderr } = await run('import', 's3://old', 'photos', '--verify', ...args)
  expect([code, stdout]).toEqual([1, expect.stringMatching(/^Imported 5 photos .*, 1 failed\n.*: 0 differ/)])
  for (const line of [
    'failed: encoding.jpg',
    'form.jpg: a bucket cannot store its content type',
    'its tag a<b',
  ])
    expect(stderr).toContain(line)
  expect(await photos.head('form.jpg')).toMatchObject({ contentType: 'image/jpeg' })
  expect((await move('export', 'photos', 's3://old/back', ...args)).counts).toMatchObject({ exported: 5 })
})

test('a store that refuses the type of a photo blames the request, not itself', async () => {
  const { photos } = await movingCluster()
  await expect(photos.put('form', cat, { contentType: 'multipart/form-data' })).rejects.toMatchObject({
    code: 'NODE_REFUSED',
  })
})

test('throttling, timeouts, broken pages and broken downloads are retried', async () => {
  const { move, photos } = await movingCluster()
  const [small, large] = [randomBytes(50_000), randomBytes(1_500_000)]
  const objects: Record<string, S3Object> = { large: intact(large), small: intact(small), slow: intact(cat) }
  const breakOff = ({ response }: Exchange, bytes: Buffer, headers: object) =>
    response.writeHead(200, { ...headers }).write(bytes.subarray(0, 20_000), () => response.destroy())
  const breakObject = (exchange: Exchange) => {
    const { body, etag } = objects[exchange.key]!
    breakOff(exchange, body, { 'content-length': body.length, etag: `"${etag}"` })
  }
  const busy = ({ response }: Exchange) => void refuse(response, 503, 'SlowDown')
  const faults: Record<string, ((exchange: Exchange) => unknown)[]> = {
    '': [
      busy,
      (exchange) => breakOff(exchange, Buffer.from('<ListBucketResult>'), { 'content-length': 999 }),
      ({ response }) => response.end('<ListBucketResult><Contents>'),
    ],
    slow: [
      ({ response }) => refuse(response, 400, 'RequestTimeout'),
      ({ response }) => response.destroy(),
      busy,
      busy,
      busy,
    ],
    // The service ignores the range for this one.
    small: [breakObject],
    large: [
      breakObject,
      ({ request, response }) => {
        const start = Number(/\d+/.exec(request.headers.range ?? '0'))
        const range = `bytes ${start}-${large.length - 1}/${large.length}`
        response.writeHead(start > 0 ? 206 : 200, { 'content-range': range, etag: `"${hash('md5', large)}"` })
        response.end(large.subarray(start))
      },
    ],
  }
  const intercept = (exchange: Exchange) => {
    const fault = exchange.request.method === 'GET' ? faults[exchange.key]?.shift() : undefined
    fault?.(exchange)
    return fault
  }
  await move('import', 's3://old', 'photos', ...(await serviceWith(objects, { intercept })).args)
  expect(Object.values(faults).flat()).toEqual([])
  expect(await contentsOf(photos)).toMatchObject({
    large: { sha256: hash('sha256', large) },
    small: { sha256: hash('sha256', small) },
  })
})

test('an object that stays unavailable fails by name after --wait, and the others are imported', async () => {
  const { run } = await movingCluster()
  const intercept = ({ key, response }: Exchange) =>
    (key === 'busy' && refuse(response, 503, 'SlowDown')) || (key === 'reset' && response.destroy())
  const { args } = await serviceWith({ busy: intact(cat), reset: intact(cat), z: intact(cat) }, { intercept })
  const { code, stdout, stderr } = await run('import', 's3://old', 'photos', '--wait', '300ms', ...args)
  expect([code, stdout]).toEqual([1, expect.stringMatching(/^Imported 1 photo .*, 2 failed/)])
  for (const key of ['busy', 'reset']) expect(stderr).toContain(`failed: ${key}: `)
})

test('the stored bytes are imported from a service that unpacks, compresses, or announces no length', async () => {
  const { move, photos } = await movingCluster()
  const packed = { ...intact(gzipSync('a text')), headers: { 'content-encoding': 'gzip' } }
  const objects: Record<string, S3Object> = {
    chunked: intact(cat),
    'chunked large': intact(randomBytes(1_500_000)),
    compressed: intact(cat),
    unpacked: packed,
    'unpacked with length': packed,
  }
  const intercept = ({ key, request, response }: Exchange) => {
    const acceptsGzip = request.headers['accept-encoding'] === 'gzip'
    const { body, etag } = objects[key] ?? packed
    const chunked = (bytes: Buffer, headers = {}) =>
      response.writeHead(200, { etag: `"${etag}"`, ...headers }).end(bytes)
    if (key.startsWith('chunked')) return chunked(body)
    if (key === 'compressed') return acceptsGzip && chunked(gzipSync(body), packed.headers)
    if (key === '' || acceptsGzip) return false
    return chunked(gunzipSync(body), key === 'unpacked' ? {} : { 'content-length': 6 })
  }
  await move('import', 's3://old', 'photos', '--verify', ...(await serviceWith(objects, { intercept })).args)
  const contents = await contentsOf(photos)
  for (const [key, { body, headers }] of Object.entries(objects))
    expect(contents[key], key).toMatchObject({ sha256: hash('sha256', body), headers })
})

test('a key that a listing only claims to encode is imported, or fails by name', async () => {
  const { run, photos } = await movingCluster()
  const objects = { '100%.jpg': intact(cat), 'a%20b.jpg': intact(cat), 'c+d.jpg': intact(cat) }
  const { args } = await serviceWith(objects, { claimsEncoding: true })
  const { code, stderr } = await run('import', 's3://old', 'photos', ...args)
  expect([code, Object.keys(await contentsOf(photos))]).toEqual([1, ['100%.jpg']])
  for (const key of ['a%20b.jpg', 'c+d.jpg']) expect(stderr).toContain(`It is listed as ${key}`)
})

test('a redirect is not followed, and its address is shown', async () => {
  const { run } = await movingCluster()
  const other = await serviceWith({ cat: intact(cat) })
  const location = `${other.args[1]}/old`
  const intercept = ({ response }: Exchange) =>
    refuse(response.setHeader('location', location), 307, 'TemporaryRedirect')
  const { code, stderr } = await run(
    'import',
    's3://old',
    'photos',
    ...(await serviceWith({}, { intercept })).args,
  )
  expect([code, stderr]).toEqual([1, expect.stringContaining(`redirects to ${location}`)])
})
