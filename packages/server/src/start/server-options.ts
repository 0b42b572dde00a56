// The options of openServer(), and what differs between a server and a member.
import type { ClusterSnapshot, ClusterTree, LocalQueue, RetentionChange } from '@backpack/cluster-model'
import type { Retention, Secret } from '@backpack/protocol'
import type { DaemonLog, RedisAccess } from '@backpack/system'
import type { CoordinatorLimits, ImageOptions } from '@backpack/coordinator/core'
import type { BackupSchedule } from '../backup/schedule.js'
import type { StoreSettings } from '../backpack-options.js'
import type { DeclarationSource } from '../declaration/read-declaration.js'
import type { LocalStores } from '../disks/local-stores.js'
import type { StartOptions } from '../options/start-options.js'
import type { MemberOptions } from '../member/member-options.js'
import type { Membership } from '../member/membership.js'
import type { AlertOptions } from './alert-at-once.js'

export interface ServerOptions extends AlertOptions {
  readonly directory: string
  /** The directory is removed when the server closes, so it gets no ballast. Default: false. */
  readonly isTemporary?: boolean | undefined
  /**
   * For a command that works on a stopped server. No setting changes, no store is created, and nothing is compacted, erased or expired in
   * the background, because the server's own options are unknown here. Throws QUEUE_LOCKED if the directory is in use. Default: false.
   */
  readonly isCommand?: boolean | undefined
  /** Makes it a machine of a cluster. */
  readonly member?: MemberOptions | undefined
  /** Called with the configuration, if there is one, before a member joins. It may throw START_REFUSED. */
  readonly checkAccess?: ((model: ClusterSnapshot | undefined) => void) | undefined
  readonly disks?: readonly string[] | undefined
  readonly replicas?: readonly string[] | undefined
  /** The places of each further shard. */
  readonly growth?: readonly (readonly string[])[] | undefined
  readonly storePort?: number | undefined
  readonly clusterSecret?: Secret | undefined
  /** Undefined: the keys and buckets of the model stay as they are. */
  readonly access?: ServerAccess | undefined
  readonly declaration?: DeclarationSource | undefined
  readonly store?: StoreSettings | undefined
  /** The periods to record in the configuration. With this option, a new server gets the default retention. */
  readonly retention?: RetentionChange | undefined
  readonly images?: ImageOptions | undefined
  readonly s3Domains?: readonly string[] | undefined
  readonly trustedProxies?: readonly string[] | undefined
  readonly encryptedDisks?: boolean | undefined
  readonly requestLog?: string | undefined
  readonly backups?: readonly BackupSchedule[] | undefined
  /** Undefined: the record of the last `backpack start` stays. */
  readonly startOptions?: StartOptions | undefined
  /** Default: in the data directory. */
  readonly spoolDirectory?: string | undefined
  readonly limits?: Partial<CoordinatorLimits> | undefined
  readonly log: DaemonLog
  /** Receives warnings for the operator, which are also logged. */
  readonly onNote?: ((line: string) => void) | undefined
  /** Receives a line now and then while a store takes long to open, or to build its name index. */
  readonly onProgress?: ((line: string) => void) | undefined
  /** Ends the wait for a command that has the directory open, and the opening of large stores. */
  readonly signal?: AbortSignal | undefined
  /** Called when the server cannot go on. */
  readonly onFatal: (error: Error) => void
}

export interface ServerAccess {
  readonly key?: { readonly accessKey: string; readonly secretKey: Secret } | undefined
  readonly bucket?: string | undefined
  /** The bucket to create if the configuration has never had one. Default: `photos`. */
  readonly firstBucket?: string | undefined
  /** Undefined: public access stays as it is. */
  readonly publicRead: boolean | undefined
  /** Is told what the start opens and closes for strangers, as soon as that is saved. */
  readonly onChange?: ((sentence: string) => void) | undefined
}

export interface SetUpResult {
  readonly retention: Retention | undefined
  readonly warnings: readonly string[]
}

/** A server has its configuration and its queue in the data directory. A member has them in ZooKeeper and Redis. */
export interface Configuration {
  readonly tree: ClusterTree
  readonly clusterSecret: Secret | undefined
  readonly queue?: LocalQueue
  readonly redis?: RedisAccess
  readonly membership?: Membership
  /** Starts the local stores, and applies the options. */
  readonly setUp: (stores: LocalStores) => Promise<SetUpResult>
}
