// Builds the frozen snapshot that callers see from the content of the tree, and compares snapshots. Pure.
import { excludesPublicAccess, exposuresOf, withoutExposures } from '../private-originals.js'
import { limitedKeysIn, storedKeysIn } from '../limited-keys.js'
import { grantsOf } from '../public-grants.js'
import { settingsOf } from '../schema/bucket-settings.js'
import {
  type AclEntry,
  type ClusterSnapshot,
  type DaemonEntry,
  type LimitedKey,
  type NamedBucket,
  reservedUser,
  type ServerNode,
  type Setup,
  type Shard,
  type ShardAccess,
} from '../cluster-snapshot.js'
import type { ShardAclEntry, BucketEntry, BucketsMap } from '../schema/acl-schemas.js'
import { bucketDigestLength, type Retention, urlOf } from '@backpack/protocol'
import { hash } from 'node:crypto'
import {
  isRunByStart,
  localDirectoryOf,
  type QueueConfig,
  type ServersMap,
  type ShardSize,
  type ShardsMap,
} from '../schema/znode-schemas.js'

export interface ModelContent {
  /** The directory of the file that holds the tree, if it is in one. */
  readonly directory?: string | undefined
  /** The id of the member that reads the tree. */
  readonly machineId?: string | undefined
  readonly servers: ServersMap
  readonly shards: ShardsMap
  /** By shard id. No entry: the size is unknown. */
  readonly sizes: ReadonlyMap<string, ShardSize>
  /** By shard id. No entry: the shard has no ACL. 'unreadable': nobody may use the shard. */
  readonly acls: ReadonlyMap<string, ShardAclEntry | 'unreadable'>
  readonly buckets?: BucketsMap | undefined
  readonly modelVersion?: number | undefined
  readonly retention?: Retention | undefined
  readonly adminAcl: ShardAclEntry | 'unreadable' | undefined
  readonly queue: QueueConfig | undefined
  readonly daemons: readonly DaemonEntry[]
  /** What could not be read from the tree. */
  readonly problems: readonly string[]
}

export function buildSnapshot(content: ModelContent): ClusterSnapshot {
  const servers = new Map(
    [...content.servers].map(([id, address]): [string, ServerNode] => {
      const { host, port, tls, store_uuid: storeUuid, machine } = address
      const localDirectory = localDirectoryOf(address, content.machineId)
      const url = urlOf({ host, port, tls })
      return [
        id,
        Object.freeze({ id, host, port, tls, url, storeUuid, localDirectory, ...(machine && { machine }) }),
      ]
    }),
  )
  const unlisted = unlistedAccessOf(content)
  const shards = new Map(
    [...content.shards].map(([id, { nodes, leaving, read_only, max_age }]): [string, Shard] => {
      const size = content.sizes.get(id)
      const acl = content.acls.get(id)
      const known = nodes.flatMap((node) => servers.get(node) ?? [])
      const shard: Shard = {
        id,
        nodes: Object.freeze(known),
        leaving: leaving && Object.freeze(leaving.flatMap((node) => servers.get(node) ?? [])),
        readOnly: read_only === true,
        ...(isWaiting(content, id) && { isWaiting: true }),
        capacityBytes: size?.capacity,
        followsDisks: size?.follows_disks,
        currentBytes: size?.current ?? 0,
        access: accessOf(acl, unlisted),
        maxAgeSeconds: max_age,
        bucketFlags: acl === undefined || acl === 'unreadable' ? 0 : (acl.flags ?? 0),
        usedBytesMax: acl === 'unreadable' ? undefined : acl?.['max-size'] || undefined,
        blobsMax: acl === 'unreadable' ? undefined : acl?.['max-key-num'] || undefined,
      }
      return [id, Object.freeze(shard)]
    }),
  )
  const metricsKeys = typeof content.adminAcl === 'object' && limitedKeysIn(content.adminAcl.metrics_keys)
  return Object.freeze({
    setup: setupOf(servers),
    servers,
    dataDirectory: hasLocalStores(content) ? content.directory : undefined,
    shards,
    buckets: new Map(
      [...(content.buckets ?? [])].map(([name, entry]) => [
        name,
        bucketOf(name, withoutExposures(entry), shards),
      ]),
    ),
    modelVersion: content.modelVersion,
    retention: content.retention && Object.freeze(content.retention),
    queue: content.queue === undefined ? undefined : freezeQueue(content.queue),
    daemons: Object.freeze([...content.daemons]),
    adminAccess: accessOf(content.adminAcl, unlisted),
    ...(metricsKeys && { metricsKeys }),
    requiresKeys: requiresKeys(content),
    ...(hasKeys(content) && { hasKeys: true }),
    problems: Object.freeze([...content.problems, ...findContradictions(content)]),
  })
}

function setupOf(servers: ReadonlyMap<string, ServerNode>): Setup {
  const own = [...servers.values()].find(({ localDirectory }) => localDirectory !== undefined)
  if (own === undefined) return 'daemons'
  return own.machine === undefined ? 'server' : 'member'
}

export function isWaiting(
  {
    servers,
    shards,
    sizes,
    buckets,
  }: Pick<ModelContent, 'servers' | 'shards' | 'buckets'> & {
    readonly sizes: ReadonlyMap<string, ShardSize | undefined>
  },
  id: string,
): boolean {
  const shard = shards.get(id)
  return (
    shard?.read_only === true &&
    sizes.get(id)?.current === 0 &&
    shard.nodes.length > 0 &&
    shard.nodes.every((node) => servers.get(node)?.machine !== undefined) &&
    ![...(buckets?.values() ?? [])].some((bucket) => bucket.shards.some((each) => each.id === id))
  )
}

interface KeyContent {
  readonly servers: ServersMap | undefined
  readonly adminAcl?: ModelContent['adminAcl']
}

/** An admin list that cannot be parsed may have had the flag, so it counts for a one-process server. */
export function requiresKeys(content: KeyContent): boolean {
  return content.adminAcl === 'unreadable'
    ? hasLocalStores(content)
    : content.adminAcl?.requires_keys === true
}

/** Whether new buckets are private. The lists of shards do not count, because they guard only the plain API and the gateway. */
export function hasKeys(content: KeyContent & Pick<ModelContent, 'buckets'>): boolean {
  const { adminAcl, buckets } = content
  if (adminAcl === 'unreadable' || requiresKeys(content)) return true
  const isKey = ({ user }: { readonly user: string }) => user !== '*' && user !== reservedUser
  return (
    adminAcl?.acl.some(({ user }) => user !== '*') === true ||
    storedKeysIn(adminAcl?.metrics_keys).length > 0 ||
    [...(buckets?.values() ?? [])].some(
      ({ acl, limitedKeys }) => acl.some(isKey) || storedKeysIn(limitedKeys).length > 0,
    )
  )
}

/** Whether this is the model of a one-process server, or of members. */
export function hasLocalStores({ servers }: KeyContent): boolean {
  return [...(servers?.values() ?? [])].some(isRunByStart)
}

/** Like programFor(), for the advice of an edit. */
export function programOfModel(content: KeyContent): 'backpack' | 'backpack-cluster' {
  return hasLocalStores(content) ? 'backpack' : 'backpack-cluster'
}

/** Who may use a shard without a list. The tools of 2013 add such shards even to a model that requires keys. */
function unlistedAccessOf({ adminAcl }: ModelContent): ShardAccess {
  if (typeof adminAcl !== 'object' || adminAcl.requires_keys !== true) return 'open'
  return accessOf({ acl: adminAcl.acl.filter(({ user }) => user === reservedUser) }, 'closed')
}

function bucketOf(name: string, entry: BucketEntry, shards: ReadonlyMap<string, Shard>): NamedBucket {
  const limitedKeys = limitedKeysIn(entry.limitedKeys)
  return Object.freeze({
    name,
    namespace: entry.namespace ?? name,
    closingId: entry.closingId,
    shards: Object.freeze(entry.shards.flatMap(({ id }) => shards.get(id) ?? [])),
    writableAtMs: new Map(entry.shards.map(({ id, writableAtMs = 0 }) => [id, writableAtMs])),
    access: accessOf({ acl: entry.acl }, excludesPublicAccess(entry) ? 'closed' : 'open'),
    ...settingsOf(entry),
    ...(entry.origin && entry.originOptions && { origin: { ...entry.origin, options: entry.originOptions } }),
    ...(entry.events &&
      entry.eventAuthorization !== undefined && {
        events: { ...entry.events, hasAuthorization: true as const },
      }),
    ...(limitedKeys && { limitedKeys }),
    grants: grantsOf(entry),
    createdAtMs: entry.createdAtMs,
  })
}

function accessOf(acl: ShardAclEntry | 'unreadable' | undefined, ifEmpty: ShardAccess = 'open'): ShardAccess {
  if (acl === 'unreadable') return 'closed'
  if (acl === undefined || acl.acl.length === 0) return ifEmpty
  const users = acl.acl.map(({ user, token, flags }): [string, AclEntry] => [
    user,
    Object.freeze({ user, token, flags }),
  ])
  return Object.freeze({ users: new Map(users) })
}

function freezeQueue({ key, servers }: QueueConfig) {
  const addresses = servers.map(({ host, port }) => Object.freeze({ host, port }))
  return Object.freeze({ key, servers: Object.freeze(addresses) })
}

export function findContradictions({
  servers,
  shards,
  buckets,
}: Pick<ModelContent, 'servers' | 'shards' | 'buckets'>): string[] {
  const problems: string[] = []
  const shardOf = new Map<string, string>()
  for (const [id, { nodes }] of shards) {
    for (const node of nodes) {
      if (!servers.has(node)) problems.push(`Shard ${id} names store ${node}, which is unknown`)
      const other = shardOf.get(node)
      if (other !== undefined) problems.push(`Store ${node} is in two shards: ${other} and ${id}`)
      shardOf.set(node, id)
    }
  }
  const ownerOf = new Map<string, string>()
  for (const [name, bucket] of buckets ?? []) {
    const { namespace = name } = bucket
    const other = ownerOf.get(namespace)
    if (other !== undefined) problems.push(`Buckets ${other} and ${name} have the same namespace`)
    ownerOf.set(namespace, name)
    for (const { cause, remedy } of exposuresOf(name, bucket, programOfModel({ servers })))
      problems.push(
        `Bucket ${name} has ${bucket.objectAcls === undefined ? 'public variants' : 'object ACLs'}, so it ignores that anybody may read the originals ${cause}. Run: ${remedy}`,
      )
    for (const { id } of bucket.shards)
      if (!shards.has(id)) problems.push(`Bucket ${name} names shard ${id}, which is unknown`)
  }
  return problems
}

/** After a reconnection everything is read again, usually without a change. */
export function sameSnapshot(one: ClusterSnapshot, other: ClusterSnapshot): boolean {
  return describe(one) === describe(other)
}

function describe({ servers, shards, buckets, adminAccess, ...rest }: ClusterSnapshot): string {
  const accesses = [...[...shards.values()].map(({ access }) => access), adminAccess].map(describeAccess)
  const named = [...buckets.values()].map((bucket) => [describeBucket(bucket), bucket.grants])
  const keys = describeLimited(rest.metricsKeys)
  return JSON.stringify([[...servers.values()], [...shards.values()], accesses, named, rest, keys])
}

/** Changes with every edit of the bucket that affects requests. It leaves out `grants`, of which daemons enforce only the sum. */
export function digestOfBucket(bucket: NamedBucket): string {
  return hash('sha256', JSON.stringify(describeBucket(bucket)), 'base64url').slice(0, bucketDigestLength)
}

function describeBucket({ shards: _, grants: __, writableAtMs, access, ...bucket }: NamedBucket): unknown {
  return [bucket, [...writableAtMs], describeAccess(access), ...describeLimited(bucket.limitedKeys)]
}

function describeLimited(keys: ReadonlyMap<string, LimitedKey> | undefined): unknown[] {
  return [...(keys?.values() ?? [])].map((key) => ({ ...key, token: key.token.reveal() }))
}

/** Secrets hide their text, so tokens are revealed to notice a change. The text is only compared. */
function describeAccess(access: ShardAccess): unknown {
  if (typeof access === 'string') return access
  return [...access.users.values()].map(({ user, token, flags }) => [user, token.reveal(), flags])
}
