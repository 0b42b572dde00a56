// The commands that make and change buckets with a name of their own.
import {
  aclFlags,
  addBucket,
  allowUser,
  type AnonymousAccess,
  changeAnonymousAccess,
  changePublicGrants,
  denyUser,
  matchesPattern,
  growBucket,
  noAnonymousAccess,
  type PublicGrants,
  readCluster,
  setBucketSettings,
  sumOfAccess,
  setObjectAcls,
} from '@backpack/cluster-model'
import { CliError, parseArguments, pathArgument, usageError, requireConsent } from '@backpack/command-line'
import { isNamespaceFor, messageOf, Secret } from '@backpack/protocol'
import {
  acceptSchema,
  acceptSettings,
  corsSchema,
  corsSettings,
  prefixesArgument,
  marksNamedIn,
  variantsSchema,
  variantsSettings,
  variantsWarnings,
} from '@backpack/coordinator/internal'
import { shellWord } from '@backpack/system'
import { randomUUID } from 'node:crypto'
import { randomBytes } from 'node:crypto'
import * as z from 'zod'
import { checkRequiredMark } from '../check-required-mark.js'
import { clusterSecretOf, coreShape } from '../cluster-options.js'
import { readToken } from '../read-input.js'
import { editShape, runEdits } from '../run-edit.js'
import { type Server, withServer } from '../with-server.js'
import { describeUnused, surveyNamespaces } from '../../start/survey-namespaces.js'

const anybody = '*'

export const bucketSchema = z.object({ name: z.string(), ...editShape })
const idList = z.string().transform((text) => text.split(',').map((id) => id.trim()))

const addSchema = bucketSchema.extend({
  shards: idList.optional(),
  namespace: z.string().optional(),
})

export async function runBucketAdd(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, shards, namespace, ...args } = parseArguments(addSchema, given)
  const clusterSecret = await clusterSecretOf(args)
  return runEdits(args, signal, [
    async (tree, options) => {
      const snapshot = await readCluster(tree)
      const { namespaces } = await surveyNamespaces(snapshot, { clusterSecret })
      const report = await addBucket(tree, { name, shardIds: shards, namespace }, options)
      const hidden = namespaces.filter(
        (each) =>
          each.bucket === undefined && each.namespace !== namespace && isNamespaceFor(name, each.namespace),
      )
      return {
        ...report,
        warnings: [...report.warnings, ...hidden.map((each) => describeUnused(each, snapshot))],
      }
    },
  ])
}

export async function runBucketGrow(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, shards, ...args } = parseArguments(bucketSchema.extend({ shards: z.array(idList) }), given)
  const request = { name, shardIds: shards.flat() }
  return runEdits(args, signal, [(tree, options) => growBucket(tree, request, options)])
}

const userSchema = bucketSchema
  .extend({
    user: z.string(),
    prefix: prefixesArgument,
  })
  .refine(({ user, prefix }) => user === anybody || prefix.length === 0, {
    path: ['prefix'],
    message: "is only for the user '*': a key has access to the whole bucket",
  })

const allowSchema = userSchema.safeExtend({
  write: z.boolean(),
  tokenFile: pathArgument.optional(),
})

export async function runBucketAllow(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, user, write, tokenFile, prefix: prefixes, ...args } = parseArguments(allowSchema, given)
  const isAnybody = user === anybody
  if (isAnybody && tokenFile !== undefined)
    throw usageError("token-file: '*' stands for anonymous requests, which need no token")
  if (prefixes.length > 0) {
    if (write) throw usageError('write: a public prefix can only be read')
    const added = { ...noAnonymousAccess, objects: prefixes.map((each) => `${each}*`) }
    const change = (present: PublicGrants) => ({ ...present, direct: sumOfAccess(present.direct, added) })
    return runEdits(args, signal, [(tree, options) => changePublicGrants(tree, { name, change }, options)])
  }
  if (!isAnybody && tokenFile === undefined)
    throw usageError('token-file: a user needs a token; `openssl rand -hex 32 > FILE` creates one')
  const token = tokenFile === undefined ? new Secret(randomUUID()) : await readToken(tokenFile)
  const flags = (write ? aclFlags.write : 0) + (isAnybody ? aclFlags.unsigned : 0)
  return runEdits(args, signal, [(tree, options) => allowUser(tree, { name, user, token, flags }, options)])
}

export async function runBucketDeny(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, user, prefix: prefixes, ...args } = parseArguments(userSchema, given)
  const change = (present: AnonymousAccess) => withoutPrefixes(present, prefixes)
  return runEdits(args, signal, [
    (tree, options) =>
      prefixes.length === 0
        ? denyUser(tree, { name, user }, options)
        : changeAnonymousAccess(tree, { name, change }, options),
  ])
}

/** Removes every grant within the prefixes. Throws CliError if there is none, or if a wider grant would keep a prefix public. */
function withoutPrefixes(present: AnonymousAccess, prefixes: readonly string[]): AnonymousAccess {
  const isOutside = (pattern: string) => !prefixes.some((each) => pattern.startsWith(each))
  const objects = present.objects.filter(isOutside)
  const advice = "`bucket show` lists what is public, and `bucket deny NAME '*'` ends all of it."
  for (const each of prefixes) {
    const wider = objects.find((pattern) => matchesPattern([pattern], each))
    if (wider !== undefined)
      throw new CliError(
        `${JSON.stringify(each)} would stay public, as part of the wider grant ${JSON.stringify(wider)}.`,
        { advice: wider === '*' ? advice : `To end that grant, give --prefix ${shellWord(wider)}.` },
      )
    if (![...present.objects, ...present.listings].some((pattern) => pattern.startsWith(each)))
      throw new CliError(`${JSON.stringify(each)} is not a public prefix.`, { advice })
  }
  const listings = present.listings.filter(isOutside)
  return { ...present, objects, listings, location: present.location && objects.length + listings.length > 0 }
}

export async function runBucketCors(given: unknown, signal: AbortSignal): Promise<void> {
  const schema = bucketSchema.extend({
    ...corsSchema.shape,
    none: z.boolean(),
    add: z.boolean().default(false),
  })
  const { name, none, add: addsCors, ...args } = parseArguments(schema, given)
  if (none !== (args.origins.length === 0)) throw usageError('origins: list at least one, or use --none')
  if (none && addsCors) throw usageError('add: not with --none')
  const settings = corsSettings(args)
  return runEdits(args, signal, [
    (tree, options) => setBucketSettings(tree, { name, settings, addsCors }, options),
  ])
}

export async function runBucketObjectAcls(given: unknown, signal: AbortSignal): Promise<void> {
  const schema = bucketSchema.extend({
    ...coreShape,
    off: z.boolean(),
    force: z.boolean(),
    keepPublic: z.boolean(),
    prefix: prefixesArgument,
  })
  const { name, off, force, keepPublic, prefix, ...args } = parseArguments(schema, given)
  if (force && !off) throw usageError('force: only with --off')
  if (keepPublic && off) throw usageError('keep-public: not with --off')
  if (prefix.length > 0 && !keepPublic) throw usageError('prefix: only with --keep-public')
  const newId = off ? undefined : randomBytes(8).toString('hex')
  const request = { name, force, newId, keptPrefixes: keepPublic ? prefix : undefined }
  const announce = async (server: Server) =>
    (await server.stoppedDirectory()) === undefined
      ? (await server.core()).bucket(name).announceSettings()
      : []
  // A listing that fails must not prevent the owner from closing folders.
  const doubts =
    prefix.length === 0
      ? []
      : await withServer(args, (server) => findEmptyPrefixes(server, name, prefix), { signal }).catch(
          () => [],
        )
  const unseen = await requireConsent(doubts, args, signal)
  return runEdits(args, signal, [
    async (tree, options) => {
      const edited = await setObjectAcls(tree, request, options)
      const report = { ...edited, warnings: [...unseen, ...edited.warnings] }
      if (!keepPublic || options.dryRun === true) return report
      const warnings = await withServer(args, announce, { signal }).catch((error: unknown) => [
        `The change is saved, but the stores could not be told, so repeat the command: ${messageOf(error)}`,
      ])
      return { ...report, warnings: [...report.warnings, ...warnings] }
    },
  ])
}

/** A mistyped prefix makes the whole site private. A stopped server is not opened for this check. */
async function findEmptyPrefixes(
  server: Server,
  name: string,
  prefixes: readonly string[],
): Promise<string[]> {
  if ((await server.stoppedDirectory()) !== undefined) return []
  const bucket = (await server.core()).bucket(name)
  const doubts: string[] = []
  for (const prefix of prefixes) {
    const { photos, next } = await bucket.list({ prefix, limit: 1 })
    if (photos.length === 0 && next === undefined)
      doubts.push(
        `No object of bucket ${name} begins with ${JSON.stringify(prefix)}. What the prefixes leave out becomes private, and a later run cannot widen them`,
      )
  }
  return doubts
}

export async function runBucketEtags(given: unknown, signal: AbortSignal): Promise<void> {
  const schema = bucketSchema.extend({ form: z.enum(['md5', 'opaque'], 'must be md5 or opaque') })
  const { name, form, ...args } = parseArguments(schema, given)
  const settings = { etags: form === 'md5' ? form : undefined }
  return runEdits(args, signal, [(tree, options) => setBucketSettings(tree, { name, settings }, options)])
}

export async function runBucketAccept(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, ...args } = parseArguments(bucketSchema.extend(acceptSchema.shape), given)
  const settings = acceptSettings(args)
  return runEdits(args, signal, [(tree, options) => setBucketSettings(tree, { name, settings }, options)])
}

export async function runBucketVariants(given: unknown, signal: AbortSignal): Promise<void> {
  const { name, ...args } = parseArguments(bucketSchema.extend(variantsSchema.shape), given)
  const settings = variantsSettings(args)
  return runEdits(args, signal, [
    async (tree, options) => {
      const snapshot = await readCluster(tree)
      const marks = marksNamedIn(args, snapshot.buckets.get(name))
      const checks = marks.map((mark) => checkRequiredMark(tree, mark, signal))
      const warnings = (await Promise.all(checks)).flat()
      warnings.push(...(await variantsWarnings(snapshot, name, args)))
      const report = await setBucketSettings(tree, { name, settings }, options)
      return { ...report, warnings: [...report.warnings, ...warnings] }
    },
  ])
}
