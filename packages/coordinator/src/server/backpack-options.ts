// The options and the result of startBackpack().
import type { DaemonLog } from '@backpack/system'
import type { ImageOptions } from '../core/index.js'

/** The options of Store.open() that apply to every store of a server. The defaults are those of `backpack serve`. */
export interface StoreSettings {
  readonly durability?: 'sync' | 'os' | undefined
  readonly reserveBytes?: number | undefined
  readonly sizesBytesMax?: number | undefined
  readonly blobBytesMax?: number | undefined
  readonly batchBlobsMax?: number | undefined
  readonly compactGarbageRatio?: number | undefined
  readonly compactGraceMs?: number | undefined
  readonly keepDeletedMs?: number | undefined
  readonly eraseAfterMs?: number | undefined
  readonly scrubDays?: number | undefined
}

export interface BackpackOptions {
  /** The data directory. Default: a temporary one, which close() removes. */
  readonly directory?: string | undefined
  /** Default: 127.0.0.1. Any address but loopback needs a key. */
  readonly host?: string | undefined
  /** Default: 0, which picks a free port. */
  readonly port?: number | undefined
  /** PEM files for HTTPS. They are reloaded when they change. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string } | undefined
  /** With `secretKey`, creates an admin key, and makes the bucket private. Default: the server is open to this machine. */
  readonly accessKey?: string | undefined
  readonly secretKey?: string | undefined
  /** Created if it is missing. Default: `photos`. */
  readonly bucket?: string | undefined
  /** Lets anybody read, but not list, the objects of the bucket. */
  readonly publicRead?: boolean | undefined
  /** Existing directories that get a copy each. Default: one copy in the data directory. */
  readonly disks?: readonly string[] | undefined
  /** URLs of stores that get a copy each. They must have the cluster secret. */
  readonly replicas?: readonly string[] | undefined
  /** Default: the one in the data directory, which the first start generates. */
  readonly clusterSecret?: string | undefined
  readonly store?: StoreSettings | undefined
  readonly images?: ImageOptions | undefined
  /** A pino logger fits. Default: nothing is logged. */
  readonly log?: DaemonLog | undefined
}

/** For `new S3Client()` of the AWS SDK. */
export interface S3Config {
  readonly endpoint: string
  readonly region: string
  readonly forcePathStyle: true
  /** The key of the options. Without one these are placeholders, which only an open bucket accepts. */
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string }
}

export interface Backpack extends AsyncDisposable {
  /** `http://127.0.0.1:port`, without a trailing slash. */
  readonly url: string
  readonly bucket: string
  readonly s3Config: S3Config
  /** Finishes the requests in progress, stops everything, and removes a temporary directory. Idempotent. */
  readonly close: () => Promise<void>
}
