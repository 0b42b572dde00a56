// What the server keeps of a change for a page whose connection has failed.
import type { CreatedKey, MovedBatch } from '@backpack/console'
import { until } from '@backpack/test-cluster/until'
import aws4 from 'aws4'
import pMap from 'p-map'
import { expect, test } from 'vitest'
import type { Credentials } from '../../../server/test/start/s3-client.js'
import { key, started } from '../../../server/test/start/started.js'

const owner = { accessKey: key.accessKeyId, secretKey: key.secretAccessKey }
const change = { 'x-backpack-change': 'first' }
const recall = { ...change, 'x-backpack-recall': 'true' }

function senderOf(url: string, path: string, value: object) {
  return (credentials: Credentials | undefined, given: Record<string, string>, signal?: AbortSignal) => {
    const sent = { method: 'POST', body: JSON.stringify(value), headers: { ...given } }
    const request = { ...sent, path, host: new URL(url).host, service: 's3' }
    const headers = (credentials ? aws4.sign(request, credentials).headers : given) as Record<string, string>
    return fetch(url + path, { ...sent, headers, signal: signal ?? null })
  }
}

test('a batch whose connection is cut in the middle goes on when the page asks for it', async () => {
  const { url, status, keys } = await started(owner)
  const names = Array.from({ length: 200 }, (_, at) => String(1_000 + at))
  await pMap(names, (name) => status('PUT', `/photos/a/${name}`, name), { concurrency: 16 })
  const moves = names.map((name) => ({ key: `a/${name}`, to: `b/${name}` }))
  const send = senderOf(url, '/-/ui/move?bucket=photos', { moves })
  const cut = new AbortController()
  send(key, change, cut.signal).catch(() => undefined)
  await until(async () => (await status('HEAD', '/photos/b/1000')) === 200, 'the move has begun')
  cut.abort()
  const { problems } = (await (await send(key, recall)).json()) as MovedBatch
  expect(problems.slice(0, 3)).toEqual([])
  expect(await keys('photos')).toEqual(moves.map(({ to }) => to))
})

test('nobody else gets the secret of a new key, or makes the server forget it', async () => {
  const { url } = await started(owner)
  const send = senderOf(url, '/-/ui/keys', {
    accessKey: 'new',
    buckets: ['photos'],
    readOnly: false,
    admin: true,
  })
  const { secretKey } = (await (await send(key, change)).json()) as CreatedKey
  for (const other of [undefined, { accessKeyId: 'new', secretAccessKey: secretKey }])
    expect((await send(other, recall)).status).toBe(410)
  for (let at = 0; at < 200; at++) await (await send(undefined, { 'x-backpack-change': `${at}` })).text()
  expect(await (await send(key, recall)).json()).toMatchObject({ secretKey })
})
