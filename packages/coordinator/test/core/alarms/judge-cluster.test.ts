import type { Shard } from '@backpack/cluster-model'
import { expect, test } from 'vitest'
import { alarmCodes } from '../../../src/core/alarms/alarm.js'
import type { ClusterFacts } from '../../../src/core/alarms/cluster-facts.js'
import { judgeCluster } from '../../../src/core/alarms/judge-cluster.js'
import { atMs, copying, daemonOf, endedWith, idle, serverOf, shardOf, someFacts } from './some-facts.js'

const { model } = someFacts()
const hourAgoMs = atMs - 3_600_000

const past = (problem: 'new' | 'emptied' | 'put back' | 'misplaced') =>
  new Map([['2', { problem, sinceMs: hourAgoMs }]])

function withShards(change: Partial<Shard>): ClusterFacts {
  const shards = new Map([...model.shards].map(([id, shard]) => [id, { ...shard, ...change }]))
  return someFacts({ model: { ...model, shards } })
}

function withGarbage(obstacle: string | undefined): ClusterFacts {
  const deletedSpace = { retainedBytes: 0, garbageBytes: 2 ** 30, obstacle }
  return someFacts({ nodes: { 2: { availableBytes: 0, deletedSpace } } })
}

function withTrash(
  availableBytes: number,
  more: { yields?: boolean; yieldedUntilMs?: number },
): ClusterFacts {
  const deletedSpace = { retainedBytes: 2 ** 30, garbageBytes: 0, ...more }
  return someFacts({ nodes: { 2: { availableBytes, deletedSpace } } })
}

const sound = { name: 'photos', lookupError: undefined, listingError: undefined, damaged: 0 }

const backlog = { bucket: 'photos', receiver: 'http://app', waiting: 1, waitingMax: 100, oldestAgeMs: 0 }

function withMachines(): ClusterFacts {
  const ids = ['1', '2']
  const nodes = ids.map((id) => ({ ...serverOf(id), machine: { cluster: 'c', id, directory: '/disk' } }))
  return someFacts({
    model: {
      ...model,
      servers: new Map(nodes.map((node) => [node.id, node])),
      shards: new Map([['1', shardOf('1', nodes)]]),
    },
    machines: new Map(ids.map((id) => [id, { format: 1, secrets: [], options: { retention: id } }])),
  })
}

function withWaitingShard(): ClusterFacts {
  const waiting: Shard = { ...shardOf('2', [serverOf('3')]), isWaiting: true }
  return someFacts({ model: { ...model, shards: new Map([...model.shards, ['2', waiting]]) } })
}

/** The code, the subject, a part of the message, and the facts. */
const cases: [string, string, string, ClusterFacts][] = [
  ['NODE_DOWN', 'shard 1 node 2', '(http://host-2:1) is unreachable', someFacts({ nodes: { 2: 'down' } })],
  ['EVENTS_DELAYED', '', '10 undelivered events', someFacts({ events: [{ ...backlog, waiting: 10 }] })],
  [
    'EVENTS_DELAYED',
    '',
    '1 undelivered event',
    someFacts({ events: [{ ...backlog, oldestAgeMs: 601_000 }] }),
  ],
  ['EVENTS_DELAYED', '', 'does not respond', someFacts({ events: [{ ...backlog, waiting: null }] })],
  ['EVENTS_DROPPED', '', 'are dropped', someFacts({ events: [{ ...backlog, droppedSinceMs: 1 }] })],
  ['ZOOKEEPER_SERVER_AWAY', '', 'at three:2181', someFacts({ silentZooKeepers: ['three:2181'] })],
  ['MACHINES_DISAGREE', '', 'host-1 and host-2 differ in retention', withMachines()],
  ['SHARD_UNEVEN', 'shard 2', 'until it has 1 more copy', withWaitingShard()],
  ['SHARD_INCOMPLETE', 'shard 1', 'missed changes', someFacts({ incompleteShards: new Set(['1', '9']) })],
  ['BUCKET_UNREADABLE', '', 'bucket photos: why', someFacts({ buckets: [{ ...sound, lookupError: 'why' }] })],
  [
    'BUCKET_UNLISTABLE',
    '',
    'bucket photos: why',
    someFacts({ buckets: [{ ...sound, listingError: 'why' }] }),
  ],
  ['PARTS_MISSING', '', '2 multipart objects', someFacts({ buckets: [{ ...sound, damaged: 2 }] })],
  ['NODE_NOT_READY', 'shard 1 node 2', 'does not serve', someFacts({ nodes: { 2: { isReady: false } } })],
  [
    'DISK_SLOW',
    'shard 1 node 2',
    'very slow',
    someFacts({ nodes: { 2: { diskLoad: { waitMs: 0, stalledMs: 0, slowForMs: 5_000 } } } }),
  ],
  ['VOLUME_SEALED', 'shard 1 node 2', 'sealed 2 volumes', someFacts({ nodes: { 2: { sealedVolumes: 2 } } })],
  ['PHOTOS_DAMAGED', 'shard 1 node 2', '1 damaged photo', someFacts({ nodes: { 2: { damagedBlobs: 1 } } })],
  [
    'DISK_FULL',
    'shard 1 node 2',
    'is full up to its reserve',
    someFacts({ nodes: { 2: { availableBytes: 0 } } }),
  ],
  [
    'DISK_FULL',
    'shard 1 node 2',
    'rejects larger uploads',
    someFacts({ nodes: { 2: { availableBytes: 2 ** 22 } } }),
  ],
  ['DISK_FULL', 'shard 1 node 2', 'compaction is off', withGarbage('disabled')],
  ['DISK_FULL', 'shard 1 node 2', 'a backup holds the store', withGarbage('held')],
  ['DISK_FULL', 'shard 1 node 2', 'at least 1 % garbage', withGarbage(undefined)],
  ['DISK_FULL', 'shard 1 node 2', 'a rewind holds the trash', withGarbage('rewind')],
  ['DISK_FULL', 'shard 1 node 2', 'The trash holds 1 GB', withTrash(0, {})],
  ['DISK_NEARLY_FULL', 'shard 1 node 2', 'not its last 24 hours', withTrash(2 ** 30, { yields: true })],
  ['TRASH_SHORTENED', 'shard 1 node 2', 'until 2026-01', withTrash(2 ** 40, { yieldedUntilMs: 1_768e9 })],
  ['BACKUP_LATE', '', 'is of 1970', someFacts({ backups: [{ target: '/backup', succeededAtMs: 1 }] })],
  [
    'BACKUP_LATE',
    '',
    'in the future',
    someFacts({ backups: [{ target: '/backup', succeededAtMs: 2 * atMs }] }),
  ],
  ['BACKUP_FAILING', '', 'backup to /b failed', someFacts({ backups: [{ target: '/b', failedAtMs: atMs }] })],
  [
    'BACKUP_FAILING',
    '',
    'The verification',
    someFacts({ backups: [{ target: '/b', verificationFailedAtMs: atMs }] }),
  ],
  [
    'BACKUP_DAMAGED',
    '',
    '1 damaged generation',
    someFacts({ backups: [{ target: '/b', damage: { generationsAtMs: [1], files: [] } }] }),
  ],
  [
    'OBJECTS_VANISHED',
    '',
    'lacks 3 objects',
    someFacts({ backups: [{ target: '/backup', succeededAtMs: atMs, vanishedObjects: 3 }] }),
  ],
  [
    'MASS_DELETION',
    '',
    '300 of the 1,000 objects of bucket photos',
    someFacts({
      massDeletions: [
        { format: 1, bucket: 'photos', found: { toMs: atMs, versionMs: atMs, objects: 1_000, lost: 300 } },
      ],
    }),
  ],
  ['ERASURE_LATE', '', 'multipart objects', someFacts({ arePartsOverdue: true })],
  ['ERASURE_LATE', 'node 2', 'Erasure fails', someFacts({ nodes: { 2: { isErasureFailing: true } } })],
  ['TIME_IN_FUTURE', '', 'is dated', someFacts({ nodes: { 2: { highestVersionMs: 2 * atMs } } })],
  ['DISK_FULL', '', 'spool directory is full', someFacts({ isSpoolFull: true })],
  ['DISK_NEARLY_FULL', 'shard 1 node 2', '1 GB', someFacts({ nodes: { 2: { availableBytes: 2 ** 30 } } })],
  ['CLOCK_DIFFERS', 'shard 1 node 2', '6 s behind', someFacts({ nodes: { 2: { clockAheadMs: 6_000 } } })],
  ['CLOCK_DIFFERS', 'shard 1 node 2', '6 s ahead', someFacts({ nodes: { 2: { clockAheadMs: -6_000 } } })],
  [
    'NODE_NEW',
    'shard 1 node 2',
    'has replaced a failed disk',
    someFacts({ epochs: new Map([['2', { problem: 'emptied', isReplaced: true }]]) }),
  ],
  ['NODE_NEW', 'shard 1 node 2', 'never compared', someFacts({ epochs: past('new') })],
  ['NODE_PUT_BACK', 'shard 1 node 2', 'from a backup', someFacts({ epochs: past('put back') })],
  ['NODE_MISPLACED', 'shard 1 node 2', 'belongs to another shard', someFacts({ epochs: past('misplaced') })],
  [
    'NODE_EMPTIED',
    'shard 1 node 2',
    'was emptied: it lacks about 400 of 1,000 photos, for about 3 more minutes',
    someFacts({
      epochs: past('emptied'),
      nodes: { 2: { blobs: 600 } },
      repairs: new Map([['1', copying]]),
    }),
  ],
  [
    'NODE_INCOMPLETE',
    'shard 1 node 2',
    'needs a repair: it lacks about 10 of 1,000 photos',
    someFacts({ queue: { ...idle, needsRepair: { 2: hourAgoMs } }, nodes: { 2: { blobs: 990 } } }),
  ],
  [
    'REPAIR_INCOMPLETE',
    'shard 1',
    'shard 1 was incomplete: 3 copies failed',
    someFacts({ repairs: new Map([['1', endedWith('3 copies failed')]]) }),
  ],
  ['QUEUE_AWAY', '', 'responds', someFacts({ queue: undefined })],
  ['QUEUE_AWAY', '', 'accepts tasks', someFacts({ queue: { ...idle, serversTaking: 0 } })],
  [
    'QUEUE_SERVER_AWAY',
    '',
    '1 of 3 servers of the queue do not respond, and 1 of 3',
    someFacts({ queue: { ...idle, servers: 3, serversUp: 2, serversTaking: 1 } }),
  ],
  ['TASKS_PARKED', '', '3 parked tasks', someFacts({ queue: { ...idle, parked: 3 } })],
  [
    'TASKS_LATE',
    '',
    'oldest of 7',
    someFacts({ queue: { ...idle, total: 7, byTarget: { 2: 7 }, oldestAgeMs: 180_000 } }),
  ],
  ['ZOOKEEPER_AWAY', '', 'ZooKeeper', someFacts({ isTreeUnreachable: true })],
  ['MODEL_PROBLEM', '', 'is no /x', someFacts({ model: { ...model, problems: ['There is no /x'] } })],
  ['NO_WRITABLE_SHARD', '', 'accepts uploads', withShards({ readOnly: true })],
  ['ROOM_LOW', '', 'room for 2 GB more', withShards({ currentBytes: 99 * 2 ** 30 })],
  ['NO_REPLICATOR', '', 'No repl', someFacts({ model: { ...model, daemons: [daemonOf('coordinator')] } })],
  ['VERSIONS_MIXED', '', 'stores: 1.0.0, 1.1.0', someFacts({ nodes: { 2: { packageVersion: '1.1.0' } } })],
  [
    'VERSIONS_MIXED',
    '',
    'replicators: 1.0.0, 1.1.0',
    someFacts({ model: { ...model, daemons: [...model.daemons, daemonOf('replicator', '1.1.0')] } }),
  ],
  [
    'COPIES_TOGETHER',
    'shard 1',
    'Stores 1 and 2 of shard 1 are both on one',
    someFacts({
      model: {
        ...model,
        servers: new Map(
          [serverOf('1', 'one'), serverOf('2', 'one'), serverOf('3')].map((each) => [each.id, each]),
        ),
        shards: new Map([['1', shardOf('1', [serverOf('1', 'one'), serverOf('2', 'one')])]]),
      },
    }),
  ],
]

test.each(cases)('%s (%s): %s', (code, about, sentence, facts) => {
  const { alarms } = judgeCluster(facts)
  expect(alarms).toHaveLength(1)
  const [{ shard, node, message, remedy }] = alarms as [(typeof alarms)[number]]
  const parts = [shard && `shard ${shard}`, node && `node ${node}`].filter((part) => part !== undefined)
  expect([alarms[0]?.code, parts.join(' ')]).toEqual([code, about])
  expect(message).toContain(sentence)
  expect(remedy).toMatch(/\.$/)
})

test('a shard with no node up is more severe than one node down, and comes first', () => {
  const { alarms } = judgeCluster(someFacts({ nodes: { 1: 'down', 2: 'down' } }))
  expect(alarms.map(({ code, severity }) => [code, severity])).toEqual([
    ['SHARD_AWAY', 'critical'],
    ['NODE_DOWN', 'warning'],
    ['NODE_DOWN', 'warning'],
  ])
})

test('every alarm has a case here, or a test of its own', () => {
  const elsewhere = [
    'SHARD_AWAY',
    'PHOTOS_LOST',
    'COPY_OUTDATED',
    'JOB_FAILING',
    'CRASH_LOOP',
    'FULL_SOON',
    'OPEN_FILES_LOW',
    'MEMORY_LOW',
    'RESTART_NEEDED',
    'OPTIONS_DROPPED',
    'KEY_EXPIRING',
    'MARK_MISSING',
    'MACHINE_STOPPING',
    'REQUESTS_FAILING',
    'SCRUB_LATE',
    'ORIGIN_FAILING',
    'SINGLE_MACHINE',
  ]
  expect([...new Set([...elsewhere, ...cases.map(([code]) => code)])].toSorted()).toEqual(
    alarmCodes.toSorted(),
  )
})

test('no alarm is raised for a healthy cluster, for one on one machine, or before stores have responded', () => {
  const near = ['1', '2'].map((id) => serverOf(id, 'localhost'))
  const servers = new Map(near.map((server) => [server.id, server]))
  const shards = new Map([['1', shardOf('1', near)]])
  for (const facts of [
    someFacts(),
    someFacts({ model: { ...model, servers, shards } }),
    someFacts({ nodes: { 1: 'silent', 2: 'silent', 3: 'silent', 4: 'silent' } }),
  ]) {
    expect(judgeCluster(facts)).toMatchObject({ alarms: [], underReplicated: 0 })
  }
})

test('tasks waiting for a node that is down are not overdue', () => {
  const queue = { ...idle, total: 7, byTarget: { 2: 7 }, oldestAgeMs: 180_000 }
  expect(judgeCluster(someFacts({ queue, nodes: { 2: 'down' } })).alarms.map(({ code }) => code)).toEqual([
    'NODE_DOWN',
  ])
})

test('shards that have reached their capacity raise a critical alarm', () => {
  const { alarms } = judgeCluster(withShards({ currentBytes: 100 * 2 ** 30 - 1_000 }))
  expect(alarms.map(({ code }) => code)).toEqual(['NO_WRITABLE_SHARD', 'ROOM_LOW'])
})

test('a one-process server gets its own remedies, except for a replica, and its disks may share a machine', () => {
  const disks = ['1', '2'].map((id) => ({ ...serverOf(id, '127.0.0.1'), localDirectory: `/mnt/${id}` }))
  const nodes = [...disks, serverOf('3')]
  const servers = new Map(nodes.map((node) => [node.id, node]))
  const { alarms } = judgeCluster(
    someFacts({
      model: { ...model, setup: 'server', servers, shards: new Map([['1', shardOf('1', nodes)]]) },
      nodes: { 1: { availableBytes: 0 }, 2: 'down', 3: 'down' },
      isTreeUnreachable: true,
      queue: undefined,
      isStopped: true,
    }),
  )
  expect(alarms.map(({ code, remedy }) => [code, remedy.includes('`backpack start`')])).toEqual([
    ['DISK_FULL', true],
    ['QUEUE_AWAY', true],
    ['NODE_DOWN', true],
    ['NODE_DOWN', false],
    ['ZOOKEEPER_AWAY', true],
  ])
  expect(JSON.stringify(alarms)).not.toMatch(/Redis|ZooKeeper/)
})

test.for([
  [['up'], 'The other copies serve its photos. If the disk is lost, run `backpack disk replace /mnt/1 '],
  [['down'], 'bring one back before you replace this disk'],
  [[], 'run `backpack restore`'],
] as const)(
  'on a running server whose other copies are %j, a missing disk has its own remedy',
  ([others, text]) => {
    const nodes = ['1', '2']
      .slice(0, 1 + others.length)
      .map((id) => ({ ...serverOf(id), localDirectory: `/mnt/${id}` }))
    const servers = new Map(nodes.map((node) => [node.id, node]))
    const { alarms } = judgeCluster(
      someFacts({
        model: { ...model, setup: 'server', servers, shards: new Map([['1', shardOf('1', nodes)]]) },
        nodes: { 1: 'down', 2: others[0] === 'down' ? 'down' : {} },
      }),
    )
    expect(alarms.find(({ node }) => node === '1')?.remedy).toContain(text)
    expect(JSON.stringify(alarms)).not.toContain('backpack start')
  },
)

test.for([
  [1, true],
  [20, false],
] as const)('with %i of 50 GB in the trash, a full disk recommends --min-garbage: %s', ([gb, recommends]) => {
  const deletedSpace = { retainedBytes: gb * 2 ** 30, garbageBytes: 0 }
  const { alarms } = judgeCluster(someFacts({ nodes: { 2: { availableBytes: 0, deletedSpace } } }))
  expect(JSON.stringify(alarms).includes('--min-garbage 10')).toBe(recommends)
})
