// Plans the creation and revocation of keys. A key is a user of one or more access lists, and its secret is that user's token.
import type { Secret } from '@backpack/protocol'
import { describeFlags, aclFlags } from '../../cluster-snapshot.js'
import { hasLocalStores } from '../../watch/build-snapshot.js'
import { AccessLists, refuseReservedUser, refuseRevoked, withEntry } from './access-lists.js'
import { type BucketModel, requireInitialised } from '../read-model.js'
import { type EditPlan, refuse } from './edit-plan.js'
import { requireBucket } from './buckets.js'
import { describeClosing } from './public-access.js'

export interface CreateKeyRequest {
  readonly accessKey: string
  readonly secretKey: Secret
  readonly buckets: readonly string[]
  readonly readOnly?: boolean | undefined
  readonly admin?: boolean | undefined
}

export function planCreateKey(model: BucketModel, request: CreateKeyRequest): EditPlan {
  const { accessKey: user, secretKey: token, readOnly = false, admin = false } = request
  const lists = new AccessLists(requireInitialised(model))
  checkKey({ user, token })
  refuseRevoked(model, [{ user, token }])
  if (request.buckets.length === 0 && !admin) refuse('A key needs at least one bucket, or admin rights')
  if (readOnly && admin) refuse('An admin key cannot be read-only: it may create and delete buckets')
  if (lists.entriesOf(user).length > 0)
    refuse(`Key ${user} already exists: choose another name, or revoke it first`)
  const done = [`Created key ${user}`]
  const warnings: string[] = []
  if (hasLocalStores(model) && lists.admin.requires_keys !== true) {
    lists.requireKeys()
    done.push('From now on, new buckets, shard addresses, status and metrics need a key')
  }
  const flags = readOnly ? 0 : aclFlags.write
  for (const name of new Set(request.buckets)) {
    const entry = requireBucket(model, name)
    if (entry.acl.length === 0) warnings.push(describeClosing(name, entry))
    lists.allow(name, { user, token, flags })
    done.push(`Bucket ${name}: ${describeFlags(flags)}`)
  }
  if (admin) {
    if (lists.admin.acl.length === 0)
      warnings.push('This is the first admin: now only admins may create and delete buckets, or administer')
    lists.admin = { ...lists.admin, acl: withEntry(lists.admin.acl, { user, token, flags: aclFlags.admin }) }
    done.push('It may administer, and create and delete buckets')
  }
  return { writes: lists.writes(), done, warnings: [...warnings, ...warnOfOpenBuckets(lists)] }
}

export function planRevokeKey(model: BucketModel, { accessKey }: { readonly accessKey: string }): EditPlan {
  const lists = new AccessLists(requireInitialised(model))
  refuseReservedUser(accessKey)
  if (accessKey === '*')
    refuse(`* stands for requests without a key: remove it with "bucket deny BUCKET '*'"`)
  if (!lists.revokeSecrets(accessKey))
    refuse(`There is no key ${JSON.stringify(accessKey)}: "key list" shows the keys`)
  lists.changeUser(accessKey, () => undefined)
  const provisioned = lists.admin.provisioned_keys?.filter(({ user }) => user !== accessKey)
  lists.admin = { ...lists.admin, provisioned_keys: provisioned }
  const warnings = [...model.acls].flatMap(([id, acl]) =>
    acl === 'unreadable'
      ? `The access list of shard ${id} cannot be parsed, and may still contain the key`
      : [],
  )
  return { writes: lists.writes(), done: [`Revoked key ${accessKey}`], warnings }
}

/** The name must fit into the Authorization header of every client, where `/`, `,`, `:` and spaces are separators. */
export function checkKey({ user, token }: { readonly user: string; readonly token: Secret }): void {
  refuseReservedUser(user)
  if (!/^[A-Za-z0-9][\w.@+-]{0,127}$/.test(user))
    refuse('An access key has 1 to 128 letters, digits and . _ @ + -, and begins with a letter or digit')
  const { length } = token.reveal()
  if (length < 8 || length > 4_096) refuse('A secret key has 8 to 4,096 characters')
}

export function warnOfOpenBuckets({ admin, buckets }: AccessLists): string[] {
  if (admin.requires_keys !== true) return []
  return [...buckets].flatMap(([name, { acl }]) =>
    acl.length === 0
      ? `Everybody may still read and write bucket ${name}: "key create NAME --bucket ${name}" closes it`
      : [],
  )
}
