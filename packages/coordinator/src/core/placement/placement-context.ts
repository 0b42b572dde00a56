import type { ClusterContext } from '../cluster-context.js'
import type { FreeSpaceLimits } from '../limits.js'
import type { NodeStats } from '../nodes/node-stats.js'
import type { SharedDraw } from './shared-draw.js'
import type { WriteMeasurements } from '../nodes/write-measurements.js'
import type { QueueLink } from '../queue/queue-link.js'
import type { InFlight } from '../receive/upload-counters.js'

/** What the choice of a shard depends on. */
export interface PlacementContext extends Pick<ClusterContext, 'watch' | 'health' | 'isUp' | 'limits'> {
  /** The statistics that the nodes report. */
  readonly nodeStats: NodeStats
  /** Measurements of uploads to the nodes. */
  readonly writes: WriteMeasurements
  readonly inFlight: InFlight
  readonly queue: QueueLink
  /** The current limits. A configuration can change them. */
  readonly freeSpaceLimits: () => FreeSpaceLimits
  readonly random: () => number
  readonly sharedDraw: SharedDraw
}
