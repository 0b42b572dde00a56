// `status` and the queue commands against nodes and a coordinator over real HTTP: an embedded cluster, whose queue
// can be queried only through its coordinator.
import { listenOnFreePort } from '@backpack/test-cluster/listen-on-free-port'
import { freePort } from '@backpack/test-cluster/servers/free-port'
import { type CommandResult, startCommand } from '@backpack/test-cluster/run-command'
import {
  addServer,
  addShard,
  type ClusterTree,
  initCluster,
  openTree,
  registerDaemon,
} from '@backpack/cluster-model'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { ClusterStatus } from '../../../src/admin/status/collect-status.js'
import { backpackCluster } from '../backpack-cluster.js'

const parkedTask = {
  id: '{"to":"2"}',
  task: { op: 'copy', shard: '1', path: '/cat.jpg', from: ['1'], to: '2' },
  reason: 'no source has it',
  parkedAtMs: Date.UTC(2026, 0, 2),
}

const figures = {
  due: 4,
  delayed: 2,
  leased: 1,
  parked: 1,
  total: 7,
  oldestAgeMs: 5_000,
  needsRepair: {},
  serversUp: 1,
  servers: 1,
}

let tree: ClusterTree
let file = ''

beforeEach(async () => {
  file = join(temporaryDirectory(), 'cluster.json')
  tree = await openTree({ file })
  await initCluster(tree, { queueKey: 'q', queueServers: [] })
})
afterEach(() => tree.close())

async function listen(reply: (request: IncomingMessage, response: ServerResponse) => void): Promise<string> {
  return `http://127.0.0.1:${await listenOnFreePort(createServer(reply))}`
}

function run(...args: string[]): Promise<CommandResult> {
  return backpackCluster([...args, '--file', file])
}

/** A shard of a node that serves, one that does not yet, and one that is down: by default it refuses connections. */
async function setUpShard(downUrl?: string): Promise<void> {
  const up = await listen((_request, response) => response.end())
  const starting = await listen((_request, response) => response.writeHead(503).end())
  const down = downUrl ?? `http://127.0.0.1:${await freePort()}`
  for (const [index, url] of [up, starting, down].entries()) {
    await addServer(tree, { id: String(index + 1), url, ifExists: 'refuse' })
  }
  await addShard(tree, { id: '1', nodes: ['1', '2', '3'], capacityBytes: 100, ifExists: 'refuse' })
}

/** Mocks the coordinator of an embedded cluster; returns the bodies sent to /-/queue/retry. */
async function startCoordinator(): Promise<string[]> {
  const retries: string[] = []
  const url = await listen((request, response) => {
    if (request.url === '/-/cluster') response.end(JSON.stringify({ queue: { figures } }))
    else if (request.url === '/-/queue/parked') response.end(JSON.stringify({ parked: [parkedTask] }))
    else if (request.url === '/-/queue/retry' && request.method === 'POST') {
      void text(request).then((body) => {
        retries.push(body)
        response.end('{"retried":1}')
      })
    } else response.writeHead(404).end()
  })
  await registerDaemon(tree, { kind: 'coordinator', url, packageVersion: '1.2.3' })
  return retries
}

test('status --verbose shows which nodes are up, the queue and the daemons', async () => {
  const silent = await listen(() => undefined)
  await setUpShard(silent)
  await startCoordinator()
  const { code, stdout, stderr } = await run('status', '--verbose')
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
  expect(stdout).toContain('1 up, 2 NOT READY, 3 DOWN')
  expect(stdout).toContain('[--------------------]  0 %')
  expect(stdout).toContain('7 tasks waiting: 4 due, 2 delayed, 1 being done')
  expect(stdout).toMatch(/coordinator .* http:\/\/127\.0\.0\.1:\d+ .* 1\.2\.3/)
})

test('status --json has the same data in machine-readable form', async () => {
  await setUpShard()
  const status = JSON.parse((await run('status', '--json')).stdout) as object
  expect(status).toMatchObject({
    cluster: file,
    shards: [{ id: '1', writable: false, capacityBytes: 100, nodes: ['1', '2', '3'] }],
    servers: [{ state: 'up' }, { state: 'not ready' }, { state: 'down' }],
    queue: { error: expect.stringContaining('not running') as string },
    daemons: [],
  })
})

test('status computes the problems itself if no coordinator reports them', async () => {
  await setUpShard()
  const { stdout } = await run('status')
  expect(stdout).toMatch(/^ {2}WARNING: Store 3 \(.*\) is unreachable\n {4}Start the store/m)
  const { alarms, underReplicated } = JSON.parse((await run('status', '--json')).stdout) as ClusterStatus
  expect(alarms.map(({ code, node }) => [code, node])).toContainEqual(['NODE_DOWN', '3'])
  expect(underReplicated).toBeNull()
})

test('status shows what a coordinator reports', async () => {
  const alarm = { code: 'OF_LATER', severity: 'info', sinceMs: 0, message: 'It rains', remedy: 'Wait.' }
  const reply = {
    alarms: [alarm],
    variantRequests: { hits: 0, misses: 0 },
    imageProblems: [],
    underReplicated: 7,
    shards: [{ id: '1', underReplicated: 7, repair: null }],
  }
  await setUpShard()
  const url = await listen((_request, response) => response.end(JSON.stringify(reply)))
  await registerDaemon(tree, { kind: 'coordinator', url, packageVersion: '1.2.3' })
  const { stdout } = await run('status')
  expect(stdout).toMatch(/INFO: It rains \(for \d+ d\)\n {4}Wait\./)
  expect(stdout).toContain('7 photos with TOO FEW COPIES: 7 in shard 1')
  expect(JSON.parse((await run('status', '--json')).stdout)).toMatchObject({
    alarms: [alarm],
    underReplicated: 7,
    shards: [{ underReplicated: 7 }],
  })
})

test('status --watch follows the cluster until Ctrl-C', async () => {
  const running = startCommand('backpack-cluster', ['status', '--watch', '--json', '--file', file])
  await running.printed(/\n/)
  await addServer(tree, { id: 'late', url: `http://127.0.0.1:${await freePort()}`, ifExists: 'refuse' })
  await running.printed(/"late"/)
  running.kill('SIGINT')
  expect((await running.ended()).code).toBe(0)
})

test('the queue of an embedded cluster is queried through its coordinator', async () => {
  const retries = await startCoordinator()
  expect((await run('queue', 'show')).stdout).toMatch(
    /^Queue in the coordinator at .*\n7 tasks waiting: 4 due/,
  )
  expect(JSON.parse((await run('queue', 'show', '--json')).stdout)).toMatchObject(figures)
  expect((await run('queue', 'parked')).stdout).toBe(
    '2026-01-02T00:00:00Z  copy /cat.jpg from 1 to 2: no source has it\n1 task parked\n',
  )
  expect(JSON.parse((await run('queue', 'parked', '--json')).stdout)).toEqual(parkedTask)
  expect((await run('queue', 'retry')).stdout).toBe('1 task due again\n')
  expect((await run('queue', 'retry', parkedTask.id, '--json')).stdout).toBe('{"retried":1}\n')
  expect(retries).toEqual(['{}', JSON.stringify({ ids: [parkedTask.id] })])
})

test('if some of several tasks are no longer parked, the command reports it and exits 1', async () => {
  await startCoordinator()
  const { code, stdout, stderr } = await run('queue', 'retry', 'a', 'b')
  expect(stdout).toBe('1 task due again\n')
  expect(stderr).toContain('1 task of these ids not parked (any more).')
  expect(code).toBe(1)
})

test('the queue of a stopped embedded cluster cannot be queried', async () => {
  const { code, stderr } = await run('queue', 'show')
  expect(stderr).toContain('part of the server process, which is not running.\nStart it: backpack start')
  expect(code).toBe(1)
})
