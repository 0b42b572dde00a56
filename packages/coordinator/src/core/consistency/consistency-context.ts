// This folder implements the protocol of docs/design/protocol.md. It knows buckets, names and versions, but nothing of photos, parts or
// placement: the code that reads and writes those calls into this folder, never the reverse.
//
// A mechanism that keeps state is a class, which open-core.ts creates and this context lists. The steps of a request are functions that
// take a ConsistencyScope.
import type { NamedBucket } from '@backpack/cluster-model'
import type { ClusterClock } from '../clock/cluster-clock.js'
import type { VersionClock } from '../clock/version-clock.js'
import type { ClusterContext } from '../cluster-context.js'
import type { ModelVersion } from './model-version.js'
import type { KnownPlaces } from '../bucket-caches.js'
import type { IncompleteNodes } from './incomplete-nodes.js'
import type { IncompleteShards } from './incomplete-shards.js'
import type { IntentReader } from './intent-reader.js'
import type { NodeRechecks } from './node-rechecks.js'
import type { ReadLeases } from './read-leases.js'
import type { ReadRepair } from '../queue/read-repair.js'
import type { QueueLink } from '../queue/queue-link.js'
import type { CurrentCopies } from './current-copies.js'

export interface ConsistencyContext extends ClusterContext {
  readonly clock: ClusterClock
  readonly versions: VersionClock
  readonly model: ModelVersion
  readonly leases: ReadLeases
  readonly rechecks: NodeRechecks
  readonly intents: IntentReader
  readonly currentCopies: CurrentCopies
  readonly incompleteNodes: IncompleteNodes
  readonly incompleteShards: IncompleteShards
  readonly places: KnownPlaces
  readonly queue: QueueLink
  readonly readRepair: ReadRepair
}

/** One call to one bucket. */
export interface ConsistencyScope {
  readonly context: ConsistencyContext
  readonly bucketName: string
  /** Set by the first bucketOf(), so that one call never continues in a later bucket with the same name. */
  namespace?: string
  /** For a call that only reads the history of a removed bucket. bucketOf() returns it instead of the model's bucket. */
  readonly removed?: NamedBucket | undefined
}
