// Lists, creates and revokes keys. A key can pass on only the access that it has itself, so no admin gains access to objects here.
import {
  aclFlags,
  allowUser,
  createKey,
  denyUser,
  generateToken,
  readKeyActivity,
  revokeKey,
  programFor,
} from '@backpack/cluster-model'
import { parseArguments } from '@backpack/command-line'
import type { CreatedKey, Key, Report } from '@backpack/console'
import * as z from 'zod'
import { keysOf } from '../settings/describe-access.js'
import { describeKeys } from '../settings/describe-keys.js'
import { prefixOfFolder } from '../settings/public-prefixes.js'
import { limitedKeysNamed } from '../api/auth/key-limits.js'
import { hasKeys } from '../api/auth/setup-code.js'
import { ApiError } from '../api/common/api-error.js'
import {
  allowedBucket,
  type ConsoleCall,
  isVerifiedAdmin,
  requireAdmin,
  requireOwner,
  requireOwnAccess,
} from './call.js'
import { acceptedSchema, confirmed, unanswered } from './confirmed.js'
import { accessLevels, describeLockouts, keysOnlyFor } from './lost-access.js'

const keySchema = acceptedSchema.extend({ accessKey: z.string() })
const createSchema = keySchema.extend({
  buckets: z.array(z.string()),
  readOnly: z.boolean(),
  admin: z.boolean(),
  prefix: z.string().transform(prefixOfFolder).optional(),
  noDelete: z.boolean().optional(),
  metrics: z.boolean().optional(),
  /** The server's clock decides, and not the browser's. */
  expiresInDays: z.int().min(1).max(36_500).optional(),
})
const grantSchema = keySchema.extend({ access: z.enum(accessLevels) })

export async function listKeys(call: ConsoleCall): Promise<Key[]> {
  requireAdmin(!hasKeys(call.core.snapshot()) || isVerifiedAdmin(call))
  // The list must also work while the tree is unreachable.
  const activity = await readKeyActivity(call.core.tree).catch(() => undefined)
  return describeKeys(call.core.snapshot(), activity)
}

export async function addKey(call: ConsoleCall): Promise<CreatedKey | Report> {
  const { core } = call
  requireOwner(call)
  const { expiresInDays, accepted, ...given } = parseArguments(createSchema, call.body)
  const request = { ...given, expiresAtMs: expiresInDays && Date.now() + expiresInDays * 86_400_000 }
  if (!request.admin && !hasKeys(core.snapshot()))
    throw new ApiError(
      'InvalidArgument',
      'The first key must be an admin key, or nobody could create the next one here',
    )
  for (const name of request.buckets) requireOwnAccess(call, name, request.readOnly ? 'read' : 'write')
  const lockouts = describeLockouts(call, request, request.buckets, request.readOnly ? 'read' : 'write')
  const asked = unanswered(lockouts, accepted)
  const secretKey = generateToken()
  // A refusal comes before a question.
  if (asked !== undefined)
    return createKey(core.tree, { ...request, secretKey }, { dryRun: true }).then(() => asked)
  const report = await confirmed(
    call,
    (options) => createKey(core.tree, { ...request, secretKey }, options),
    {
      change: 'key created',
      ...request,
    },
  )
  return { ...report, accessKey: request.accessKey, secretKey: secretKey.reveal() }
}

export async function removeKey(call: ConsoleCall): Promise<Report> {
  requireOwner(call)
  const { accessKey, accepted } = parseArguments(keySchema, call.body)
  // This keeps at least one admin key.
  if (accessKey === call.signature?.claim.user)
    throw new ApiError('InvalidArgument', 'A key cannot revoke itself: sign in with another admin key')
  const closed = [...call.core.snapshot().buckets.values()].flatMap(({ name, access }) =>
    access === 'open' ? [] : name,
  )
  const asked = unanswered(describeLockouts(call, { accessKey }, closed, 'none'), accepted)
  return (
    asked ??
    confirmed(call, (options) => revokeKey(call.core.tree, { accessKey }, options), {
      change: 'key revoked',
      accessKey,
    })
  )
}

/** Sets what an existing key may do in a bucket. */
export async function grantAccess(call: ConsoleCall): Promise<Report> {
  const { core } = call
  requireOwner(call)
  const { name } = allowedBucket(call, 'manage')
  const { accessKey: user, access, accepted } = parseArguments(grantSchema, call.body)
  const entry = { change: 'access of a key changed', accessKey: user, bucket: name, access }
  const questions = describeLockouts(call, { accessKey: user }, [name], access)
  if (access === 'none' && keysOnlyFor(call, name).includes(user))
    questions.push(
      `Key ${user} has no other bucket, so it will end. Its secret and its presigned links stop working`,
    )
  const asked = unanswered(questions, accepted)
  if (access === 'none')
    return asked ?? confirmed(call, (options) => denyUser(core.tree, { name, user }, options), entry)
  requireOwnAccess(call, name, access)
  const { adminAccess, buckets, shards } = core.snapshot()
  const lists = [adminAccess, ...[...buckets.values(), ...shards.values()].map((each) => each.access)]
  const tokens = lists.flatMap(keysOf).flatMap((entry) => (entry.user === user ? entry.token : []))
  const [token] = tokens
  if (token === undefined && limitedKeysNamed(core.snapshot(), user).length > 0)
    throw new ApiError(
      'InvalidArgument',
      `Key ${user} has limits, so its access cannot be changed: create a new key`,
    )
  if (token === undefined) throw new ApiError('InvalidArgument', `There is no key ${JSON.stringify(user)}`)
  if (tokens.some((other) => other.reveal() !== token.reveal()))
    throw new ApiError(
      'InvalidArgument',
      `Key ${user} has several secrets: use "${programFor(core.snapshot())} bucket allow"`,
    )
  const flags = access === 'write' ? aclFlags.write : 0
  return (
    asked ?? confirmed(call, (options) => allowUser(core.tree, { name, user, token, flags }, options), entry)
  )
}
