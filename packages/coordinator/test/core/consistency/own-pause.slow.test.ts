// A coordinator is paused for longer than it waits for a node. The node responds soon after the pause, and must not count as failed.
import { storeStats } from '@backpack/test-cluster/store-stats'
import { type CopyRecord, emptyCopyRecord, type ServerNode, type Shard } from '@backpack/cluster-model'
import { leaseGroupCount } from '@backpack/protocol'
import { send } from '@backpack/test-cluster/http-request'
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { dueTasks, smallCluster } from '@backpack/test-cluster/small-cluster'
import { until } from '@backpack/test-cluster/until'
import type { HeadResult } from '@backpack/store-client'
import { createServer } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, test, vi } from 'vitest'
import type { ConsistencyContext } from '../../../src/core/consistency/consistency-context.js'
import { planOutage } from '../../../src/core/consistency/plan-outage.js'
import { ReadLeases } from '../../../src/core/consistency/read-leases.js'
import { revealVersion } from '../../../src/core/consistency/reveal-version.js'
import { NodeHealth } from '../../../src/core/nodes/node-health.js'
import { etagOf } from '../../helpers/false-node.js'

/** Stops this process, and resolves after the timers that are overdue by then. */
async function pause(pauseMs: number): Promise<void> {
  await delay(1)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs)
  await delay(5)
}

test('an upload, a delete, a probe and a query of statistics all outlast the pause', async () => {
  const held = new Map<string, () => void>()
  const abandoned: string[] = []
  let isHolding = false
  const remote = createServer((request, response) => {
    const line = `${request.method} ${request.url}`
    const respond = () => {
      if (request.method === 'GET') response.end(JSON.stringify(storeStats()))
      else if (request.method === 'PUT') response.writeHead(201, { ETag: etagOf(request, 'x') }).end()
      else response.writeHead(404).end()
    }
    request.resume()
    if (!isHolding || request.method === 'HEAD' || held.has(line)) return respond()
    held.set(line, respond)
    const note = () => abandoned.push(line)
    request.socket.on('end', note).on('error', note)
  })
  const limitMs = 4_000
  const { port, queue, nodes } = await smallCluster({
    otherNodes: { 12: `http://127.0.0.1:${await listenOnFreePort(remote)}` },
    limits: {
      furtherCopiesMs: limitMs,
      probeAnswerMs: limitMs,
      statsAnswerMs: limitMs,
      probeFailedEveryMs: 10,
      sizesEveryMs: 20,
    },
  })
  await send(port, 'PUT', '/old', { body: 'x' })
  isHolding = true
  const upload = send(port, 'PUT', '/new', { body: 'x' })
  const removal = send(port, 'DELETE', '/1:old')
  await expect
    .poll(() => [...held.keys()].sort())
    .toEqual(['DELETE /old', 'GET /-/live', 'GET /-/stats', 'PUT /new'])
  await until(async () => (await nodes.get('11')?.read('new')) !== undefined, 'the first copy is stored')
  await pause(limitMs + 1_000)
  isHolding = false
  for (const respond of held.values()) respond()
  expect.soft((await upload).headers['x-backpack-copies']).toBe('2')
  expect.soft((await removal).status).toBeLessThan(300)
  expect.soft(await dueTasks(queue)).toEqual([])
  expect(abandoned).toEqual([])
})

describe('the record of current copies', () => {
  const limitMs = 100
  const nodeOf = (id: string) => ({ id, url: id, machine: { id: id[1] } }) as ServerNode
  const [local, remote] = [nodeOf('11'), nodeOf('12')]
  const shard = { id: '1', nodes: [local, remote] } as unknown as Shard
  const other = { id: '2', nodes: ['21', '22'].map(nodeOf) } as unknown as Shard
  const servers = new Map([...shard.nodes, ...other.nodes].map((node) => [node.id, node]))
  const entries = [...servers.keys()].map(
    (id) => [id, { shard: id[0], state: 'current', revision: 1 }] as const,
  )
  const record = { ...emptyCopyRecord, stores: Object.fromEntries(entries) } as CopyRecord
  const contextWith = (nodes: object, recordRevealed = vi.fn()) =>
    ({
      nodes,
      currentCopies: { record, recordRevealed, of: () => ({}), isRequired: () => true },
      watch: { snapshot: { servers, shards: new Map([shard, other].map((each) => [each.id, each])) } },
      health: new NodeHealth(),
      limits: { furtherCopiesMs: limitMs, recheckFirstMs: limitMs, confirmedNamesMax: 10 },
      model: { send: (request: () => unknown) => request() },
      places: new Map(),
      queue: { push: () => Promise.resolve(true) },
      tree: { servers: [] },
    }) as unknown as ConsistencyContext
  const version = '0196f0a1b2c30001'
  const found = { outcome: 'found', blob: { version } } as HeadResult
  const missing: HeadResult = { outcome: 'missing' }

  test.each([
    { node: 'gets the version', next: Promise.resolve(found), isChanged: false },
    { node: 'never gets the version', next: Promise.resolve(missing), isChanged: true },
    { node: 'falls silent', next: new Promise<HeadResult>(() => undefined), isChanged: true },
  ])('is changed by a paused reader if the node then $node: $isChanged', async ({ next, isChanged }) => {
    const lookUp = vi.fn(() => next).mockImplementationOnce(() => pause(2 * limitMs).then(() => missing))
    const recordRevealed = vi.fn()
    await revealVersion(
      contextWith({ lookUp }, recordRevealed),
      { shard, name: '-/b/photos/a', version },
      [
        { node: local, result: found },
        { node: remote, result: missing },
      ],
      record,
    )
    expect(recordRevealed).toHaveBeenCalledTimes(isChanged ? 1 : 0)
  })

  test('keeps the other disks of a machine that is probed during the pause', async () => {
    const paused = pause(2 * limitMs)
    const getJson = async ({ id }: ServerNode, _target: string, signal: AbortSignal) => {
      if (id.endsWith('2')) await paused
      signal.throwIfAborted()
    }
    const stores = await planOutage(contextWith({ getJson }), { shard, nodes: [local] })(record)
    expect(stores).toMatchObject({ 12: { state: 'outdated' }, 22: { state: 'current' } })
  })

  test('can rely on a report that was requested before the pause', async () => {
    const report = {
      cursor: 1,
      disk: { waitMs: 0, stalledMs: 0 },
      sums: Array.from({ length: leaseGroupCount }, () => 0),
    }
    const leases = new ReadLeases(contextWith({ post: () => pause(1_200).then(() => report) }))
    expect(await leases.refresh(remote)).toBe(true)
  })
})
