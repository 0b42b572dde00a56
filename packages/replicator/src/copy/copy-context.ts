// The dependencies of a replicator's tasks. replicator.ts assembles them.
import type { NodeClient, PhotoBatches, StoreNode } from '@backpack/store-client'
import type { CircuitBreakers } from '../circuit-breakers.js'
import type { ReplicatorLimits } from '../limits.js'
import type { DaemonLog, Throttle } from '@backpack/system'
import type { CurrentModel } from '../current-model.js'

export interface CopyContext {
  readonly model: CurrentModel
  readonly nodes: NodeClient
  readonly batches: Pick<PhotoBatches, 'fetch' | 'store' | 'storeTombstones'>
  /** Whether a body for this node needs a MAC. */
  readonly needsMac: (node: StoreNode) => boolean
  readonly breakers: CircuitBreakers
  readonly bandwidth: Throttle
  readonly limits: ReplicatorLimits
  readonly log: DaemonLog
}
