// The plan to import a bucket file: who may use which shard, the limits of the shards, and the shards that are missing. Its messages
// never show a token. Pure.
import { aclFlags, describeAdminFlags, describeFlags } from '../../cluster-snapshot.js'
import type { ShardAclEntry } from '../../schema/acl-schemas.js'
import type { ShardEntry, ShardSize, ShardsMap } from '../../schema/znode-schemas.js'
import { shardAclCodec, shardSizeCodec, shardsMapCodec } from '../../znode-codec.js'
import { treePaths } from '../../znode-paths.js'
import { findRevoked, reservedEntryOf, withEntry } from './access-lists.js'
import { type BucketModel, type Initialised, type PresentAcl, requireInitialised } from '../read-model.js'
import { type EditPlan, listIds, type PlannedWrite, refuse } from './edit-plan.js'
import { describeMadeShard, refuseCapacity, refuseNodes } from './shards.js'
import type { Bucket, BucketFile } from './bucket-file.js'
import { warnOfSharedHosts, warnOfSingleNode } from './shard-warnings.js'
import { formatSize } from '../../schema/format-size.js'

const usersShownMax = 10

export interface ImportBucketsRequest {
  readonly file: BucketFile
  /** The size of each node of missing shards, which are created read-only. Undefined: missing shards are refused. */
  readonly capacityBytes?: number | undefined
  /** Allows new nodes for an existing shard and a new ACL in place of an unreadable one. Both are refused otherwise. */
  readonly update?: boolean | undefined
}

type Model = Initialised<BucketModel>

export function planImportBuckets(given: BucketModel, request: ImportBucketsRequest): EditPlan {
  const model = requireInitialised(given)
  const { buckets, admin, faults } = keepClosed(request.file, model)
  const changes = buckets.map((bucket) => changeOf(bucket, model, request))
  const shards: ShardsMap = new Map([
    ...model.shards,
    ...changes.flatMap(({ id, entry }) => (entry === undefined ? [] : [[id, entry] as const])),
  ])
  const reasons = [
    ...faults,
    ...findRevoked(model, [...buckets.flatMap(({ rules }) => rules.acl), ...(admin?.acl ?? [])]),
    ...(request.capacityBytes === undefined ? [] : refuseCapacity(request.capacityBytes)),
    ...changes.flatMap((change) => change.reasons),
    ...refuseUnreadable(model.adminAcl, treePaths.adminAcl, admin === undefined || request.update === true),
    // The new map counts, because two shards may exchange their nodes.
    ...changes.flatMap(({ id, entry }) => {
      return entry === undefined ? [] : refuseNodes({ ...model, id, nodes: entry.nodes, shards })
    }),
  ]
  if (reasons.length > 0) refuse(...reasons)
  const adminPlan = planAdminAcl(model.adminAcl, admin)
  const mapWrite = { path: treePaths.shardsMap, data: shardsMapCodec.encode(shards) }
  return {
    // The map comes last: nobody may see a new shard before its ACL is there.
    writes: [
      ...adminPlan.writes,
      ...changes.flatMap(({ writes }) => writes),
      ...(changes.some(({ entry }) => entry !== undefined) ? [mapWrite] : []),
    ],
    done: [...changes.flatMap(({ done }) => done), ...adminPlan.done],
    warnings: [...changes.flatMap(({ warnings }) => warnings), ...adminPlan.warnings],
  }
}

/** In a model that requires keys, every list keeps the reserved user, and the admin list its flag. */
function keepClosed(file: BucketFile, model: Model): BucketFile {
  const reserved = reservedEntryOf(model)
  if (reserved === undefined) return file
  const admin = { ...reserved, flags: aclFlags.write | aclFlags.admin }
  return {
    ...file,
    buckets: file.buckets.map(({ rules, ...bucket }) => ({
      ...bucket,
      rules: { ...rules, acl: withEntry(rules.acl, reserved) },
    })),
    admin: file.admin && { acl: withEntry(file.admin.acl, admin), requires_keys: true },
  }
}

/** What the import changes in the shard of one bucket. */
interface BucketChange {
  readonly id: string
  /** Undefined: the shard's entry in the map stays as it is. */
  readonly entry: ShardEntry | undefined
  readonly writes: readonly PlannedWrite[]
  readonly done: readonly string[]
  readonly warnings: readonly string[]
  readonly reasons: readonly string[]
}

function changeOf({ id, nodes, rules }: Bucket, model: Model, request: ImportBucketsRequest): BucketChange {
  const { capacityBytes, update = false } = request
  const path = treePaths.shardAcl(id)
  const acl = model.acls.get(id)
  const shard = shardChange({ id, nodes }, model.shards.get(id), request)
  const risks = [...warnOfSharedHosts(id, nodes, model.servers), ...warnOfSingleNode(id, nodes)]
  const size = shard.isNew ? sizeWrites(id, model.sizes.get(id), capacityBytes) : []
  return {
    id,
    entry: shard.entry,
    writes: [...size, ...aclWrites(path, acl, rules)],
    done: [...shard.done, `Bucket ${id}: ${describeRules(rules)}`],
    warnings: [
      ...(shard.entry === undefined ? [] : risks),
      ...warnOfReplaced(acl, path),
      ...warnOfRules(`bucket ${id}`, rules),
    ],
    reasons: [...shard.reasons, ...refuseUnreadable(acl, path, update)],
  }
}

interface ShardChange {
  readonly entry: ShardEntry | undefined
  readonly isNew: boolean
  readonly done: readonly string[]
  readonly reasons: readonly string[]
}

function shardChange(
  { id, nodes }: Pick<Bucket, 'id' | 'nodes'>,
  present: ShardEntry | undefined,
  { capacityBytes, update = false }: ImportBucketsRequest,
): ShardChange {
  const none: ShardChange = { entry: undefined, isNew: false, done: [], reasons: [] }
  if (present === undefined) {
    if (capacityBytes === undefined) {
      const reason = `There is no shard ${id}: create it on stores ${listIds(nodes)} first, or give a size for missing shards`
      return { ...none, reasons: [reason] }
    }
    const entry = { nodes: [...nodes], read_only: true }
    return { ...none, entry, isNew: true, done: [describeMadeShard({ id, nodes, capacityBytes })] }
  }
  if (sameNodes(present.nodes, nodes)) return none
  const differ = `Shard ${id} has stores ${listIds(present.nodes)}, the file says ${listIds(nodes)}`
  if (!update) return { ...none, reasons: [`${differ}: correct the file, or update the shard`] }
  const moved = `Shard ${id} has stores ${listIds(nodes)} now, it had ${listIds(present.nodes)}`
  return { ...none, entry: { ...present, nodes: [...nodes], leaving: undefined }, done: [moved] }
}

function sizeWrites(id: string, present: ShardSize | undefined, capacityBytes = 0): PlannedWrite[] {
  if (present?.capacity === capacityBytes && present.current === 0) return []
  const size = { ...present, capacity: capacityBytes, current: 0 }
  return [{ path: treePaths.shardSize(id), data: shardSizeCodec.encode(size) }]
}

function aclWrites(path: string, present: PresentAcl, rules: ShardAclEntry): PlannedWrite[] {
  if (typeof present === 'object' && sameRules(present, rules)) return []
  // Fields that other tools have written stay.
  const existing = typeof present === 'object' ? present : {}
  return [{ path, data: shardAclCodec.encode({ ...existing, ...rules }) }]
}

function planAdminAcl(present: PresentAcl, admin: BucketFile['admin']): EditPlan {
  if (admin === undefined) return { writes: [], done: [], warnings: [] }
  const path = treePaths.adminAcl
  return {
    writes: aclWrites(path, present, admin),
    done: [`Administration: ${describeAdmin(admin)}`],
    warnings: [...warnOfReplaced(present, path), ...warnOfAdmin(admin)],
  }
}

function refuseUnreadable(present: PresentAcl, path: string, allowed: boolean): string[] {
  if (present !== 'unreadable' || allowed) return []
  return [`${path} cannot be parsed: correct it, or use --update to replace it from the file`]
}

function warnOfReplaced(present: PresentAcl, path: string): string[] {
  return present === 'unreadable' ? [`${path} could not be parsed and was replaced`] : []
}

function sameNodes(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((id) => other.includes(id))
}

/** Example: `users * (read, unsigned), writer (read, write); at most 1gb and 1000 blobs on each node`. */
export function describeRules({
  acl,
  'max-size': maxSize = 0,
  'max-key-num': maxKeys = 0,
}: ShardAclEntry): string {
  const limits = [...(maxSize > 0 ? [formatSize(maxSize)] : []), ...(maxKeys > 0 ? [`${maxKeys} blobs`] : [])]
  return [
    describeAcl(acl),
    ...(limits.length === 0 ? [] : [`at most ${limits.join(' and ')} on each store`]),
  ].join('; ')
}

/** Administration is never open to everybody: without an ACL the gateway does not offer it. */
export function describeAdmin({ acl }: ShardAclEntry): string {
  return acl.length === 0
    ? 'no access through the gateway, because there is no ACL'
    : describeUsers(acl, describeAdminFlags)
}

function describeAcl(acl: ShardAclEntry['acl']): string {
  return acl.length === 0 ? 'open to everybody, because there is no ACL' : describeUsers(acl, describeFlags)
}

function describeUsers(acl: ShardAclEntry['acl'], wordsOf: (flags: number) => string): string {
  const shown = acl.slice(0, usersShownMax).map(({ user, flags }) => `${user} (${wordsOf(flags)})`)
  const more = acl.length > shown.length ? ` and ${acl.length - shown.length} more` : ''
  return `users ${shown.join(', ')}${more}`
}

/** Warns of rules in a bucket's ACL that are allowed, but seldom intended. Example of `noun`: `bucket 1`. */
export function warnOfRules(noun: string, { acl }: ShardAclEntry): string[] {
  return acl.flatMap(({ user, flags }) => {
    const warnings: string[] = []
    if (has(flags, 'write') && has(flags, 'unsigned')) {
      const may = describeFlags(flags & ~aclFlags.unsigned)
      warnings.push(`${whoever(user)} may ${may} in ${noun} without a signature`)
    }
    if (has(flags, 'admin')) {
      const flag = `Flag ${aclFlags.admin} of user ${user}`
      warnings.push(`${flag} has no effect in ${noun}: it applies only in the admin list`)
    }
    return warnings
  })
}

/** As warnOfRules(), for the admin ACL. There only the admin flag gives access. */
export function warnOfAdmin({ acl }: ShardAclEntry): string[] {
  const admins = acl.filter(({ flags }) => has(flags, 'admin'))
  if (acl.length > 0 && admins.length === 0) {
    return [`No user of the admin ACL has flag ${aclFlags.admin}: nobody may administer`]
  }
  return admins
    .filter(({ flags }) => has(flags, 'unsigned'))
    .map(({ user }) => `${whoever(user)} may administer without a signature`)
}

function has(flags: number, flag: keyof typeof aclFlags): boolean {
  return (flags & aclFlags[flag]) !== 0
}

function whoever(user: string): string {
  return user === '*' ? 'Everybody' : `Anyone who uses the name ${user}`
}

/** Whether both have the same users, tokens, flags and limits. */
export function sameRules(one: ShardAclEntry, other: ShardAclEntry): boolean {
  return comparable(one) === comparable(other)
}

/** The text contains the tokens. Use it only to compare. */
function comparable({ acl, flags = 0, ...limits }: ShardAclEntry): string {
  const entries = acl.map(({ user, token, flags: own }) => [user, token.reveal(), own])
  return JSON.stringify([entries, flags, limits['max-size'] ?? 0, limits['max-key-num'] ?? 0])
}
