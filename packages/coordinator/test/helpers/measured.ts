// Shards, a model and fixed measurements for placement tests.
import { storeStats } from '@backpack/test-cluster/store-stats'
import type { ClusterSnapshot, Shard } from '@backpack/cluster-model'
import type { Measurements, NodeFigures, NodeMeasurement } from '../../src/core/nodes/measurements.js'
import { figuresOf } from '../../src/core/nodes/node-figures.js'
import { noFreeSpaceLimits } from '../../src/core/limits.js'

export const gigabyte = 2 ** 30

/** A shard of nodes with the ids `<id>1`, `<id>2`, …; one node, empty and of 100 GB unless `fields` says otherwise. */
export function shardOf(id: string, fields: Partial<Shard> = {}, nodeCount = 1): Shard {
  const nodes = Array.from({ length: nodeCount }, (_, at) => {
    return { id: `${id}${at + 1}`, host: 'localhost', port: 1, url: 'http://localhost:1' }
  })
  return {
    id,
    nodes,
    readOnly: false,
    capacityBytes: 100 * gigabyte,
    currentBytes: 0,
    access: 'open',
    usedBytesMax: undefined,
    blobsMax: undefined,
    bucketFlags: 0,
    ...fields,
  }
}

export function snapshotOf(shards: readonly Shard[]): ClusterSnapshot {
  return {
    setup: 'daemons',
    servers: new Map(),
    shards: new Map(shards.map((each) => [each.id, each])),
    queue: undefined,
    daemons: [],
    buckets: new Map(),
    adminAccess: 'open',
    requiresKeys: false,
    problems: [],
  }
}

/** Those of an empty store, except for `changes`. */
export function someFigures(changes: Partial<NodeFigures>): NodeFigures {
  return { ...figuresOf(storeStats(), Date.now())!, clockAheadMs: 0, clockMs: 0, ...changes }
}

export const healthyNode: NodeMeasurement = {
  up: true,
  figures: someFigures({ availableBytes: 100 * gigabyte }),
  write: undefined,
}

/** All nodes are healthy and never measured, except those of `nodes`. */
export function measured({
  nodes = {},
  ...fields
}: Partial<Omit<Measurements, 'node'>> & {
  readonly nodes?: Readonly<Record<string, Partial<NodeMeasurement>>>
} = {}): Measurements {
  return {
    freeSpaceLimits: noFreeSpaceLimits,
    inFlightBytes: new Map(),
    inFlightUploads: new Map(),
    usualUsPerByte: 0,
    random: () => 0.5,
    ...fields,
    node: (id) => ({ ...healthyNode, ...nodes[id] }),
  }
}
