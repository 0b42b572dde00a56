import type { ServerNode } from '@backpack/cluster-model'
import { describeAge } from '@backpack/system'
import { expect, test } from 'vitest'
import type { ClusterStatus, ShardStatus } from '../../../src/admin/status/collect-status.js'
import { renderBar, renderStatus } from '../../../src/admin/status/render-status.js'
import { renderCheck } from '../../../src/admin/status/render-verdict.js'

const gb = 2 ** 30
const atMs = Date.UTC(2026, 0, 2, 3, 4, 5)

function shard(
  id: string,
  size: Pick<ShardStatus, 'writable' | 'capacityBytes' | 'currentBytes'>,
  nodes: readonly string[],
  underReplicated: number | null,
): ShardStatus {
  const repair = id === '1' ? ({ phase: 'copying', done: 600, total: 1_000, restMs: 150_000 } as const) : null
  return { id, ...size, nodes, underReplicated, repair }
}

const job = {
  daemon: 'coordinator',
  url: 'http://one:12001/',
  name: 'alarms',
  running: false,
  failing: false,
} as const

const status: ClusterStatus = {
  cluster: 'one:2181/backpack',
  atMs,
  jobs: [job],
  shards: [
    shard('1', { writable: true, capacityBytes: 100 * gb, currentBytes: 50 * gb }, ['1', '4'], 12_000),
    shard('2', { writable: false, capacityBytes: 100 * gb, currentBytes: 120 * gb }, ['2', '5'], 0),
    shard('3', { writable: false, capacityBytes: null, currentBytes: 0 }, ['9'], 3),
  ],
  servers: [
    { id: '1', url: 'http://one:1', state: 'up' },
    { id: '2', url: 'http://one:2', state: 'not ready' },
    { id: '4', url: 'http://two:4', state: 'down' },
    { id: '5', url: 'http://two:5', state: 'up' },
    { id: '7', url: 'http://two:7', state: 'down' },
  ],
  queue: {
    where: 'q on one:13001,two:13002',
    figures: {
      due: 3,
      delayed: 2,
      leased: 1,
      parked: 4,
      total: 6,
      oldestAgeMs: 90_000,
      needsRepair: { 4: atMs },
      servers: 2,
      serversUp: 1,
    },
  },
  daemons: [
    {
      id: 'coordinator-one-7-abc',
      kind: 'coordinator',
      hostname: 'one',
      pid: 7,
      startedAtMs: atMs - 7_200_000,
      url: 'http://one:12001/',
      packageVersion: '1.0.0',
    },
  ],
  problems: ['There is no /shard-size-3'],
  alarms: [
    {
      code: 'NODE_DOWN',
      severity: 'warning',
      shard: '1',
      node: '4',
      sinceMs: atMs - 720_000,
      message: 'Store 4 does not answer',
      remedy: 'Start the store.',
    },
    {
      code: 'MODEL_PROBLEM',
      severity: 'warning',
      message: 'There is no /shard-size-3',
      remedy: 'Correct the model.',
    },
  ],
  underReplicated: 12_003,
}

const starting = { id: '1', host: 'two', machine: { id: 'second' } } as ServerNode

test.each<[string, Partial<ClusterStatus>, ServerNode[]]>([
  ['Healthy', {}, []],
  ['Unknown', { underReplicated: null }, []],
  ['Unknown', { jobs: [] }, []],
  ['Unknown', { queue: { error: 'away' } }, []],
  ['Unknown', { servers: status.servers.slice(0, 2) }, []],
  ['Unknown', {}, [starting]],
])('--check agrees with the verdict %s: %j %j', (verdict, change, nodes) => {
  const shown = { ...status, alarms: [], problems: [], servers: [], underReplicated: 0, ...change }
  const model = { setup: 'daemons' as const, servers: new Map(nodes.map((node) => [node.id, node])) }
  expect(renderStatus(shown, { model })[0]).toContain(verdict)
  expect(renderCheck(shown, model, { disks: [], stoppedDirectory: undefined })).toHaveLength(
    verdict === 'Healthy' ? 0 : 1,
  )
})

test('--verbose shows the verdict and the problems, and then shards, nodes, queue and daemons', () => {
  expect(renderStatus(status, { verbose: true }).join('\n')).toBe(
    `Not healthy: 2 problems.

Problems
  WARNING: Store 4 does not answer (for 12 min)
    Start the store.
  WARNING: There is no /shard-size-3
    Correct the model.

Not checked
  Store 2 appears to be not ready, but has no alarm yet
  Store 7 appears to be down, but has no alarm yet

Cluster one:2181/backpack at 2026-01-02T03:04:05Z

Shards
  shard      use                              used     size  stores
  1      rw  [##########----------]   50 %   50 GB   100 GB  1 up, 4 DOWN
  2      r   [####################]  120 %  120 GB   100 GB  2 NOT READY, 5 up
  3      r                                     0 B  unknown  9 DOWN
  all        [#################---]   85 %  170 GB   200 GB

Servers in no shard
  7 DOWN  http://two:7

Copies
  12,003 photos with TOO FEW COPIES: 12,000 in shard 1, 3 in shard 3
  shard 1 is being repaired: 600 of 1,000 copies made, about 2 min left, until 2026-01-02T03:06:35Z

Queue
  q on one:13001,two:13002
  6 tasks waiting: 3 due, 2 delayed, 1 being done
  the oldest has waited 1 min
  4 tasks PARKED: see queue parked
  only 1 of 2 servers of the queue UP
  store 4 NEEDS REPAIR since 2026-01-02T03:04:05.000Z

Daemons
  daemon       host  pid  address            up for  version
  coordinator  one     7  http://one:12001/     2 h  1.0.0`,
  )
})

const healthy: ClusterStatus = {
  ...status,
  shards: [shard('2', { writable: true, capacityBytes: 100 * gb, currentBytes: 50 * gb }, ['1'], 0)],
  servers: [{ id: '1', url: 'http://one:1', state: 'up', directory: 'store-1' }],
  backups: [],
  problems: [],
  alarms: [],
  underReplicated: 0,
}

test.each<[string, Partial<ClusterStatus>, string]>([
  ['all is well', {}, 'Healthy: no problems found.'],
  ['the server is silent', { areCoordinatorsSilent: true }, 'The server is running, but does not respond.'],
  ['the coordinators are silent', { areCoordinatorsSilent: true, servers: [] }, 'Unknown'],
  [
    'no coordinator has an address',
    { daemons: status.daemons.map((each) => ({ ...each, url: undefined })) },
    'Unknown',
  ],
  ['the jobs are not reported', { jobs: [] }, 'Unknown'],
  ['the queue cannot be read', { queue: { error: 'No response' } }, 'Unknown'],
  ['the backups cannot be read', { backups: undefined }, 'Unknown'],
  ['the copies cannot be counted', { underReplicated: null }, 'Unknown'],
  ['a store is down before its alarm', { servers: status.servers }, 'Unknown'],
  [
    'a job has just failed',
    { jobs: [{ ...job, failing: true, lastError: { atMs, message: 'No' } }] },
    'Working, with 1 notice.',
  ],
  [
    'a backup is uncertain',
    { backups: [{ target: '/backup', isUncertain: true }] },
    'Working, with 1 notice.',
  ],
  ['the configuration cannot be read', { problems: ['It cannot be read'] }, 'Not healthy: 1 problem.'],
  ['no coordinator is running', { daemons: [] }, 'Not healthy: 1 critical problem.'],
])('the verdict if %s', (_case, changes, verdict) => {
  expect(renderStatus({ ...healthy, ...changes })[0]).toContain(verdict)
})

test('an empty cluster is one screen too', () => {
  const empty: ClusterStatus = {
    cluster: 'x',
    atMs,
    shards: [],
    servers: [],
    queue: { error: 'QUEUE is away' },
    daemons: [],
    jobs: [],
    problems: [],
    alarms: [],
    underReplicated: 0,
  }
  expect(renderStatus(empty, { verbose: true }).slice(-13)).toEqual([
    'Cluster x at 2026-01-02T03:04:05Z',
    '',
    'Shards',
    '  none',
    '',
    'Copies',
    '  every photo has all its copies',
    '',
    'Queue',
    '  QUEUE is away',
    '',
    'Daemons',
    '  none registered',
  ])
})

test('reports that all copies exist only after a comparison', () => {
  const copiesOf = (changed: Partial<ClusterStatus>) => {
    const lines = renderStatus({ ...status, underReplicated: 0, alarms: [], ...changed }, { verbose: true })
    return lines[lines.indexOf('Copies') + 1]
  }
  const compared = status.shards.map((shard) => ({ ...shard, underReplicated: 0, repair: null }))
  const unverified = {
    severity: 'warning',
    message: 'Store 4 was restored from a backup',
    remedy: 'Nothing',
  } as const
  expect(copiesOf({ shards: compared })).toBe('  every photo has all its copies')
  const unknown = status.shards.map((shard) => ({ ...shard, underReplicated: null }))
  expect(copiesOf({ shards: unknown, underReplicated: null })).toBe('  unknown')
  expect(copiesOf({})).toBe('  no missing copy is known yet')
  expect(copiesOf({ shards: compared, alarms: [{ ...unverified, code: 'NODE_PUT_BACK' }] })).toBe(
    '  no missing copy is known yet',
  )
})

test.each([
  [-1, 0],
  [0, 0],
  [0.5, 10],
  [1, 20],
  [7, 20],
])('a bar for %d has %d cells of 20 filled', (ratio, cells) => {
  expect(renderBar(ratio)).toBe(`[${'#'.repeat(cells)}${'-'.repeat(20 - cells)}]`)
})

test.each([
  [0, '0 s'],
  [59_999, '59 s'],
  [60_000, '1 min'],
  [3_600_000, '1 h'],
  [200_000_000, '2 d'],
])('%d ms are shown as %s', (ageMs, text) => {
  expect(describeAge(ageMs)).toBe(text)
})

test('nothing from the tree can control the terminal', () => {
  const [daemon] = status.daemons
  if (daemon === undefined) throw new Error('The example has a daemon')
  const hostile = { ...status, daemons: [{ ...daemon, hostname: '\u001b[2Jone' }] }
  const text = renderStatus(hostile, { verbose: true }).join('\n')
  expect(text).toContain('\\u001b[2Jone')
  expect(text).not.toContain('\u001b')
})
