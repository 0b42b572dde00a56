// Each request has a connection of its own, so consecutive ones reach different workers.
import type { TrafficReport } from '../../../console/src/server/responses.js'
import { jsonOf, type RequestOptions, send } from '@backpack/test-cluster/http-request'
import { freePorts } from '@backpack/test-cluster/servers/free-port'
import { TestServer } from '@backpack/test-cluster/test-server'
import { hash } from 'node:crypto'
import { expect, test } from 'vitest'

const svg = '<svg xmlns="http://www.w3.org/2000/svg" width="80" height="60"/>'
const form =
  '--b\r\nContent-Disposition: form-data; name="key"\r\n\r\nposted\r\n' +
  '--b\r\nContent-Disposition: form-data; name="file"; filename="a"\r\n\r\nmeow\r\n--b--\r\n'
const metricNames = {
  requests: 'requests',
  clientErrors: 'client_errors',
  serverErrors: 'server_errors',
  bytesIn: 'received_bytes',
  bytesOut: 'sent_bytes',
  variantHits: 'variant_hits',
  variantMisses: 'variant_misses',
}
type Counts = Record<keyof typeof metricNames, number>

const countsOf = (valueOf: (name: keyof Counts) => number) =>
  Object.fromEntries(Object.keys(metricNames).map((name) => [name, valueOf(name as keyof Counts)])) as Counts
const sumOf = (rows: readonly Counts[]) => countsOf((name) => rows.reduce((sum, row) => sum + row[name], 0))

test("after a mixed load on two workers and a restart, the figures equal the clients' counts", async () => {
  const plainPort = await freePorts(1)
  const server = await new TestServer({ args: ['--reserve-bytes=0'] }).start(
    '--workers=2',
    `--plain-port=${plainPort}`,
  )
  await server.untilReady()
  const ownPort = () => Number(new URL(server.url).port)
  const seen: Record<'photos' | 'other' | '', Counts[]> = { photos: [], other: [], '': [] }
  const clientOf =
    (bucket: keyof typeof seen, connection: string, port?: number) =>
    async (status: number, line: string, { headers, body }: RequestOptions = {}) => {
      const [method = '', target = ''] = line.split(' ')
      const response = await send(port ?? ownPort(), method, target, {
        headers: { connection, ...headers },
        ...(body && { body }),
      })
      expect(response.status, `${line}: ${response.body.toString('utf8', 0, 300)}`).toBe(status)
      const isMiss = response.headers['x-backpack-size'] === 'made'
      seen[bucket].push({
        requests: 1,
        clientErrors: Number((status >= 400 && status < 500) || status === 501),
        serverErrors: Number(status >= 500 && status !== 501),
        bytesIn: body?.length ?? 0,
        bytesOut: response.body.length,
        variantHits: Number(target.includes('?w=') && status < 400 && !isMiss),
        variantMisses: Number(isMiss),
      })
      return response
    }

  /** Only `keep-alive` takes the fast paths. */
  async function load(connection: string): Promise<void> {
    const [photos, other] = [clientOf('photos', connection), clientOf('other', connection)]
    const plain = clientOf('', connection, plainPort)
    const path = `/photos/${connection}`
    for (const body of [Buffer.alloc(3_000_000), Buffer.alloc(200_000), svg]) {
      await photos(200, `PUT ${path}`, { body })
      await plain(200, `PUT /${connection}`, { body })
      for (const method of ['GET', 'HEAD', 'GET']) {
        await photos(200, `${method} ${path}`)
        await plain(200, `${method} /1:${connection}`)
      }
    }
    for (const target of [path, `${path}?w=10&fm=png`]) {
      for (const method of ['GET', 'GET', 'HEAD']) await photos(200, `${method} ${target}`)
      const { headers } = await photos(200, `GET ${target}`)
      await photos(304, `GET ${target}`, { headers: { 'if-none-match': headers.etag! } })
    }
    await photos(206, `GET ${path}`, { headers: { range: 'bytes=3-9' } })
    await photos(200, 'GET /photos?list-type=2')
    await photos(404, 'GET /photos/missing?w=10')
    await photos(501, `GET ${path}`, { headers: { 'x-amz-object-lock-mode': 'COMPLIANCE' } })
    const selection = JSON.stringify({ folder: '', keys: [connection], prefixes: [] })
    await photos(200, `POST /-/ui/archive?bucket=photos&sha256=${hash('sha256', selection)}`, {
      body: new URLSearchParams({ selection }).toString(),
    })
    for (const method of ['GET', 'HEAD']) await plain(404, `${method} /1:missing`)
    await clientOf('', connection)(404, 'GET /invented/a')

    const begun = await other(200, `POST /other/${connection}?uploads`)
    const upload = `/other/${connection}?uploadId=${/<UploadId>([^<]+)/.exec(String(begun.body))![1]}`
    const { headers } = await other(200, `PUT ${upload}&partNumber=1`, { body: 'part' })
    await other(200, `POST ${upload}`, {
      body: `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${headers.etag}</ETag></Part></CompleteMultipartUpload>`,
    })
    await other(200, `GET /${connection}`, { headers: { host: 'other.localhost' } })
    await other(204, 'POST /other', {
      headers: { 'content-type': 'multipart/form-data; boundary=b' },
      body: form,
    })
    await other(204, `DELETE /other/${connection}`)
  }

  const [photos, other] = [clientOf('photos', 'keep-alive'), clientOf('other', 'close')]
  await other(200, 'PUT /other')
  await Promise.all([load('keep-alive'), load('close')])
  const metrics = async () => String((await send(ownPort(), 'GET', '/-/metrics')).body)
  const valueIn = (text: string, series: string) =>
    Number.parseFloat(text.split(`\nbackpack_${series} `)[1] ?? '')
  for (const [bucket, rows] of Object.entries(seen)) {
    const countsIn = (text: string) =>
      countsOf((name) => valueIn(text, `bucket_${metricNames[name]}_total{bucket="${bucket}"}`))
    await expect.poll(async () => countsIn(await metrics()), { message: bucket }).toEqual(sumOf(rows))
  }
  const before = await metrics()
  expect(before).not.toContain('invented')
  expect(valueIn(before, 'response_seconds_bucket{kind="variant",le="+Inf"}')).toBe(10)
  const variant = await photos(200, 'GET /photos/close?w=10&fm=png')
  for (const [series, increase] of Object.entries({
    coordinator_files_read_total: 1,
    'get_bytes_total{node="1"}': variant.body.length,
  }))
    await expect
      .poll(async () => valueIn(await metrics(), series))
      .toBeGreaterThanOrEqual(valueIn(before, series) + increase)

  // The workers report these only when they stop.
  await Promise.all(Array.from({ length: 20 }, () => photos(200, 'GET /photos/close')))
  await (await server.restart()).untilReady()
  await other(204, 'DELETE /other/posted')
  await clientOf('', 'keep-alive')(204, 'DELETE /other')
  const report = async (query = '') =>
    jsonOf<TrafficReport>(await send(ownPort(), 'GET', `/-/ui/traffic${query}`))
  const storedBytes = 2 * svg.length
  await expect
    .poll(async () => (await report()).buckets)
    .toEqual([
      { name: 'other', isRemoved: true, ...sumOf(seen.other) },
      {
        name: 'photos',
        isRemoved: false,
        ...sumOf(seen.photos),
        objects: 2,
        storedBytes,
        growthBytes: storedBytes,
      },
    ])
  expect(sumOf((await report()).days)).toEqual(sumOf(Object.values(seen).flat()))
  expect(sumOf((await report('?bucket=photos')).days)).toEqual(sumOf(seen.photos))
  expect(await report('?from=2026-02-30')).toMatchObject({ code: 'InvalidArgument' })
  const after = await metrics()
  expect(valueIn(after, 'bucket_stored_bytes{bucket="photos"}')).toBe(storedBytes)
  expect(after).not.toContain('bucket="other"')
})
