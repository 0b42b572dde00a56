// A coordinator is stopped by a signal between the checks of conditional writes and their arrival, until it has lost its locks.
// @module-tag linux
// @module-tag redis
// @module-tag zookeeper
import { expect, test } from 'vitest'
import { pollUntil } from '../../src/cluster/poll-until.js'
import { FaultyCluster } from './harness/faulty-cluster.js'

test('of two conditional writes, only that of the running coordinator is acknowledged', async () => {
  await using faulty = await FaultyCluster.start(1)
  const { cluster } = faulty
  const path = `/${faulty.buckets[0]}/contested`
  const send = (id: number, request: object) =>
    cluster.request({ url: faulty.s3Url(id) }, { path, ...request })
  const create = (id: number, body: string) =>
    send(id, { method: 'PUT', headers: { 'if-none-match': '*' }, body })
  const paused = cluster.coordinator(1)
  const proxies = [...faulty.linksOf(1).stores.values()]
  const isHeld = new Promise<void>((resolve) => {
    for (const proxy of proxies) {
      proxy.onRequest = (bytes) => {
        if (!bytes.includes('PUT /-/b/')) return
        paused.freeze()
        for (const each of proxies) each.set('requests lost')
        resolve()
      }
    }
  })
  const late = create(1, 'paused')
  await isHeld
  for (const proxy of proxies) proxy.onRequest = undefined
  await pollUntil(
    async () => (await create(2, 'winner')).status === 200,
    'the lock has ended with its session',
  )
  for (const proxy of proxies) proxy.set('none')
  paused.thaw()

  expect([412, 503]).toContain((await late).status)
  for (const id of [1, 2]) await expect.poll(async () => String((await send(id, {})).body)).toBe('winner')
})
