// The options and the result of startBackpack().
import type { DaemonLog } from '@backpack/system'
import type { ImageOptions } from '@backpack/coordinator/core'
import type { BucketDeclaration } from './declaration/bucket-declaration.js'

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
  /** The data directory. A new one gets a trash of 7 days, unless `store.keepDeletedMs` is set, which may be 0. Default: a temporary one, which close() removes. */
  readonly directory?: string | undefined
  /** The listen address. Any address other than loopback requires a key. Default: 127.0.0.1. */
  readonly host?: string | undefined
  /** The listen port. 0 picks a free port. Default: 0. */
  readonly port?: number | undefined
  /** PEM files for HTTPS. They are reloaded when they change. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string } | undefined
  /** With `secretKey`, creates an admin key and makes the bucket private. Default: open to clients on this machine. */
  readonly accessKey?: string | undefined
  /** The secret of `accessKey`. */
  readonly secretKey?: string | undefined
  /** A bucket to create if it does not exist. Default: the first of `buckets`, or else `photos`. */
  readonly bucket?: string | undefined
  /** Buckets to create, with their settings, by name. Or the path of a YAML or JSON file that has them. An existing bucket gets the settings too, but is not opened further. Default: none. */
  readonly buckets?: Readonly<Record<string, BucketDeclaration>> | string | undefined
  /** Allows anonymous clients to read, but not list, the objects of the bucket. */
  readonly publicRead?: boolean | undefined
  /** Domains under which each bucket is also served, as `<bucket>.<domain>`. Default: none. */
  readonly s3Domains?: readonly string[] | undefined
  /** The connection limit of the port, if the limit on open files allows it. Default: 16,384. */
  readonly connectionsMax?: number | undefined
  /** Addresses and networks of reverse proxies on other machines, whose `X-Forwarded-For` identifies the client for per-client limits. Default: none. */
  readonly trustedProxies?: readonly string[] | undefined
  /** Declares that all disks with photos are encrypted, so that S3 accepts `x-amz-server-side-encryption: AES256`. Default: false. */
  readonly encryptedDisks?: boolean | undefined
  /** Without a key, also serves requests that a proxy forwards from other machines. They get full access. Default: false. */
  readonly allowForwarded?: boolean | undefined
  /** Existing directories that each store a copy. Default: one copy in the data directory. */
  readonly disks?: readonly string[] | undefined
  /** URLs of stores that each store a copy. They need the cluster secret. */
  readonly replicas?: readonly string[] | undefined
  /** The secret shared with replicas. Default: generated in the data directory at the first start. */
  readonly clusterSecret?: string | undefined
  /** Options of Store.open() that apply to every store of the server. */
  readonly store?: StoreSettings | undefined
  /** The same settings as in the image configuration file. */
  readonly images?: ImageOptions | undefined
  /** A file to which a line of JSON is appended for each request, with its key, operation, name, address and status. Default: none. */
  readonly requestLog?: string | undefined
  /** A URL that gets a POST when an alarm begins or ends. It is never logged. Default: none. */
  readonly alertUrl?: string | undefined
  /** The body of an alert. Default: `json`. */
  readonly alertFormat?: 'json' | 'gotify' | 'google-chat' | undefined
  /** The header `Authorization` of alerts, such as `Bearer TOKEN`. It is never logged. Default: none. */
  readonly alertAuthorization?: string | undefined
  /** A URL that is requested every minute while the server is ready, has all its disks and has no critical alarm. Default: none. */
  readonly heartbeatUrl?: string | undefined
  /** A logger with `info`, `warn` and `error`, such as pino. Default: no logging. */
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
  /** The console requires it to create the first key of a server without keys. */
  readonly setupCode?: string | undefined
  /** Finishes the requests in progress, stops everything, and removes a temporary directory. Idempotent. */
  readonly close: () => Promise<void>
}
