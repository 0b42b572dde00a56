// The choice among the kinds of public access. Choosing one kind ends the present one in the same edit.
import {
  type AccessKind,
  type AnonymousAccess,
  changeAnonymousAccess,
  type EditOptions,
  type EditReport,
  type NamedBucket,
  publicRightsOf,
  questionsOf,
  setBucketSettings,
  setObjectAcls,
  withPublicObjects,
} from '@backpack/cluster-model'
import { parseArguments } from '@backpack/command-line'
import type { Report } from '@backpack/console'
import { messageOf } from '@backpack/protocol'
import { randomBytes } from 'node:crypto'
import * as z from 'zod'
import { ApiError } from '../api/common/api-error.js'
import { may } from '../api/auth/bucket-rights.js'
import { folderMessage, prefixesArgument, publicFolder } from '../settings/public-prefixes.js'
import {
  marksNamedIn,
  variantsSchema,
  variantsSettings,
  variantsWarnings,
} from '../settings/public-variants.js'
import { refuseUnknownMark } from '../settings/unknown-mark.js'
import { type ConsoleCall, isVerifiedAdmin, requireOwnAccess } from './call.js'
import { acceptedSchema, confirmed, unanswered } from './confirmed.js'

interface Choice {
  /** Undefined if the edit deals with the present kind itself. */
  readonly kind: AccessKind | undefined
  readonly accepted: readonly string[]
  readonly edit: (request: { name: string }, options: EditOptions) => Promise<EditReport>
}

const pattern = z.union([z.literal('*'), publicFolder.transform((prefix) => `${prefix}*`)], folderMessage)

export function chooseGrants(call: ConsoleCall, bucket: NamedBucket): Promise<Report> {
  const { objects, accepted } = parseArguments(
    acceptedSchema.extend({ objects: z.array(pattern) }),
    call.body,
  )
  const change = (present: AnonymousAccess) => withPublicObjects(present, objects)
  return choose(call, bucket, {
    kind: 'grants',
    accepted,
    edit: (request, options) => changeAnonymousAccess(call.core.tree, { ...request, change }, options),
  })
}

export async function chooseVariants(call: ConsoleCall, bucket: NamedBucket): Promise<Report> {
  const { core } = call
  // It is this setting that keeps an admin from publishing the originals.
  requireOwnAccess(call, bucket.name, 'read')
  const { accepted, ...args } = parseArguments(acceptedSchema.extend(variantsSchema.shape), call.body)
  if (!args.off && !args.signedOnly && args.widths.length + args.variants.length === 0)
    throw new ApiError('InvalidArgument', 'widths: enter at least one, or another variant')
  const settings = variantsSettings(args)
  for (const mark of marksNamedIn(args, bucket)) refuseUnknownMark(mark, core.served.marks)
  const more = await variantsWarnings(core.snapshot(), bucket.name, args)
  const report = await choose(call, bucket, {
    kind: args.off ? undefined : 'variants',
    accepted,
    edit: (request, options) => setBucketSettings(core.tree, { ...request, settings }, options),
  })
  return { ...report, warnings: [...report.warnings, ...more] }
}

export async function chooseObjectAcls(call: ConsoleCall, bucket: NamedBucket): Promise<Report> {
  const { core } = call
  requireOwnAccess(call, bucket.name, 'read')
  const schema = acceptedSchema.extend({ keepPublic: z.boolean(), prefix: prefixesArgument })
  const { keepPublic, prefix, accepted } = parseArguments(schema, call.body)
  const acls = {
    newId: randomBytes(8).toString('hex'),
    force: false,
    keptPrefixes: keepPublic ? prefix : undefined,
  }
  const report = await choose(call, bucket, {
    kind: keepPublic ? undefined : 'acls',
    accepted,
    edit: (request, options) => setObjectAcls(core.tree, { ...request, ...acls }, options),
  })
  if (!keepPublic) return report
  const more = await core
    .bucket(bucket.name)
    .announceSettings()
    .catch((error: unknown) => [
      `The change is saved, but the stores could not be told, so save it again: ${messageOf(error)}`,
    ])
  return { ...report, warnings: [...report.warnings, ...more] }
}

async function choose(
  call: ConsoleCall,
  bucket: NamedBucket,
  { kind, accepted, edit }: Choice,
): Promise<Report> {
  const { name, access, objectAcls, publicVariants } = bucket
  const present = objectAcls ? 'acls' : publicVariants ? 'variants' : 'grants'
  // For anybody else the edit is refused, because they would gain access to private objects.
  const mayReplace = isVerifiedAdmin(call) && may(access, call.signature, 'list')
  const isReplacing = mayReplace && kind !== undefined && kind !== present
  const asked = unanswered(isReplacing ? lossesOf(bucket, kind) : [], accepted)
  if (asked !== undefined) return asked
  const request = { name, leavesReserve: true, replaces: isReplacing ? present : undefined }
  const entry = { change: 'bucket setting changed', bucket: name, setting: call.query.get('name') }
  try {
    return await confirmed(call, (options) => edit(request, { ...options, accepted }), entry)
  } catch (error) {
    const questions = questionsOf(error)
    if (questions === undefined) throw error
    return { done: [], warnings: [], questions }
  }
}

/** What the end of the present kind takes with it. On the command line, that is a step of its own. */
function lossesOf(bucket: NamedBucket, next: AccessKind): string[] {
  const { objectAcls, requiredMark } = bucket
  const losses: string[] = []
  if (objectAcls !== undefined)
    losses.push(
      'The ACLs of all objects are forgotten for good. Your new choice also applies to the objects that are private now',
    )
  if (requiredMark !== undefined) losses.push(`The watermark ${requiredMark} is no longer required`)
  if (next === 'acls' && publicRightsOf(bucket).length > 0)
    losses.push('Everything that is public now becomes private, so its links stop working')
  return losses
}
