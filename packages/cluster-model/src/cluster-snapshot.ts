// The model as callers see it: one frozen value. Each change of the cluster makes a new one.

import { type EventKind, namespaceInName, type Retention, type Secret } from '@backpack/protocol'

/** What a user of a shard may do: Backrunner's flags, added up. 0: the user may read, with a signature. */
export const aclFlags = { unsigned: 1, write: 2, admin: 4 } as const

/** The user that the admin command signs as. It is no key, and keeps the lists of a model that requires keys from being empty. */
export const reservedUser = 'backpack-cluster'

export interface AclEntry {
  /** `*` stands for requests that name no user. */
  readonly user: string
  readonly token: Secret
  /** A sum of aclFlags. */
  readonly flags: number
}

/** A key that is in no access list. It works only for S3, variants and scans, or only for metrics. */
export interface LimitedKey {
  readonly user: string
  readonly token: Secret
  readonly write: boolean
  /** It may use only the objects whose keys begin with this. */
  readonly prefix: string
  /** It may add objects, but not delete, replace or change one. */
  readonly noDelete: boolean
  /** It may upload, and nothing else. */
  readonly writeOnly?: boolean | undefined
  /** It may erase the objects and folders strictly below its prefix. */
  readonly mayErase?: boolean | undefined
  readonly expiresAtMs?: number | undefined
}

export interface ShardAcl {
  /** By user. Never empty: an empty list in the tree counts as no ACL. */
  readonly users: ReadonlyMap<string, AclEntry>
}

/**
 * Who may use a shard. 'open': everybody, because it has no ACL. 'closed': nobody, because its ACL in the tree has never been
 * readable.
 */
export type ShardAccess = ShardAcl | 'open' | 'closed'

export interface ServerNode {
  readonly id: string
  readonly host: string
  readonly port: number
  readonly tls?: boolean | undefined
  /** `http://host:port` or `https://host:port`, without a trailing slash. */
  readonly url: string
  /** Signatures name the store by it. Undefined until a coordinator has seen the store. */
  readonly storeUuid?: string | undefined
  /** Set if `backpack start` runs the store on this machine. Absolute, or relative to the data directory. */
  readonly localDirectory?: string | undefined
  /** Set if a member runs the store, also on another machine: the ids of the cluster and of the machine, and the directory there. */
  readonly machine?: { readonly cluster: string; readonly id: string; readonly directory: string } | undefined
}

export interface Shard {
  readonly id: string
  /**
   * Each of these nodes should hold every blob of the shard. Servers that the model does not know are left out (see problems).
   */
  readonly nodes: readonly ServerNode[]
  /** Servers that leave the shard. They no longer accept or serve requests, but the others may lack photos that they have. */
  readonly leaving?: readonly ServerNode[] | undefined
  readonly readOnly: boolean
  /** Set for a new shard of members that has never been enabled, because it has too few copies. No request depends on it. */
  readonly isWaiting?: true | undefined
  /** The capacity of one node, not of all copies together. Undefined while `/shard-size-<id>` is missing or unreadable. */
  readonly capacityBytes: number | undefined
  /** Whether the capacity is kept at what the smallest disk of the shard can hold. */
  readonly followsDisks?: boolean | undefined
  readonly currentBytes: number
  readonly access: ShardAccess
  /** How long browsers and caches may cache a photo without revalidating it. Undefined: the default. */
  readonly maxAgeSeconds?: number | undefined
  /** The limit for the size of all blobs on one node. Undefined: no limit. */
  readonly usedBytesMax: number | undefined
  /** `flags` from Backrunner's bucket file. They are kept, but have no effect. */
  readonly bucketFlags: number
  /** The limit for the number of blobs on one node. Undefined: no limit. */
  readonly blobsMax: number | undefined
}

/** The cross-origin requests that a bucket allows, as in S3. An origin or header may have one `*`. */
export interface CorsRule {
  readonly id?: string | undefined
  readonly origins: readonly string[]
  readonly methods: readonly string[]
  readonly headers: readonly string[]
  readonly exposeHeaders: readonly string[]
  readonly maxAgeSeconds?: number | undefined
}

/** What anybody may do in a bucket, with any valid key or with none. A pattern is an exact text, or a prefix followed by `*`. */
export interface PublicAccess {
  /** Patterns for the keys that anybody may read. */
  readonly objects: readonly string[]
  /** Patterns for the `prefix` parameters with which anybody may list objects. */
  readonly listings: readonly string[]
  /** Whether anybody may ask for the region, as clients do before they read. */
  readonly location: boolean
  /** Anybody may upload, overwrite and delete objects. Unlike `writes`, this includes no reading. */
  readonly uploads?: true | undefined
}

export interface AnonymousAccess extends PublicAccess {
  /** Writing includes reading and listing everything. */
  readonly writes: boolean
}

/** The sources of a bucket's anonymous access, except its public variants. Anybody may do what any of them grants. */
export interface PublicGrants {
  /** It has no `text` if the text was not recorded, or if an operator has withdrawn a part of it. */
  readonly policy?: { readonly text?: string | undefined; readonly access: AnonymousAccess } | undefined
  /** Clients set the first two, by the names of the last two. Those also allow reading every object, and are only kept. */
  readonly acl?: 'list' | 'list-write' | 'public-read' | 'public-read-write' | undefined
  /** From `bucket allow --prefix`, the console and addBucket(). */
  readonly direct?: AnonymousAccess | undefined
  /** From `bucket allow NAME '*'`. */
  readonly user?: 'read' | 'write' | undefined
  /** From `backpack start --public-read`. */
  readonly startup?: boolean | undefined
}

/** The image variants that anybody may get from a bucket whose originals are private. Empty lists allow nothing. */
export interface PublicVariants {
  /** Query strings such as `w=200&h=200&fit=crop`, and names from `sizes` in the image configuration. */
  readonly variants: readonly string[]
  /** Like the next three, as in the image configuration. */
  readonly widths: readonly number[]
  readonly qualities: readonly number[]
  readonly ratios: readonly string[]
  readonly crops?: readonly string[] | undefined
  /** Whether the lists apply to videos too. */
  readonly posters?: true | undefined
  /** If there are any, only keys that begin with one of them have public variants. */
  readonly prefixes: readonly string[]
}

/** The only files that a bucket accepts, judged by their bytes. */
export interface AcceptedImages {
  /** Media types, such as `image/jpeg`. */
  readonly types: readonly string[]
  readonly bytesMax: number
  /** The pixels of all frames together. */
  readonly pixelsMax: number
}

export interface Tag {
  readonly key: string
  readonly value: string
}

/** An object matches if it meets every condition. A bucket has no noncurrent versions or delete markers, so those actions find nothing. */
export interface LifecycleRule {
  readonly id: string
  readonly enabled: boolean
  /** How the client wrote the conditions, if not directly in the filter. Clients compare that with what they read. */
  readonly filterForm?: 'And' | 'Prefix' | undefined
  readonly prefix?: string | undefined
  readonly tags?: readonly Tag[] | undefined
  /** Both bounds are exclusive. */
  readonly sizeAboveBytes?: number | undefined
  readonly sizeBelowBytes?: number | undefined
  readonly expireAfterDays?: number | undefined
  /** In ms since 1970. From then on, objects of any age expire. */
  readonly expireAtMs?: number | undefined
  readonly abortAfterDays?: number | undefined
  readonly noncurrentDays?: number | undefined
  readonly noncurrentVersionsKept?: number | undefined
  readonly expiresDeleteMarkers?: boolean | undefined
}

/** How an origin is read, as far as that differs from the defaults. Each field is an option of `bucket origin`. */
export interface OriginOptions {
  readonly prefix?: string | undefined
  readonly followLinks?: boolean | undefined
  readonly nameEncoding?: string | undefined
  /** Default: true for a directory. */
  readonly excludeHidden?: boolean | undefined
  readonly hiddenImages?: boolean | undefined
  readonly layout?: 'rails' | undefined
  readonly acls?: boolean | undefined
  /** @internal */
  readonly public?: boolean | undefined
  readonly ignoreEtags?: boolean | undefined
}

/** The old place of a bucket's objects, from which it fetches the names that it has never had. */
export interface BucketOrigin {
  /** An absolute directory, or `s3://bucket/folder/`. */
  readonly source: string
  readonly endpoint?: string | undefined
  readonly region?: string | undefined
  /** An entry of the directory. Without it, the directory counts as not mounted. */
  readonly witness?: string | undefined
  readonly options?: OriginOptions | undefined
  /** The time in the version of every fetched copy, which is before the origin was set. */
  readonly versionMs: number
  /** When the command was last run, perhaps with other credentials. */
  readonly changedAtMs: number
  /** The rate of the copy in the background. */
  readonly bytesPerSecond: number
  readonly allowsPartialListings: boolean
  /** @internal How many files the origin has according to the last command. It replaces the highest count so far. */
  readonly expectedFiles?: number | undefined
  /** @internal Without it, every upload and delete supersedes the origin's file, even a later one. */
  readonly comparesDates?: boolean | undefined
  /** Set once the background copy has ended. Reads then fetch only names that the origin may not have listed. */
  readonly copiedAtMs?: number | undefined
}

/** Which changes of a bucket are reported. The URL and the secret are not in the snapshot. */
export interface BucketEvents {
  /** The id of the target in the queue of events. It stays the same when the URL changes. */
  readonly id: string
  /** The scheme, host and port of the URL. */
  readonly receiver: string
  readonly prefix: string
  readonly suffix: string
  readonly kinds: readonly EventKind[]
  readonly format: 's3' | 'minio'
  /** Grows with each change of the URL, the secret or the header `Authorization`. */
  readonly revision: number
  /** Whether the requests have the header `Authorization`. */
  readonly hasAuthorization?: true
}

/** What the manager of a bucket can set. schema/bucket-settings.ts has the limits. */
export interface BucketSettings {
  /** Anybody may read the objects whose attribute `acl` is this id. It is random, so no metadata from before the setting has it. */
  readonly objectAcls?: { readonly id: string } | undefined
  /** @internal Only with `objectAcls`. Anybody may also read the objects that have no ACL and match one of these patterns. */
  readonly keptPublic?: readonly string[] | undefined
  /** @internal The `versionMs` of the origin that the bucket had when it got `keptPublic`. */
  readonly keptOriginMs?: number | undefined
  readonly cors: readonly CorsRule[]
  readonly tags?: readonly Tag[] | undefined
  readonly lifecycle?: readonly LifecycleRule[] | undefined
  /** The ETags that new objects have in S3 and the image server. Default: those of the stores, which are opaque. */
  readonly etags?: 'md5' | undefined
  /** Query strings of the variants to generate after each upload. They replace the presets of the server. */
  readonly presets?: readonly string[] | undefined
  /** How long caches may keep a public object or variant without a Cache-Control of its own. It replaces the time of the shard. */
  readonly maxAgeSeconds?: number | undefined
  /** The name of the watermark on its public variants. */
  readonly requiredMark?: string | undefined
  /** Uploads are refused if the objects and the unfinished uploads would have more bytes. Only the operator sets it. */
  readonly quotaBytes?: number | undefined
  /** @internal Leading slashes are no part of a key: see normalKeyOf(). With `true`, repeated slashes inside it stay. Only the operator sets it. */
  readonly stripsSlashes?: true | 'repeated' | undefined
  /** Default: any file. Objects that are stored already are not affected. */
  readonly acceptedImages?: AcceptedImages | undefined
  readonly publicAccess?: PublicAccess | undefined
  /** While it is set, no original is public, and a signature that covers a variant opens only that variant. */
  readonly publicVariants?: PublicVariants | undefined
  /** Only the operator sets it. */
  readonly origin?: BucketOrigin | undefined
  /** Set when the origin is removed: the history before this time may lack objects that were only there. */
  readonly movedUntilMs?: number | undefined
  /** Only the operator sets it. */
  readonly events?: BucketEvents | undefined
}

/** Shards with one namespace and one access list. The lists of these shards do not apply to its photos. */
export interface NamedBucket extends BucketSettings {
  readonly name: string
  /** The stores keep its photos under this. A later bucket with the same name gets another one. */
  readonly namespace: string
  /** Set while it is closed to uploads, because it is being deleted. */
  readonly closingId?: string | undefined
  readonly shards: readonly Shard[]
  /** For each of its shards by id, also for one that the model has lost: when it starts to accept uploads, in ms since 1970. */
  readonly writableAtMs: ReadonlyMap<string, number>
  readonly access: ShardAccess
  /** By name. Absent if it has none. */
  readonly limitedKeys?: ReadonlyMap<string, LimitedKey> | undefined
  /** Who has granted its anonymous access. It decides nothing: `access` and `publicAccess` have the sum. */
  readonly grants?: PublicGrants | undefined
  readonly createdAtMs: number
}

const bucketsByNamespace = new WeakMap<object, ReadonlyMap<string, NamedBucket>>()

/** The bucket that a name in the stores belongs to. Undefined outside of namespaces, and in one that no bucket has. */
export function bucketOfName(
  { buckets }: Pick<ClusterSnapshot, 'buckets'>,
  storedName: string,
): NamedBucket | undefined {
  const namespace = namespaceInName(storedName)
  if (namespace === undefined) return undefined
  let index = bucketsByNamespace.get(buckets)
  if (index === undefined) {
    index = new Map([...buckets.values()].map((bucket) => [bucket.namespace, bucket]))
    bucketsByNamespace.set(buckets, index)
  }
  return index.get(namespace)
}

export interface QueueAddresses {
  readonly key: string
  readonly servers: readonly { readonly host: string; readonly port: number }[]
}

export interface DaemonEntry {
  /** The name of its znode under `/daemons`. */
  readonly id: string
  readonly kind: 'coordinator' | 'replicator' | 'store'
  readonly hostname: string
  readonly pid: number
  readonly startedAtMs: number
  /** Undefined also if it is a loopback address of another machine. */
  readonly url: string | undefined
  readonly packageVersion: string
  /** @internal Its protocol number. */
  readonly protocol?: number | undefined
  /** The id of the member that runs it. */
  readonly machine?: string | undefined
}

/** How Backpack is run: as one `backpack start`, as one on each machine of a cluster, or as separate daemons. */
export const setups = ['server', 'member', 'daemons'] as const

export type Setup = (typeof setups)[number]

/** The id of this machine, if it is a member of a cluster. */
export function ownMachineId({ servers }: Pick<ClusterSnapshot, 'servers'>): string | undefined {
  return [...servers.values()].find(({ localDirectory }) => localDirectory !== undefined)?.machine?.id
}

/** The program to name in advice about a command that both have, such as `key create`. */
export function programFor({ setup }: Pick<ClusterSnapshot, 'setup'>): 'backpack' | 'backpack-cluster' {
  return setup === 'daemons' ? 'backpack-cluster' : 'backpack'
}

export interface ClusterSnapshot {
  /**
   * The setup as the reader of the tree sees it. It is 'daemons' whenever `backpack start` has no store on this machine, for example
   * before its first disk is recorded, or after the machine was removed from its cluster.
   */
  readonly setup: Setup
  readonly servers: ReadonlyMap<string, ServerNode>
  /** The absolute data directory of a server or a member. Undefined for a cluster of separate daemons. */
  readonly dataDirectory?: string | undefined
  readonly shards: ReadonlyMap<string, Shard>
  readonly buckets: ReadonlyMap<string, NamedBucket>
  /** Grows with every change of `buckets`. Undefined while there has never been a bucket. */
  readonly modelVersion?: number | undefined
  /** How long stores keep deleted and overwritten objects. Undefined if that was never set. */
  readonly retention?: Retention | undefined
  /** Undefined while `/queue` is missing or unreadable. */
  readonly queue: QueueAddresses | undefined
  readonly daemons: readonly DaemonEntry[]
  /** Who may administer: 'open' when there is no admin ACL. */
  readonly adminAccess: ShardAccess
  /** The keys that may only read metrics, by name. Absent if there are none. */
  readonly metricsKeys?: ReadonlyMap<string, LimitedKey> | undefined
  /** Permanently true once a one-process server has had a key. Shard addresses and new buckets are then closed. */
  readonly requiresKeys: boolean
  /** @internal Whether an admin or a named bucket has a key, or keys are required. No bucket should be open then. */
  readonly hasKeys?: true
  /** The parts of the tree that could not be used, in sentences. Their last usable values stay in use. */
  readonly problems: readonly string[]
}

/** The flags in a bucket's list: `read`, `read, write` or `read, write, unsigned`. Every listed user may read. */
export function describeFlags(flags: number): string {
  const words = ['read']
  if ((flags & aclFlags.write) !== 0) words.push('write')
  if ((flags & aclFlags.unsigned) !== 0) words.push('unsigned')
  return words.join(', ')
}

/** The flags in the admin list: `admin`, `admin, unsigned` or `nothing`. Only the admin flag gives access. */
export function describeAdminFlags(flags: number): string {
  if ((flags & aclFlags.admin) === 0) return 'nothing'
  return (flags & aclFlags.unsigned) === 0 ? 'admin' : 'admin, unsigned'
}
