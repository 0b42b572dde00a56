// @module-tag redis
import { RedisQueue } from '@backpack/cluster-model'
import { RedisProcess } from '@backpack/test-cluster/servers/redis-process'
import { dueTasks, smallCluster, untilSeen } from '@backpack/test-cluster/small-cluster'
import { describe, expect, onTestFinished, test } from 'vitest'
import { until } from '@backpack/test-cluster/until'
import { jsonOf, send } from '@backpack/test-cluster/http-request'
import { wrongTotals } from '@backpack/test-cluster/wrong-totals'
import { sharedFixture } from '../../helpers/shared-fixture.js'

const emptyCluster = sharedFixture(() => smallCluster({ nodesPerShard: [1] }))

const gibibyte = 2 ** 30
/** The figures of the queue are not cached. */
const limits = { queueFiguresMs: 0 }

test('/stats has the fields and units of 2013', async () => {
  const { port, coordinator } = await smallCluster({ nodesPerShard: [2, 2], options: { copies: 1 }, limits })
  await send(port, 'PUT', '/a', { body: 'meow' })
  await send(port, 'PUT', '/b', { body: 'purr!' })
  await until(
    () => [...coordinator.snapshot.shards.values()].some(({ currentBytes }) => currentBytes > 0),
    'sizes are published',
  )
  await expect.poll(async () => jsonOf(await send(port, 'GET', '/stats'))['queue_length']).toBe(2)
  const response = await send(port, 'GET', '/stats')
  expect(response.headers['content-type']).toContain('application/json')
  const stats = jsonOf<Record<string, number>>(response)
  expect(stats).toEqual({
    uptime: expect.any(Number) as number,
    processed_uploads: 2,
    processed_bytes: 9,
    failed_uploads: 0,
    total_size: 200 * gibibyte,
    used_size: expect.any(Number) as number,
    usage_ratio: stats['used_size']! / stats['total_size']!,
    available_space: stats['total_size']! - stats['used_size']!,
    total_shards: 2,
    writable_shards: 2,
    queue_length: 2,
  })
  expect(stats['used_size']).toBeGreaterThan(0)
})

test('failed uploads are counted, refused ones are not', async () => {
  const { port } = await smallCluster({ nodesPerShard: [] })
  await send(port, 'PUT', '/a', { body: 'meow' })
  await send(port, 'PUT', '/a', { body: '' })
  const stats = jsonOf(await send(port, 'GET', '/stats'))
  expect(stats).toMatchObject({ processed_uploads: 0, failed_uploads: 1, usage_ratio: 0, total_size: 0 })
})

describe('/-/ready', () => {
  test('is 200 with a model and a queue', async () => {
    const { port } = await emptyCluster()
    expect(jsonOf(await send(port, 'GET', '/-/ready'))).toMatchObject({ ready: true, reasons: [] })
    expect(jsonOf(await send(port, 'GET', '/-/live'))).toEqual({ live: true })
  })

  test('is 503 and says why without shards', async () => {
    const { port } = await smallCluster({ nodesPerShard: [] })
    const response = await send(port, 'GET', '/-/ready')
    expect([response.status, response.headers['retry-after']]).toEqual([503, '1'])
    expect(jsonOf(response)).toMatchObject({ ready: false, reasons: ['the model has no shards'] })
  })

  test('is 503 and says why without a queue', async () => {
    const { port, queue } = await smallCluster({ limits })
    await queue.close()
    await expect
      .poll(async () => jsonOf(await send(port, 'GET', '/-/ready')))
      .toMatchObject({
        ready: false,
        reasons: ['no queue server answers'],
      })
  })

  test('is 503 and says why while the queue is full. Uploads make all copies', async () => {
    const redis = await RedisProcess.start({ args: ['--maxmemory', '1'] })
    onTestFinished(() => redis.close())
    const queue = RedisQueue.open({ key: 'queue', servers: [{ host: '127.0.0.1', port: redis.port }] })
    const { port, nodes } = await smallCluster({ wrapQueue: () => queue, limits })
    onTestFinished(() => queue.close())
    const response = await send(port, 'PUT', '/a', { body: 'meow' })
    expect([response.status, response.headers['x-backpack-copies']]).toEqual([200, '2'])
    for (const node of nodes.values()) expect((await send(node.port, 'GET', '/a')).status).toBe(200)
    await expect
      .poll(async () => jsonOf(await send(port, 'GET', '/-/ready')))
      .toMatchObject({
        ready: false,
        reasons: [expect.stringMatching(/no queue server takes tasks/)],
      })
  })
})

test('/-/cluster shows shards, nodes up and down, queue and daemons', async () => {
  const cluster = await smallCluster({ options: { copies: 1 }, limits })
  await send(cluster.port, 'PUT', '/a', { body: 'meow' })
  await cluster.node('12').stop()
  await untilSeen(cluster, '12', 'down')
  const shown = async () => jsonOf(await send(cluster.port, 'GET', '/-/cluster'))
  await expect.poll(shown).toMatchObject({
    shards: [
      { id: '1', nodes: ['11', '12'], readOnly: false, capacityBytes: 100 * gibibyte, inFlightBytes: 0 },
    ],
    queue: { key: cluster.coordinator.snapshot.queue?.key, figures: { due: 1, total: 1 } },
    daemons: [{ kind: 'coordinator', url: cluster.url }],
  })
  expect((await shown())['servers']).toMatchObject([
    { id: '11', up: true },
    { id: '12', up: false, downSinceMs: expect.any(Number) as number },
  ])
})

test('/-/ui may load nothing else, and runs in no frame', async () => {
  const { headers } = await send((await emptyCluster()).port, 'GET', '/-/ui')
  expect(headers['content-type']).toBe('text/html; charset=utf-8')
  expect(headers['content-security-policy']).toMatch(
    /^default-src 'none'; style-src 'sha256-[^' ]+'; script-src 'sha256-[^' ]+'; connect-src 'self';.* frame-ancestors 'none'$/,
  )
})

test('/-/metrics counts requests, uploads and tasks', async () => {
  const { port } = await smallCluster({ limits })
  await send(port, 'PUT', '/a', { body: 'meow' })
  await send(port, 'PUT', '/b', { body: 'purr', headers: { 'X-Backpack-Copies': '1' } })
  await send(port, 'GET', '/1:a')
  await send(port, 'GET', '/1:missing')
  await send(port, 'GET', '/-/live')
  const { body, headers } = await send(port, 'GET', '/-/metrics')
  expect(headers['content-type']).toContain('text/plain')
  const text = body.toString()
  for (const line of [
    'backpack_coordinator_requests_total{method="PUT",status="200"} 2',
    'backpack_coordinator_requests_total{method="GET",status="200"} 2',
    'backpack_coordinator_requests_total{method="GET",status="404"} 1',
    'backpack_coordinator_files_uploaded_total 2',
    'backpack_coordinator_uploaded_bytes_total 8',
    'backpack_coordinator_direct_copies_total 1',
    'backpack_coordinator_queued_copies_total 1',
    'backpack_coordinator_queue_tasks{state="due"} 1',
    'backpack_coordinator_nodes_up 2',
    'backpack_coordinator_writable_shards 1',
  ]) {
    expect(text).toContain(`${line}\n`)
  }
  expect(wrongTotals(text)).toEqual([])
})

describe('/-/queue', () => {
  test('lists parked tasks with their reason, and retries them, all or some', async () => {
    const { port, queue } = await smallCluster({ options: { copies: 1 } })
    for (const name of ['a', 'b']) await send(port, 'PUT', `/${name}`, { body: 'x' })
    for (const { id } of await dueTasks(queue)) await queue.park(id, 'all sources have lost it')
    const { parked } = jsonOf<{ parked: { id: string; reason: string; task: { path: string } }[] }>(
      await send(port, 'GET', '/-/queue/parked'),
    )
    expect(parked.map(({ reason, task }) => [task.path, reason]).sort()).toEqual([
      ['/a', 'all sources have lost it'],
      ['/b', 'all sources have lost it'],
    ])
    const one = {
      body: JSON.stringify({ ids: [parked[0]!.id] }),
      headers: { 'Content-Type': 'application/json' },
    }
    expect(jsonOf(await send(port, 'POST', '/-/queue/retry', one))).toEqual({ retried: 1 })
    expect(jsonOf(await send(port, 'POST', '/-/queue/retry'))).toEqual({ retried: 1 })
    expect(await dueTasks(queue)).toHaveLength(2)
  })

  test('accepts the stated maximum of tasks in one retry', async () => {
    const { port } = await emptyCluster()
    const ids = Array.from({ length: 10_000 }, (_, at) => `${at}`.padEnd(1_200, 'x'))
    const headers = { 'Content-Type': 'application/json' }
    const response = await send(port, 'POST', '/-/queue/retry', { body: JSON.stringify({ ids }), headers })
    expect([response.status, jsonOf(response)]).toEqual([200, { retried: 0 }])
  })

  test.each([
    ['{"ids":"all"}', 'application/json'],
    ['{', 'application/json'],
    ['{"id":["x"]}', 'application/json'],
  ])('refuses %s', async (body, type) => {
    const { port } = await emptyCluster()
    const response = await send(port, 'POST', '/-/queue/retry', { body, headers: { 'Content-Type': type } })
    expect([response.status, jsonOf(response)['code']]).toEqual([400, 'BAD_REQUEST'])
  })
})
