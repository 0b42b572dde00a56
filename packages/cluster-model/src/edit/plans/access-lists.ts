// All access lists of a model, for edits that change several of them, and the rules of a model that requires keys.
import { createHash, randomBytes } from 'node:crypto'
import { Secret } from '@backpack/protocol'
import { hasKeys, programOfModel, requiresKeys } from '../../watch/build-snapshot.js'
import { aclFlags, reservedUser } from '../../cluster-snapshot.js'
import { nameOfStoredKey, storedKeysIn } from '../../limited-keys.js'
import { conflictsOf } from '../../private-originals.js'
import {
  revokedKeysMax,
  type ShardAclEntry,
  type BucketEntry,
  type BucketsMap,
} from '../../schema/acl-schemas.js'
import { bucketsMapCodec, shardAclCodec } from '../../znode-codec.js'
import { treePaths } from '../../znode-paths.js'
import type { BucketModel, ClusterModel, PresentAcl } from '../read-model.js'
import { type PlannedWrite, refuse } from './edit-plan.js'

export type AccessList = ShardAclEntry['acl']
type ListEntry = AccessList[number]

/** 40 characters, like a secret key of AWS. None of them needs quoting. */
export function generateToken(): Secret {
  return new Secret(randomBytes(20).toString('hex'))
}

/** Identifies a pair of access key and secret key without disclosing the secret. */
export function keyDigest({ user, token }: Pick<ListEntry, 'user' | 'token'>): string {
  return createHash('sha256').update(`${user}\n${token.reveal()}`).digest('hex').slice(0, 32)
}

/** Replaces the user's entry in place, or appends it. */
export function withEntry(list: AccessList, entry: ListEntry): AccessList {
  return [...new Map(list.map((each) => [each.user, each])).set(entry.user, entry).values()]
}

/** The entry that closes a shard or bucket of a model that requires keys. Undefined for any other model. */
export function reservedEntryOf(model: ClusterModel): ListEntry | undefined {
  if (!requiresKeys(model)) return undefined
  const present = adminListOf(model).find(({ user }) => user === reservedUser)
  return { user: reservedUser, token: present?.token ?? generateToken(), flags: aclFlags.write }
}

/** Makes a list private while it has no other user. An empty list would admit everybody. */
export function closingEntryOf(model: ClusterModel): ListEntry {
  return reservedEntryOf(model) ?? { user: reservedUser, token: generateToken(), flags: aclFlags.write }
}

/** The users that a new bucket starts with, besides the `given` ones: none, unless the model has keys. */
export function initialUsersOf(model: ClusterModel, given: readonly unknown[]): AccessList {
  if (!hasKeys(model)) return []
  const writers = adminListOf(model)
    .filter(({ user, flags }) => user !== '*' && (flags & aclFlags.admin) !== 0)
    .map(({ user, token }) => ({ user, token, flags: aclFlags.write }))
  const hasUsers = writers.length + given.length > 0
  return hasUsers && !requiresKeys(model) ? writers : withEntry(writers, closingEntryOf(model))
}

export function refuseReservedUser(user: string): void {
  if (user === reservedUser) refuse(`The user ${reservedUser} is reserved for the admin command`)
}

/** The names of the limited keys, also of those that this version cannot use. */
export function limitedNamesOf({ adminAcl, buckets }: ClusterModel): ReadonlySet<string | undefined> {
  const fields = [...(buckets?.values() ?? [])].map(({ limitedKeys }) => limitedKeys)
  if (typeof adminAcl === 'object') fields.push(adminAcl.metrics_keys)
  return new Set(fields.flatMap(storedKeysIn).map(nameOfStoredKey))
}

/**
 * One reason for each entry that must not enter a list. With a revoked secret, the links that it has signed would work again. A limited
 * key would lose its limits.
 */
export function findRevoked(
  model: ClusterModel,
  entries: readonly Pick<ListEntry, 'user' | 'token'>[],
): string[] {
  const { adminAcl } = model
  const limited = limitedNamesOf(model)
  const revoked = new Set(typeof adminAcl === 'object' ? adminAcl.revoked_keys : [])
  const users = entries.filter((entry) => limited.has(entry.user) || revoked.has(keyDigest(entry)))
  return [...new Set(users.map(({ user }) => user))].map((user) =>
    limited.has(user)
      ? `Key ${JSON.stringify(user)} already exists, and its limits cannot be changed: choose another name, or revoke it first`
      : `This secret of key ${JSON.stringify(user)} was revoked: use a new one, such as from "openssl rand -hex 32"`,
  )
}

export function refuseRevoked(...args: Parameters<typeof findRevoked>): void {
  const reasons = findRevoked(...args)
  if (reasons.length > 0) refuse(...reasons)
}

/** Every edit of the buckets passes here. Refuses one that gives a bucket public variants or object ACLs beside any other anonymous access. */
export function refuseExposure(model: ClusterModel, wanted: BucketsMap): void {
  const program = programOfModel(model)
  for (const [name, entry] of wanted) {
    const before = model.buckets?.get(name)
    // What is there already must not block the edits that remove it.
    const known = before === undefined ? [] : conflictsOf(name, before, program).map(({ what }) => what)
    const added = conflictsOf(name, entry, program).find(({ what }) => !known.includes(what))
    if (added === undefined) continue
    if (before?.objectAcls !== undefined)
      refuse(
        `Bucket ${name} has object ACLs, so it cannot have a public policy, ACL or prefix, the user *, --public-read or separate variants. ` +
          'To publish an object, give it the ACL public-read',
      )
    refuse(
      before?.publicVariants === undefined || entry.objectAcls !== undefined
        ? `Anybody can ${added.what}. First run: ${added.remedy}`
        : `Bucket ${name} keeps its originals private, so it cannot have a public policy, ACL or prefix, the user * or --public-read. ` +
            `To publish the originals with their metadata, first run: ${program} bucket variants ${name} --off`,
    )
  }
}

/** A mutable copy of the lists. A shard list that cannot be parsed is left out: it admits nobody, and is never overwritten. */
export class AccessLists {
  readonly #model: BucketModel
  readonly #reserved: ListEntry
  readonly #shards = new Map<string, ShardAclEntry>()
  readonly buckets: Map<string, BucketEntry>
  admin: ShardAclEntry

  constructor(model: BucketModel) {
    if (model.adminAcl === 'unreadable')
      refuse(`${treePaths.adminAcl} cannot be parsed: correct it, or restore the model from a backup`)
    this.#model = model
    this.#reserved = closingEntryOf(model)
    this.admin = model.adminAcl ?? { acl: [] }
    this.buckets = new Map(model.buckets)
    for (const [id, acl] of model.acls) if (acl !== 'unreadable') this.#shards.set(id, acl ?? { acl: [] })
  }

  /** The model with the changes to the admin list and the buckets. */
  get model(): BucketModel {
    return { ...this.#model, adminAcl: this.admin, buckets: this.buckets }
  }

  entriesOf(user: string): ListEntry[] {
    return [this.admin, ...this.#shards.values(), ...this.buckets.values()].flatMap(({ acl }) =>
      acl.filter((entry) => entry.user === user),
    )
  }

  /** Sets the flag and closes the shard addresses. Users that an operator has given a shard stay. */
  requireKeys(): void {
    const admin = { ...this.#reserved, flags: aclFlags.write | aclFlags.admin }
    this.admin = { ...this.admin, acl: withEntry(this.admin.acl, admin), requires_keys: true }
    for (const [id, shard] of this.#shards)
      this.#shards.set(id, { ...shard, acl: withEntry(shard.acl, this.#reserved) })
  }

  /** Makes an open bucket private, without giving it a key. */
  close(name: string): void {
    this.changeBucket(name, ({ acl }) => ({ acl: this.nonEmpty(acl) }))
  }

  /** Adds or replaces a user. An open bucket becomes private. */
  allow(name: string, entry: ListEntry): void {
    const closing = this.admin.requires_keys === true ? [this.#reserved] : []
    this.changeBucket(name, ({ acl }) => ({ acl: withEntry(acl.length === 0 ? closing : acl, entry) }))
  }

  changeBucket(name: string, change: (bucket: BucketEntry) => Partial<BucketEntry>): void {
    const bucket = this.buckets.get(name)
    if (bucket !== undefined) this.buckets.set(name, { ...bucket, ...change(bucket) })
  }

  /** Changes the user's entry in every list. Undefined removes it. */
  changeUser(user: string, change: (entry: ListEntry) => ListEntry | undefined): void {
    const changed = <Owner extends { acl: AccessList }>(owner: Owner, flags = 0): Owner => {
      if (!owner.acl.some((entry) => entry.user === user)) return owner
      const acl = owner.acl.flatMap((entry) => (entry.user === user ? (change(entry) ?? []) : entry))
      return { ...owner, acl: this.nonEmpty(acl, flags) }
    }
    this.admin = changed(this.admin, aclFlags.admin)
    for (const [id, shard] of this.#shards) this.#shards.set(id, changed(shard))
    for (const [name, bucket] of this.buckets) this.buckets.set(name, changed(bucket))
  }

  /** An empty list would admit everybody, so the reserved user takes the place of the last one. */
  nonEmpty(list: AccessList, flags = 0): AccessList {
    return list.length > 0 ? list : [{ ...this.#reserved, flags: this.#reserved.flags | flags }]
  }

  /** Records the user's current secrets as revoked, except the one with the digest `except`. Returns whether there were any. */
  revokeSecrets(user: string, except?: string): boolean {
    const provisioned = (this.admin.provisioned_keys ?? []).filter((key) => key.user === user)
    const digests = [...this.entriesOf(user).map(keyDigest), ...provisioned.map(({ digest }) => digest)]
    const added = digests.filter((digest) => digest !== except)
    if (added.length > 0) this.recordRevoked(added)
    return added.length > 0
  }

  /** No release then puts a key with one of these digests into a list. */
  recordRevoked(added: readonly string[]): void {
    const revoked = [...new Set([...(this.admin.revoked_keys ?? []), ...added])]
    if (revoked.length > revokedKeysMax) {
      refuse(
        `The model records at most ${revokedKeysMax} revoked keys: remove the oldest from revoked_keys in ${treePaths.adminAcl}, or use "bucket deny"`,
      )
    }
    this.admin = { ...this.admin, revoked_keys: revoked }
  }

  /**
   * Revocations come first, because the writes that follow remove the secrets that they are computed from. The admin list comes
   * last: once it says that keys are required or that a key is provisioned, the other lists are complete.
   */
  writes(): PlannedWrite[] {
    const { adminAcl, acls, buckets } = this.#model
    const before = typeof adminAcl === 'object' ? adminAcl : { acl: [] }
    const revoking = { ...before, revoked_keys: this.admin.revoked_keys }
    refuseExposure(this.#model, this.buckets)
    const data = bucketsMapCodec.encode(this.buckets)
    return [
      ...writeAcl(treePaths.adminAcl, before, revoking),
      ...[...this.#shards].flatMap(([id, shard]) => writeAcl(treePaths.shardAcl(id), acls.get(id), shard)),
      ...(data.equals(bucketsMapCodec.encode(buckets ?? new Map()))
        ? []
        : [{ path: treePaths.bucketsMap, data }]),
      ...writeAcl(treePaths.adminAcl, revoking, this.admin),
    ]
  }
}

/** Empty if nothing changes. */
export function writeAcl(path: string, present: PresentAcl, wanted: ShardAclEntry): PlannedWrite[] {
  const data = shardAclCodec.encode(wanted)
  const isSame = present !== 'unreadable' && data.equals(shardAclCodec.encode(present ?? { acl: [] }))
  return isSame ? [] : [{ path, data }]
}

function adminListOf({ adminAcl }: ClusterModel): AccessList {
  return typeof adminAcl === 'object' ? adminAcl.acl : []
}
