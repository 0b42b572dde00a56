// What a parent and its workers can ask of each other.
import type { QueuedEvent, ReplicationQueue, TreeAddress } from '@backpack/cluster-model'
import type { DaemonLog } from '@backpack/system'
import type { CombinedOptions, ListenOptions } from '../api/common/open-port.js'
import type { CoordinatorOptions } from '../core/index.js'
import type { WorkerCounts } from './counts.js'
import type { ImageParentApi, ImageWorkerApi } from './shared-images.js'
import type { PagesParentApi, PagesWorkerApi } from './shared-pages.js'

type SharedOptions =
  | 'clusterSecret'
  | 'copies'
  | 'encryptedDisks'
  | 'images'
  | 'limits'
  | 'requestLog'
  | 's3Domains'
  | 'spoolDirectory'
  | 'spoolReserveBytes'
  | 'statsd'
  | 'trustedProxies'

/** It contains the cluster secret, so it is sent as a message, and never in arguments or the environment. */
export interface WorkerSettings {
  readonly cluster: TreeAddress
  /** Lets a worker change a configuration file on a full disk. */
  readonly ballast?: { readonly path: string; readonly sizeBytes: number } | undefined
  readonly options: Pick<CoordinatorOptions, SharedOptions>
  readonly combined?: CombinedOptions | undefined
  readonly s3?: ListenOptions | undefined
}

export interface ParentApi
  extends Required<Pick<ReplicationQueue, 'push' | 'figures' | 'isDelivered'>>,
    ImageParentApi,
    PagesParentApi {
  /** A worker calls it first, and ready() when its ports are open. */
  settings(): WorkerSettings
  /** The parent occupies the ports that it has chosen until the first worker calls this, just before it listens. */
  releasePorts(): Promise<void>
  pushEvents(events: readonly QueuedEvent[]): Promise<void>
  ready(failure?: string): void
  log(level: keyof DaemonLog, details: object, message: string): void
}

export interface WorkerApi extends ImageWorkerApi, PagesWorkerApi {
  counts(): WorkerCounts
  reload(): Promise<void>
  /** Finishes the requests in flight, and returns the last counts. */
  drain(): Promise<WorkerCounts>
}
