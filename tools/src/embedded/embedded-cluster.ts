// The server of `backpack start` as `npm start` has it: with two stores, and besides the combined port one each for the plain API and images.
import type { AlarmNews, ImageOptions, ListenOptions } from '@backpack/coordinator'
import {
  allowListWarning,
  describeSetupCode,
  openServer,
  type StoreSettings,
} from '@backpack/coordinator/server'
import { describeRetention, isReachable, type Secret } from '@backpack/protocol'
import type { Logger } from 'pino'

export interface EmbeddedOptions {
  /** All files are below it. It is created when missing. */
  readonly directory: string
  readonly host: string
  /** The coordinator's port. 0 picks a free one. */
  readonly port: number
  /** The combined port, for S3, resized images and the console. 0 picks a free one. Default: the one after `port`, or a free one if that is in use. */
  readonly s3Port?: number | undefined
  /** The same for the image port, two after `port`. */
  readonly imagesPort?: number | undefined
  readonly images?: ImageOptions | undefined
  /** The first store's port. The second store takes the next one. 0 picks free ones. Stores listen only on 127.0.0.1. */
  readonly storePort: number
  /** The size of the shard in bytes. Undefined: half of the disk's free space when the shard is made. */
  readonly capacityBytes: number | undefined
  readonly store: StoreSettings
  /** The periods to record in the configuration. By default, a new directory gets the trash of `backpack start`. */
  readonly retention?: {
    readonly keepDeletedMs: number | undefined
    readonly eraseAfterMs: number | undefined
  }
  /** With a secret, the stores take writes only from the coordinator and the replicator. */
  readonly clusterSecret: Secret | undefined
  readonly log: Logger
  /** Called when a store cannot go on. The process should exit then. */
  readonly onFatal: (error: Error) => void
}

export interface EmbeddedCluster {
  /** Where the coordinator listens, with a slash at the end. */
  readonly url: string
  readonly s3Url: string
  readonly imagesUrl: string
  /** Lines for the start message: the retention, the setup code of a server without keys, and warnings. */
  readonly notes: readonly string[]
  /** The buckets that had no access list at the start. */
  readonly openBuckets: readonly string[]
  readonly storeUrls: readonly string[]
  /** How many copies were still to be made when the previous process ended. */
  readonly queuedAtStart: number
  /** Calls the listener when something begins to be wrong, or is right again. */
  onAlarms(listener: (changes: AlarmNews) => void): void
  /** Answers requests under way, then stops everything. Queued tasks stay queued. */
  close(): Promise<void>
}

/** Throws the errors of openServer() and listen(2). Then nothing is left running. */
export async function startEmbedded(options: EmbeddedOptions): Promise<EmbeddedCluster> {
  const { host, port } = options
  const { coordinator, retention, queuedAtStart, close } = await openServer({
    ...options,
    isDevelopment: true,
  })
  try {
    const plain = await coordinator.listen({ host, port })
    const s3 = await listenBeside(options, { wanted: options.s3Port, after: 1 }, (at) =>
      coordinator.listenCombined({ ...at, strictImages: true, localHostsOnly: false }),
    )
    const images = await listenBeside(options, { wanted: options.imagesPort, after: 2 }, (at) =>
      coordinator.listenImages(at),
    )
    const { buckets, shards } = coordinator.snapshot
    const unrestricted = coordinator.allowsAnyVariant
      ? allowListWarning(coordinator.snapshot, { servesOthers: isReachable(host) })
      : undefined
    const notes = [
      `${describeRetention(retention)}.`,
      describeSetupCode(coordinator.snapshot, s3.setupCode),
      unrestricted && `Warning: ${unrestricted.says}. ${unrestricted.remedy}.`,
    ]
    return {
      url: plain.url,
      s3Url: s3.url,
      imagesUrl: images.url,
      notes: notes.filter((note) => note !== undefined),
      openBuckets: [...buckets.values()].filter(({ access }) => access === 'open').map(({ name }) => name),
      storeUrls: shards.get('1')?.nodes.map(({ url }) => `${url}/`) ?? [],
      queuedAtStart,
      onAlarms: (listener) => void coordinator.onAlarms(listener),
      close,
    }
  } catch (error) {
    await close()
    throw error
  }
}

/** Opens the `wanted` port, or else the one that is so many after the coordinator's. */
async function listenBeside<Listening>(
  { host, port }: EmbeddedOptions,
  { wanted, after }: { wanted: number | undefined; after: number },
  listen: (address: ListenOptions) => Promise<Listening>,
): Promise<Listening> {
  try {
    return await listen({ host, port: wanted ?? (port === 0 ? 0 : port + after) })
  } catch (error) {
    // A port that nobody has asked for must not keep the cluster from starting.
    if (wanted !== undefined) throw error
    return listen({ host, port: 0 })
  }
}
