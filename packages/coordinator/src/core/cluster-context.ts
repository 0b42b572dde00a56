// What nearly every part of the core needs: the configuration, the nodes, and the settings of this coordinator.
import type { ClusterTree, ClusterWatch, ServerNode } from '@backpack/cluster-model'
import type { NodeClient } from '@backpack/store-client'
import type { DaemonLog, Jobs } from '@backpack/system'
import type { Leadership } from './leadership.js'
import type { CoordinatorLimits } from './limits.js'
import type { NodeHealth } from './nodes/node-health.js'

export interface ClusterContext {
  readonly tree: ClusterTree
  readonly watch: ClusterWatch
  readonly leadership: Leadership
  readonly nodes: NodeClient
  readonly health: NodeHealth
  /** Whether the node responded to the last request, as far as is known. */
  readonly isUp: (node: ServerNode) => boolean
  readonly limits: CoordinatorLimits
  readonly log: DaemonLog
  readonly jobs: Jobs
}
