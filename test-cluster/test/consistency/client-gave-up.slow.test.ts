// A coordinator is suspended. Its clients close their connections and continue through another one.
// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { expect, test } from 'vitest'
import { TestCluster } from '../../src/cluster/test-cluster.js'
import { RawConnection } from '../../src/helpers/raw-http.js'
import { until } from '../../src/helpers/until.js'

/** Longer than a stall that a coordinator ignores. */
const pauseMs = 1_500

function request(line: string, body = '', ...headers: string[]): string {
  const length = body === '' ? [] : [`Content-Length: ${body.length}`]
  return [`${line} HTTP/1.1`, 'Host: 127.0.0.1', ...length, ...headers, '', body].join('\r\n')
}

const inShard = 'X-Backpack-Shard: 1'
const viaS3: Readonly<Record<string, (key: string) => string>> = {
  put: (key) => request(`PUT /photos/${key}`, 'abandoned'),
  'put-closing': (key) => request(`PUT /photos/${key}`, 'abandoned', 'Connection: close'),
  'put-streamed': (key) => request(`PUT /photos/${key}`, 'x'.repeat(1_100_000)),
  copy: (key) => request(`PUT /photos/${key}`, '', 'x-amz-copy-source: photos/source'),
  delete: (key) => request(`DELETE /photos/${key}`),
  'delete-many': (key) =>
    request('POST /photos?delete', `<Delete><Object><Key>${key}</Key></Object></Delete>`),
}
const viaPlain: typeof viaS3 = {
  put: (key) => request(`PUT /${key}`, 'abandoned', inShard),
  delete: (key) => request(`DELETE /1:${key}`),
}
const viaGateway: typeof viaS3 = {
  put: (key) => request(`PUT /upload/1/${key}`, 'abandoned'),
  delete: (key) => request(`POST /delete/1/${key}`),
}

test('abandoned requests neither replace, delete nor revive what was written since', async () => {
  await using cluster = await TestCluster.start({
    shardCount: 1,
    redises: 1,
    replicators: 0,
    s3: true,
    gateway: {},
  })
  await cluster.admin('bucket', 'add', 'photos')
  const s3 = (id: number) => ({ url: cluster.s3Urls.get(id) ?? '' })
  const putSource = (id: number) =>
    cluster.request(s3(id), { method: 'PUT', path: '/photos/source', body: 'a' })
  for (const id of [2, 1])
    await until(async () => (await putSource(id)).status === 200, 'the bucket is writable')
  const listeners = [
    { api: 's3', port: Number(new URL(s3(1).url).port), requests: viaS3 },
    { api: 'plain', port: cluster.coordinator(1).port, requests: viaPlain },
    { api: 'gateway', port: cluster.gateway(1).port, requests: viaGateway },
  ]
  const cases = listeners.flatMap(({ api, port, requests }) =>
    Object.entries(requests).flatMap(([kind, requestOf]) =>
      ['kept', 'deleted'].flatMap((fate) =>
        ['open', 'new'].map((age) => {
          const key = `${api}-${kind}-${fate}-${age}`
          const [server, path] =
            api === 's3' ? [s3(2), `/photos/${key}`] : [cluster.coordinator(2), `/1:${key}`]
          return { api, port, key, fate, age, server, path, bytes: requestOf(key) }
        }),
      ),
    ),
  )
  const opened = await Promise.all(
    cases.map(async ({ age, port }) => (age === 'open' ? RawConnection.open(port) : undefined)),
  )

  cluster.coordinator(1).freeze()
  const frozenAtMs = performance.now()
  // A half-close looks like a close, and lets the test see when the coordinator has dealt with the request.
  const abandoned = await Promise.all(
    cases.map(async ({ port, bytes }, at) => {
      const connection = opened[at] ?? (await RawConnection.open(port))
      connection.socket.end(bytes)
      return connection
    }),
  )
  const patient = await RawConnection.open(listeners[0]?.port ?? 0)
  patient.write(request('PUT /photos/patient', 'wanted'))
  await Promise.all(
    cases.map(async ({ api, key, fate, server, path }) => {
      if (api === 's3') await cluster.request(server, { method: 'PUT', path, body: 'newer' })
      else await cluster.put(key, 'newer', { through: 2 })
      if (fate === 'deleted') await cluster.request(server, { method: 'DELETE', path })
    }),
  )
  await until(() => performance.now() > frozenAtMs + pauseMs, 'the pause is long enough')
  cluster.coordinator(1).thaw()
  await Promise.all(abandoned.map((connection) => connection.ended()))

  const found: Record<string, string> = {}
  for (const { key, server, path } of cases) {
    const { status, body } = await cluster.request(server, { path })
    found[key] = status === 404 || status === 410 ? 'gone' : body.toString('latin1', 0, 20)
  }
  expect(found).toEqual(
    Object.fromEntries(cases.map(({ key, fate }) => [key, fate === 'kept' ? 'newer' : 'gone'])),
  )
  expect((await patient.read())?.status).toBe(200)
})
