// Plans what a one-process server does at its start with the key and the bucket that it is given. The model records what earlier
// starts did, so each step happens once, and what an operator changes afterwards stays.
import type { Secret } from '@backpack/protocol'
import { aclFlags } from '../../cluster-snapshot.js'
import { accessOfGrants, grantsOf, operatorAccessOf } from '../../public-grants.js'
import { provisionedKeysMax } from '../../schema/acl-schemas.js'
import { AccessLists, keyDigest, limitedNamesOf, withEntry } from './access-lists.js'
import { type BucketModel, requireInitialised } from '../read-model.js'
import { type EditPlan, refuse } from './edit-plan.js'
import { checkKey, warnOfOpenBuckets } from './keys.js'
import { newBucket } from './buckets.js'
import { describeAnonymousAccess, describeClosing, rightsOfEntry, withGrants } from './public-access.js'

export interface ProvisionRequest {
  readonly key?: { readonly accessKey: string; readonly secretKey: Secret } | undefined
  /** Created if it is missing. */
  readonly bucket?: string | undefined
  /** For `bucket`, if it is created. Default: a new one. */
  readonly namespace?: string | undefined
  /** Whether anybody may read, but not list, `bucket`. Undefined: that stays as it is. */
  readonly publicRead: boolean | undefined
}

interface Key {
  readonly user: string
  readonly token: Secret
}

interface Draft {
  readonly lists: AccessLists
  readonly done: string[]
  readonly warnings: string[]
}

export function planProvisioning(model: BucketModel, request: ProvisionRequest): EditPlan {
  const { bucket, publicRead } = request
  const lists = new AccessLists(requireInitialised(model))
  const draft: Draft = { lists, done: [], warnings: [] }
  const key = request.key && { user: request.key.accessKey, token: request.key.secretKey }
  if (key !== undefined) checkKey(key)
  if (key !== undefined || lists.admin.requires_keys === true) lists.requireKeys()
  if (bucket !== undefined && !lists.buckets.has(bucket)) {
    lists.buckets.set(bucket, newBucket(lists.model, { name: bucket, namespace: request.namespace }).entry)
    draft.done.push(`Created bucket ${bucket}`)
  }
  if (key !== undefined) provisionKey(draft, key, bucket)
  const publicBucket = publicRead ? (bucket ?? impliedPublicBucket(lists)) : undefined
  for (const name of lists.buckets.keys()) {
    if (name === publicBucket) allowPublicRead(draft, name)
    else if (publicRead !== undefined) endPublicRead(draft, name)
  }
  return {
    writes: lists.writes(),
    done: draft.done,
    warnings: [...draft.warnings, ...warnOfOpenBuckets(lists)],
  }
}

function provisionKey(draft: Draft, key: Key, bucket: string | undefined): void {
  const { lists, done, warnings } = draft
  const { user, token } = key
  const digest = keyDigest(key)
  const known = lists.admin.provisioned_keys ?? []
  const previous = known.find((each) => each.user === user)
  // A start of an earlier version may have given the name to an admin. A new secret must still replace that admin's old one.
  if (previous === undefined && limitedNamesOf(lists.model).has(user)) {
    warnings.push(
      `The key ${user} has limits, which a start does not lift, so it is ignored: give a key with another name, or leave the key out`,
    )
    return
  }
  if (lists.admin.revoked_keys?.includes(digest) === true) {
    warnings.push(
      `The key ${user} with this secret was revoked and is ignored: give a new secret key, or leave the key out`,
    )
    return
  }
  if (previous?.digest !== digest) {
    const others = known.filter((each) => each !== previous)
    if (others.length >= provisionedKeysMax)
      refuse(`${provisionedKeysMax} keys were created at startup: revoke those that are no longer used`)
    if (lists.revokeSecrets(user, digest))
      done.push(`Changed the secret of key ${user}; the old one is revoked`)
    lists.changeUser(user, (entry) => ({ ...entry, token }))
    lists.admin = { ...lists.admin, provisioned_keys: [...others, { user, digest }] }
    if (previous === undefined) {
      addAdmin(draft, key)
      for (const other of others)
        warnings.push(
          `The key ${other.user} of an earlier start stays valid until "key revoke ${other.user}"`,
        )
    }
  }
  if (bucket === undefined) return
  const provisioned = lists.buckets.get(bucket)?.provisionedKeys ?? []
  if (previous !== undefined && provisioned.includes(user)) return
  lists.allow(bucket, { ...key, flags: aclFlags.write })
  lists.changeBucket(bucket, () => ({ provisionedKeys: [...new Set([...provisioned, user])] }))
  done.push(`Key ${user} may read and write bucket ${bucket}`)
}

function addAdmin({ lists, done }: Draft, key: Key): void {
  lists.admin = { ...lists.admin, acl: withEntry(lists.admin.acl, { ...key, flags: aclFlags.admin }) }
  done.push(`Created the admin key ${key.user}`)
  for (const [name, entry] of lists.buckets) {
    if (entry.acl.length > 0) continue
    lists.allow(name, { ...key, flags: aclFlags.write })
    done.push(describeClosing(name, entry))
  }
}

/** Without a name, the option must not publish another bucket than at the last start. */
function impliedPublicBucket({ buckets }: AccessLists): string {
  const [only, second] = buckets.keys()
  const marked = [...buckets].filter(([, { publicRead }]) => publicRead === true)
  // A recovered bucket can have the mark too.
  const [name = second === undefined ? only : undefined] =
    marked.find(([, entry]) => grantsOf(entry).startup === true) ?? marked[0] ?? []
  return name ?? refuse('Public reading needs a bucket: name it in BACKPACK_BUCKET')
}

function allowPublicRead({ lists, done, warnings }: Draft, name: string): void {
  const bucket = lists.buckets.get(name)
  // Everybody can read an open bucket, and its first user would close it for writing.
  if (bucket === undefined || bucket.acl.length === 0) return
  const grants = grantsOf(bucket)
  if (bucket.objectAcls !== undefined) {
    // With the record, a start after the ACLs were turned off does not publish the private objects either.
    lists.changeBucket(name, () => ({ publicRead: true }))
    warnings.push(
      `Bucket ${name} has object ACLs, which decide what is public, so --public-read has no effect: leave it out`,
    )
  } else if (operatorAccessOf(grants).objects.includes('*')) {
    lists.changeBucket(name, () => ({ publicRead: true }))
  } else if (bucket.publicRead !== true) {
    lists.buckets.set(name, {
      ...withGrants(lists.model, bucket, { ...grants, startup: true }),
      publicRead: true,
    })
    done.push(`Everybody may read bucket ${name}`)
  } else if (!accessOfGrants(grants).objects.includes('*')) {
    const state = rightsOfEntry(bucket).length === 0 ? 'private' : 'only partly public'
    warnings.push(
      `Bucket ${name} stays ${state}, because "bucket deny" or a recovery removed the user *. Only if every object in it may be public, run "bucket allow ${name} '*'"`,
    )
  }
}

function endPublicRead({ lists, done, warnings }: Draft, name: string): void {
  const bucket = lists.buckets.get(name)
  if (bucket?.publicRead !== true) return
  const grants = grantsOf(bucket)
  const changed =
    grants.startup === true ? withGrants(lists.model, bucket, { ...grants, startup: false }) : bucket
  lists.buckets.set(name, { ...changed, publicRead: undefined })
  if (bucket.keptPublic !== undefined)
    done.push(`Bucket ${name} has object ACLs, so its public objects stay public without --public-read`)
  if (changed === bucket) return
  done.push(
    rightsOfEntry(changed).length === 0
      ? `Bucket ${name} is private again`
      : describeAnonymousAccess(name, changed),
  )
  warnings.push(
    `This start lacks --public-read for bucket ${name}, so the public access that an earlier start gave it has ended`,
  )
}
