// The faults that nemesis.ts can inject into a cluster.

/** How often each kind is drawn. Those that start a process or wait for a session to end are rare. */
export const faultWeights = {
  'pause a store': 18,
  'cut a link to a store': 22,
  'cut off a shard': 5,
  'empty the caches': 8,
  'slow a disk': 3,
  'hide a write on a slow disk': 1.5,
  'pause a coordinator': 8,
  'pause the replicator': 6,
  'pause a machine': 4,
  'cut a link to ZooKeeper': 4,
  'shift a clock': 12,
  'drain a shard': 6,
  'pause a conditional write': 4,
  'overwrite under a lease': 2,
  'split the shards': 2,
  'alternate between shards': 1,
  'add a shard': 1.5,
  'kill a store': 3,
  'kill a coordinator': 1.5,
  'kill the replicator': 1,
  'wipe a store': 0.7,
  'restore a store': 0.5,
  'empty and restore a shard': 0.5,
  'restore an old configuration': 0.5,
}

/** The last one is not combined with other faults. Only the mutants and their control run it. */
export type FaultKind = keyof typeof faultWeights | 'overtake a conditional write'
