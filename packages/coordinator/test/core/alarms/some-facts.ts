// A healthy cluster for tests of the alarms: two shards of 1,000 photos on three machines.
import type { DaemonEntry, QueueFigures, RepairState, ServerNode, Shard } from '@backpack/cluster-model'
import type { ClusterFacts, NodeFacts } from '../../../src/core/alarms/cluster-facts.js'
import type { NodeFigures } from '../../../src/core/nodes/measurements.js'
import { someFigures } from '../../helpers/measured.js'

export const atMs = Date.UTC(2026, 0, 2, 3, 4, 5)
export const photos = 1_000

const gb = 2 ** 30

const healthy = someFigures({
  usedBytes: 50 * gb,
  availableBytes: 50 * gb,
  blobs: photos,
  packageVersion: '1.0.0',
})

export function serverOf(id: string, host = `host-${id}`): ServerNode {
  return { id, host, port: 1, url: `http://${host}:1` }
}

export function shardOf(id: string, nodes: readonly ServerNode[]): Shard {
  return {
    ...{ id, nodes, readOnly: false, capacityBytes: 100 * gb, currentBytes: 50 * gb, access: 'open' },
    ...{ usedBytesMax: undefined, blobsMax: undefined, bucketFlags: 0 },
  }
}

export function daemonOf(kind: DaemonEntry['kind'], packageVersion = '1.0.0'): DaemonEntry {
  return { id: `${kind}-1`, kind, hostname: 'one', pid: 1, startedAtMs: 0, url: undefined, packageVersion }
}

export const idle: QueueFigures = {
  ...{ due: 0, delayed: 0, leased: 0, parked: 0, total: 0, oldestAgeMs: 0 },
  ...{ byTarget: {}, needsRepair: {}, servers: 2, serversUp: 2, serversTaking: 2 },
}

interface Changes extends Omit<Partial<ClusterFacts>, 'node'> {
  /** What differs from a healthy node, by node id. */
  readonly nodes?: Readonly<Record<string, Partial<NodeFigures> | 'down' | 'silent'>>
}

export function someFacts({ nodes = {}, ...changes }: Changes = {}): ClusterFacts {
  const servers = ['1', '2', '3', '4'].map((id) => serverOf(id))
  const [one, two, three, four] = servers as [ServerNode, ServerNode, ServerNode, ServerNode]
  return {
    atMs,
    model: {
      setup: 'daemons',
      servers: new Map(servers.map((server) => [server.id, server])),
      shards: new Map([
        ['1', shardOf('1', [one, two])],
        ['2', shardOf('2', [three, four])],
      ]),
      daemons: [daemonOf('coordinator'), daemonOf('replicator')],
      problems: [],
    },
    isTreeUnreachable: false,
    queue: idle,
    parked: new Map(),
    epochs: new Map(),
    photosBefore: new Map(),
    repairs: new Map(),
    incompleteShards: new Set(),
    buckets: [],
    clockDifferenceMsMax: 5_000,
    ...changes,
    node: (id): NodeFacts => {
      const change = nodes[id] ?? {}
      if (change === 'down') return { isUp: false, downSinceMs: atMs - 1, figures: undefined }
      if (change === 'silent') return { isUp: true, downSinceMs: undefined, figures: undefined }
      return {
        isUp: true,
        downSinceMs: undefined,
        figures: { ...healthy, clockMs: changes.atMs ?? atMs, ...change },
      }
    },
  }
}

const by = { hostname: 'one', pid: 1 }
const times = { startedAtMs: atMs - 60_000, updatedAtMs: atMs }

/** A running repair of shard 1. */
export const copying: RepairState = {
  ...{ phase: 'copying', by, ...times, dryRun: false, done: 600, total: 1_000, restMs: 150_000, nodes: {} },
}

/** A repair of shard 1 that has ended, with this problem. */
export function endedWith(problem: string): RepairState {
  const result = { by, startedAtMs: atMs - 60_000, endedAtMs: atMs, equal: false, nodes: {} }
  return {
    ...copying,
    phase: 'done',
    last: { ...result, copied: 7, deleted: 0, failed: 3, problems: [problem] },
  }
}
