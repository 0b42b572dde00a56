// The options of a store. They are parsed once, frozen and passed down. The units are in the names.
import { Secret } from '@backpack/protocol'
import { type DaemonLog, parseOptions, silentLog } from '@backpack/system'
import * as z from 'zod'
import { type DiskFiles, nodeDiskFiles } from './disk/disk-files.js'
import { StoreError } from '../errors.js'
import { blobBytesMax } from './volume/needle-format.js'

const mebibyte = 1024 * 1024
/** The largest body that is kept in memory. */
export const heldBytesMax = 16 * mebibyte
/** Offsets are stored in 29 bits as multiples of 8 bytes, so a volume must stay below 4 GiB. */
const volumeBytesLimit = 3500 * mebibyte

/** The content of a Redis value: where the needle of a name is. The needle of a deleted blob is a tombstone. */
export interface RedisValue {
  readonly volumeId: number
  readonly offsetBytes: number
  readonly lengthBytes: number
  readonly tombstone: boolean
}

export interface RedisKeyMapSettings {
  /** The Redis host. Default: 127.0.0.1. */
  host?: string | undefined
  /** The Redis port. Default: 6379. */
  port?: number | undefined
  /** The Redis database. Default: 0. */
  db?: number | undefined
  /** The Redis ACL user. Default: the default user. */
  user?: string | undefined
  /** The Redis password. It is never logged. */
  password?: string | undefined
  /** Whether to connect over TLS. Default: true if `ca` is set. */
  tls?: boolean | undefined
  /** The certificate authorities to trust, as PEM. Default: those that Node trusts. */
  ca?: string | undefined
  /** The prefix of every key. If several stores share a database, no prefix may be the beginning of another. Default: none. */
  prefix?: string | undefined
  /** Converts a name (UTF-8) to its Redis key. Keys must be unique, and must not begin with a NUL byte. */
  encodeKey?: ((name: Buffer) => Buffer) | undefined
  /** Converts the location of a blob to its Redis value. */
  encodeValue?: ((entry: RedisValue) => string | Buffer) | undefined
  /** The inverse of `encodeValue`. */
  decodeValue?: ((value: Buffer) => RedisValue | undefined) | undefined
  /** If a command gets no reply within this time, Redis counts as unreachable. Default: 2,000. */
  commandTimeoutMs?: number | undefined
}

export interface StoreOptions {
  /** The data directory. It is created if it is missing. */
  path: string
  /**
   * With `sync`, a write is acknowledged once it would survive a power failure. With `os`, it is acknowledged once the
   * operating system has received it. Default: `sync`.
   */
  durability?: 'sync' | 'os' | undefined
  /** Takes no lock and changes nothing on disk. Use it to read a directory while its daemon runs. */
  readOnly?: boolean | undefined
  /** Where the map from names to disk locations is stored. Default: a table in memory. */
  keyMap?: { kind: 'table' } | { kind: 'redis'; redis?: RedisKeyMapSettings | undefined } | undefined
  /** The size limit of a volume file, at most 3,500 MiB. Default: 3,500 MiB. */
  volumeBytesMax?: number | undefined
  /** The size limit of a blob, at most 1 GiB. Default: 1 GiB. */
  blobBytesMax?: number | undefined
  /** The largest blob that is buffered in memory until it is written, at most 16 MiB. Default: 16 MiB. */
  heldBytesMax?: number | undefined
  /** Disk space that always stays free. Default: one volume and 2 % of the disk. */
  reserveBytes?: number | undefined
  /** Keeps a file whose space lets the store open and delete after another program has filled the disk. Default: false. */
  ballast?: boolean | undefined
  /** @internal False: nothing is compacted, erased or scrubbed in the background, whatever is configured. Default: true. */
  maintenance?: boolean | undefined
  /** Disk space for cached image variants. 0 disables the cache. Default: 5 % of the disk, as far as memory allows. */
  sizesBytesMax?: number | undefined
  /** Memory for all uploads together. An extra quarter is reserved for clients that use little. Default: 160 MiB. */
  memoryBytesMax?: number | undefined
  /**
   * Memory for downloads of blobs above 64 KiB. It makes them faster. When it is exhausted, clients get their blobs in smaller chunks.
   * Default: 64 MiB.
   */
  downloadMemoryBytesMax?: number | undefined
  /** At most this many blobs share one write and one sync. Default: 1,024. */
  batchBlobsMax?: number | undefined
  /** How far the index logs may lag behind, and with durability 'os' also the syncs. Default: 1,000. */
  flushIntervalMs?: number | undefined
  /**
   * The store compacts volumes automatically if at least this fraction of them is garbage, such as 0.25. Default: only when compact()
   * is called.
   */
  compactGarbageRatio?: number | undefined
  /** How often the store looks for volumes to compact. Default: 3,600,000, or every 10 s when the disk is nearly full. */
  compactIntervalMs?: number | undefined
  /**
   * How long a volume is retained after compaction has emptied it (less when the disk is nearly full), so that a copy of the directory
   * that began earlier misses nothing. Default: 60,000.
   */
  compactGraceMs?: number | undefined
  /** How long undelete() can restore a deleted or replaced blob. Default: only until its space is needed. */
  keepDeletedMs?: number | undefined
  /** The bytes of a deleted or replaced blob are gone from the volumes within this time. Default: when its volume is compacted. */
  eraseAfterMs?: number | undefined
  /** Declares that the store has no replicas, so deletes need not be propagated. Default: false. */
  standalone?: boolean | undefined
  /** Reads every blob once in this many days, to find damage. Default: never. */
  scrubDays?: number | undefined
  /** Keeps an ordered index of all names, for list(). `true` also keeps the change index, which speeds up undelete(). Default: from the first list() on. */
  nameIndex?: boolean | undefined
  /** How long a caller may wait for memory before it gets STORE_BUSY. Default: 10,000. */
  waitMsMax?: number | undefined
  /** How long close() waits for a stream or a scan that is not being read. After that they fail with STORE_CLOSED. Default: 10,000. */
  stalledMsMax?: number | undefined
  /** For tests: how many bits of the name hash the table uses. Fewer bits force collisions. Default: 64. */
  hashBits?: number | undefined
  /** @internal Index logs of this size are read in a thread when the store opens. Default: 256 MiB. */
  threadLogBytesMin?: number | undefined
  /** @internal While that thread reads, an abort makes the opening fail with the signal's reason. */
  openingSignal?: AbortSignal | undefined
  /** @internal False: a directory of an earlier format keeps its format number. Default: true. */
  migrates?: boolean | undefined
  /** @internal Begins the count of removed-bytes.ts. A store that has such a count continues it anyway. */
  countsWrites?: boolean | undefined
  /** A logger with `info`, `warn` and `error`, such as pino. Default: no logging. */
  log?: DaemonLog | undefined
  /** For tests: replaces the file system. */
  files?: DiskFiles | undefined
  /** @internal Called often while the store opens. `totalBytes` is the size of the index logs. The figures rest while a volume is scanned. */
  onOpening?: ((progress: { doneBytes: number; totalBytes: number }) => void) | undefined
  /** Called if the store cannot continue: it lost its lock, or cannot record that a volume is bad. The process should then exit. */
  onFatal?: ((error: Error) => void) | undefined
}

/** Requires a schema for every option and allows no other schema. */
type ShapeOf<Options> = { [Name in keyof Options]-?: z.ZodType<unknown, Options[Name]> }

const redisSchema = z
  .strictObject({
    host: z.string().min(1).default('127.0.0.1'),
    port: z.int().min(1).max(65535).default(6379),
    db: z.int().min(0).default(0),
    user: z.string().min(1).optional(),
    password: z
      .string('must be a string')
      .min(1)
      .transform((text) => new Secret(text))
      .optional(),
    tls: z.boolean().optional(),
    ca: z.string().min(1).optional(),
    prefix: z.string().default(''),
    encodeKey: z.custom<(name: Buffer) => Buffer>((value) => typeof value === 'function').optional(),
    encodeValue: z
      .custom<(entry: RedisValue) => string | Buffer>((value) => typeof value === 'function')
      .optional(),
    decodeValue: z
      .custom<(value: Buffer) => RedisValue | undefined>((value) => typeof value === 'function')
      .optional(),
    commandTimeoutMs: z.int().min(10).default(2_000),
  } satisfies ShapeOf<RedisKeyMapSettings>)
  .refine(({ user, password }) => user === undefined || password !== undefined, 'a user needs a password')

const optionsSchema = z
  .strictObject({
    path: z.string().min(1),
    durability: z.enum(['sync', 'os']).default('sync'),
    readOnly: z.boolean().default(false),
    keyMap: z
      .discriminatedUnion('kind', [
        z.strictObject({ kind: z.literal('table') }),
        z.strictObject({ kind: z.literal('redis'), redis: redisSchema.prefault({}) }),
      ])
      .default({ kind: 'table' }),
    volumeBytesMax: z.int().min(4096).max(volumeBytesLimit).default(volumeBytesLimit),
    blobBytesMax: z.int().min(1).max(blobBytesMax).default(blobBytesMax),
    heldBytesMax: z.int().min(0).max(heldBytesMax).default(heldBytesMax),
    reserveBytes: z.int().min(0).optional(),
    ballast: z.boolean().default(false),
    maintenance: z.boolean().default(true),
    migrates: z.boolean().default(true),
    sizesBytesMax: z.int().min(0).optional(),
    memoryBytesMax: z
      .int()
      .min(2 * mebibyte)
      .default(160 * mebibyte),
    downloadMemoryBytesMax: z
      .int()
      .min(4 * mebibyte)
      .default(64 * mebibyte),
    batchBlobsMax: z.int().min(1).max(4096).default(1024),
    flushIntervalMs: z.int().min(10).max(60_000).default(1_000),
    compactGarbageRatio: z.number().min(0.01).max(1).optional(),
    compactIntervalMs: z.int().min(10).default(3_600_000),
    compactGraceMs: z.int().min(0).default(60_000),
    keepDeletedMs: z.int().min(1).optional(),
    eraseAfterMs: z.int().min(1).optional(),
    standalone: z.boolean().default(false),
    scrubDays: z.number().min(0.000_001).optional(),
    nameIndex: z.boolean().optional(),
    waitMsMax: z.int().min(1).default(10_000),
    stalledMsMax: z.int().min(0).default(10_000),
    hashBits: z.int().min(1).max(64).default(64),
    threadLogBytesMin: z.number().default(256 * 1024 * 1024),
    openingSignal: z.instanceof(AbortSignal).optional(),
    countsWrites: z.boolean().optional(),
    log: z.custom<DaemonLog>((value) => typeof value === 'object' && value !== null).default(silentLog),
    files: z.custom<DiskFiles>((value) => typeof value === 'object' && value !== null).default(nodeDiskFiles),
    onOpening: z
      .custom<(progress: { doneBytes: number; totalBytes: number }) => void>(
        (value) => typeof value === 'function',
      )
      .optional(),
    onFatal: z.custom<(error: Error) => void>((value) => typeof value === 'function').optional(),
  } satisfies ShapeOf<StoreOptions>)
  .refine(isErasable, {
    path: ['eraseAfterMs'],
    message: 'must be longer than keepDeletedMs: erased blobs cannot be restored',
  })

/** Whether deleted blobs can be retained for `keepDeletedMs` and still be erased within `eraseAfterMs`. */
function isErasable({
  keepDeletedMs = 0,
  eraseAfterMs = Number.POSITIVE_INFINITY,
}: Pick<StoreOptions, 'keepDeletedMs' | 'eraseAfterMs'>): boolean {
  return keepDeletedMs < eraseAfterMs
}

export type ResolvedOptions = Readonly<z.output<typeof optionsSchema>>
export type RedisOptions = Readonly<z.output<typeof redisSchema>>

/** Reports all problems at once, each with its path. Throws INVALID_OPTIONS. */
export function resolveOptions(options: StoreOptions): ResolvedOptions {
  return Object.freeze(parseOptions(optionsSchema, options, StoreError))
}
