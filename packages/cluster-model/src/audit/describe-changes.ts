// Derives the events of an edit from the znodes before and after it, so that no edit has to report itself. Pure.
import { parseJson } from '@backpack/system'
import { isDeepStrictEqual } from 'node:util'
import * as z from 'zod'
import { aclFlags, describeAdminFlags, describeFlags, reservedUser } from '../cluster-snapshot.js'
import { describeKeyLimits, limitedKeysIn } from '../limited-keys.js'
import { migrateBuckets } from '../schema/migrate-buckets.js'
import { treePaths } from '../znode-paths.js'
import type { AuditEvent } from './audit-format.js'

/** The content of znodes, by path. */
export type Znodes = ReadonlyMap<string, Buffer>

type Fields = Readonly<Record<string, unknown>>
type Place = Pick<AuditEvent, 'bucket' | 'shard'>

/** A bucket, the access list of a shard, or the admin list. */
interface Owner {
  readonly place: Place
  readonly users: ReadonlyMap<string, { readonly token: string; readonly rights: string }>
  readonly settings: Fields
}

const shardAclPrefix = treePaths.shardAcl('')
const layoutPaths: readonly string[] = [
  treePaths.serversMap,
  treePaths.shardsMap,
  treePaths.queue,
  treePaths.removedBuckets,
]

/** Every other field is a setting, so a new one is logged unless it is added here. */
const unloggedFields: ReadonlySet<string> = new Set([
  'originKey',
  'eventTarget',
  'eventAuthorization',
  'acl',
  'closingId',
  'createdAtMs',
  'grants',
  'grows',
  'limitedKeys',
  'metrics_keys',
  'provisionedKeys',
  'provisioned_keys',
  'revoked_keys',
  'shards',
])

const fieldsSchema = z.record(z.string(), z.unknown()).catch({})
const aclSchema = z.array(z.object({ user: z.string(), token: z.string(), flags: z.number() })).catch([])

/** All znodes but those that say where the photos are. */
export function isAudited(path: string): boolean {
  return !layoutPaths.includes(path) && !path.startsWith(treePaths.shardSize(''))
}

export function isShardAcl(path: string): boolean {
  return path.startsWith(shardAclPrefix)
}

/** A key counts as created or removed by the access lists that are given. What cannot be parsed counts as empty. */
export function describeChanges(before: Znodes, after: Znodes): AuditEvent[] {
  const old = ownersOf(before)
  const now = ownersOf(after)
  const oldKeys = keysOf(old)
  const newKeys = keysOf(now)
  const events: AuditEvent[] = []
  for (const key of newKeys) if (!oldKeys.has(key)) events.push({ action: 'key-created', key })
  for (const key of oldKeys) if (!newKeys.has(key)) events.push({ action: 'key-removed', key })
  for (const id of union(old.keys(), now.keys())) events.push(...changesOfOwner(old.get(id), now.get(id)))
  for (const path of union(before.keys(), after.keys())) {
    if (hasAccessLists(path)) continue
    const from = fieldsOf(before.get(path))
    const to = fieldsOf(after.get(path))
    if (path === treePaths.retention) events.push(...changesOfRetention(from, to, now))
    else events.push(...changesOfSettings(from, to, { action: `${path.slice(1)}-changed` }))
  }
  return events
}

function changesOfRetention(from: Fields, to: Fields, owners: ReadonlyMap<string, Owner>): AuditEvent[] {
  const [before, after] = [from, to].map(({ keepDeletedMs, yields = false, eraseAfterMs }) => ({
    keepDeletedMs,
    yields,
    eraseAfterMs,
  }))
  const events: AuditEvent[] = []
  if (!isDeepStrictEqual(before, after)) events.push({ action: 'retention-changed', before, after })
  const emptiedBefore = fieldsSchema.parse(from['emptied'])
  for (const [namespace, untilMs] of Object.entries(fieldsSchema.parse(to['emptied']))) {
    // A time that has become earlier was corrected.
    if (Number(emptiedBefore[namespace]) >= Number(untilMs)) continue
    const owner = [...owners.values()].find(
      ({ place, settings }) => (settings['namespace'] ?? place.bucket) === namespace,
    )
    events.push({ action: 'trash-emptied', ...owner?.place, details: { namespace, untilMs } })
  }
  return events
}

function changesOfOwner(old: Owner | undefined, now: Owner | undefined): AuditEvent[] {
  const place = (old ?? now)?.place ?? {}
  const events: AuditEvent[] = []
  if (place.bucket !== undefined && now === undefined)
    return [{ action: 'bucket-removed', ...place, before: old?.settings }]
  if (place.bucket !== undefined && old === undefined)
    events.push({ action: 'bucket-created', ...place, after: now?.settings })
  else {
    const [from = { open: true }, to = { open: true }] = [old?.settings, now?.settings]
    events.push(...changesOfSettings(from, to, { action: 'setting-changed', ...place }))
  }
  for (const key of union(old?.users.keys() ?? [], now?.users.keys() ?? [])) {
    const from = old?.users.get(key)
    const to = now?.users.get(key)
    const [before, after] = [from?.rights, to?.rights]
    if (before !== after) {
      const action = from === undefined ? 'access-granted' : to ? 'access-changed' : 'access-removed'
      events.push({ action, ...place, key, before, after })
    }
    if (from && to && from.token !== to.token && key !== '*')
      events.push({ action: 'secret-changed', ...place, key })
  }
  return events
}

function changesOfSettings(from: Fields, to: Fields, event: AuditEvent): AuditEvent[] {
  return [...union(Object.keys(from), Object.keys(to))]
    .filter((setting) => !isDeepStrictEqual(from[setting], to[setting]))
    .map((setting) => ({ ...event, setting, before: from[setting], after: to[setting] }))
}

function hasAccessLists(path: string): boolean {
  return path === treePaths.bucketsMap || path === treePaths.adminAcl || isShardAcl(path)
}

function ownersOf(znodes: Znodes): Map<string, Owner> {
  const owners = new Map<string, Owner>()
  for (const [path, data] of znodes) {
    if (path === treePaths.bucketsMap) {
      const { buckets } = fieldsSchema.parse(migrateBuckets(fieldsOf(data)))
      for (const [bucket, entry] of Object.entries(fieldsSchema.parse(buckets)))
        owners.set(`${path}/${bucket}`, ownerOf({ bucket }, fieldsSchema.parse(entry)))
    } else if (hasAccessLists(path)) {
      const place = isShardAcl(path) ? { shard: path.slice(shardAclPrefix.length) } : {}
      owners.set(path, ownerOf(place, fieldsOf(data)))
    }
  }
  return owners
}

/** An empty list admits everybody, which the log shows as the setting `open`. */
function ownerOf(place: Place, fields: Fields): Owner {
  const acl = aclSchema.parse(fields['acl'])
  const isAdminList = (place.bucket ?? place.shard) === undefined
  const describe = isAdminList ? describeAdminFlags : describeFlags
  const users = new Map<string, { token: string; rights: string }>()
  for (const [user, key] of limitedKeysIn(fields[isAdminList ? 'metrics_keys' : 'limitedKeys']) ?? []) {
    const rights = [
      isAdminList
        ? 'metrics'
        : key.writeOnly === true
          ? 'write'
          : describeFlags(key.write ? aclFlags.write : 0),
      ...describeKeyLimits(key),
    ]
    users.set(user, { token: key.token.reveal(), rights: rights.join(', ') })
  }
  for (const { user, token, flags } of acl)
    if (user !== reservedUser) users.set(user, { token, rights: describe(flags) })
  return { place, users, settings: { ...settingsOf(fields), open: acl.length === 0 } }
}

function settingsOf(fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([field]) => !unloggedFields.has(field)))
}

function fieldsOf(data: Buffer | undefined): Fields {
  return fieldsSchema.parse(data && parseJson(data.toString()))
}

function keysOf(owners: ReadonlyMap<string, Owner>): Set<string> {
  return new Set([...owners.values()].flatMap(({ users }) => [...users.keys()]).filter((key) => key !== '*'))
}

function union(one: Iterable<string>, other: Iterable<string>): Set<string> {
  return new Set([...one, ...other])
}
