// Plans for the origin of a bucket. Pure.
import type { BucketOrigin, OriginOptions } from '../../cluster-snapshot.js'
import { hasKeptOrigin } from '../../kept-public.js'
import { accessOfEntry } from '../../public-grants.js'
import type { BucketEntry } from '../../schema/acl-schemas.js'
import { programOfModel } from '../../watch/build-snapshot.js'
import type { ClusterModel } from '../read-model.js'
import { requireBucket, writeBuckets } from './buckets.js'
import { type EditPlan, refuse } from './edit-plan.js'

const renamingText =
  'Another prefix, layout or name encoding gives the files of the origin other names. What was copied also stays under its old name, and what was deleted returns under its new name'
/** A write that is in flight while the origin is set, or is dated by a slower clock, must still outrank fetched copies. */
const versionLeadMs = 300_000

export const defaultOriginBytesPerSecond = 20 * 1024 ** 2

export interface SetOriginRequest {
  readonly name: string
  readonly origin: Omit<BucketOrigin, 'versionMs' | 'copiedAtMs'>
  readonly key: BucketEntry['originKey']
  /** Accepts another source in place of the present one, and options that change the names. */
  readonly force: boolean
}

/** A repeated edit keeps the version of the fetched copies, which later writes have exceeded. It clears `copiedAtMs`. */
export function originAfter(
  before: BucketOrigin | undefined,
  origin: SetOriginRequest['origin'],
): BucketOrigin {
  const { versionMs, comparesDates } = before ?? {
    versionMs: origin.changedAtMs - versionLeadMs,
    comparesDates: true,
  }
  return { ...origin, versionMs, comparesDates }
}

/** When the move began. */
export function originSetAtMs({ versionMs }: BucketOrigin): number {
  return versionMs + versionLeadMs
}

export function planSetOrigin(model: ClusterModel, request: SetOriginRequest): EditPlan {
  const { name, key, force } = request
  const { options, ...origin } = request.origin
  const present = requireBucket(model, name)
  const before = present.origin
  const isSame = before?.source === origin.source && before.endpoint === origin.endpoint
  if (before !== undefined && !isSame && !force)
    refuse(`Bucket ${name} has the origin ${before.source}. If that has moved, repeat this with --force`)
  const isRenaming = before !== undefined && changesNames(present.originOptions, options)
  if (isRenaming && !force) refuse(`${renamingText}. To accept that, repeat this with --force`)
  if (aclOptionOf(options) !== undefined && present.objectAcls === undefined) {
    const program = programOfModel(model)
    refuse(
      accessOfEntry(present).objects.length === 0
        ? `Bucket ${name} has no object ACLs. First run: ${program} bucket object-acls ${name}`
        : `Bucket ${name} is public, and has no object ACLs. First run: ${program} bucket object-acls ${name} --keep-public`,
    )
  }
  const entry = {
    ...present,
    originKey: key,
    originOptions: options && { ...options },
    origin: originAfter(before, origin),
  }
  const warnings = isRenaming ? [renamingText] : []
  if (before !== undefined && !isSame)
    warnings.push(
      `Nothing reads ${before.source} any more, and its files that are not copied yet must be in the new place. They must have kept their dates, or they conflict with later uploads and deletes`,
    )
  if (origin.allowsPartialListings)
    warnings.push('Listings lack objects until the copy has finished, so a sync tool may delete by them')
  else if (before?.copiedAtMs !== undefined)
    warnings.push(
      'Listings are refused again until the origin has been read once more. --partial-listings allows them',
    )
  if (present.objectAcls !== undefined) warnings.push(...warnOfAcls(present, options))
  if (options?.excludeHidden === false)
    warnings.push('The bucket also serves hidden files, such as .htpasswd')
  return {
    writes: writeBuckets(model, [[name, entry]]),
    done: [
      `Bucket ${name} fetches what it lacks from ${origin.source}, and copies the rest in the background`,
      ...(options === undefined ? [] : [`It reads the origin with ${showOptions(options)}`]),
    ],
    warnings,
  }
}

/** The option that decides which objects arrive as public. */
function aclOptionOf(options: OriginOptions = {}): 'public' | 'acls' | undefined {
  return (['public', 'acls'] as const).find((option) => options[option] === true)
}

/** For a bucket that turns its ACLs off. Otherwise the option would take effect unasked when they are on again. */
export function withoutAclOption(entry: BucketEntry): BucketEntry {
  const { public: _, acls: __, ...others } = entry.originOptions ?? {}
  return {
    ...entry,
    originOptions: Object.keys(others).length === 0 ? undefined : others,
  }
}

function warnOfAcls(present: BucketEntry, options: OriginOptions | undefined): string[] {
  const option = aclOptionOf(options)
  const isChanged = present.origin !== undefined && option !== aclOptionOf(present.originOptions)
  const kept = 'The objects that are already copied keep their ACLs'
  if (option !== undefined) return isChanged ? [`${kept} until you use --replace-conflicts`] : []
  return [
    hasKeptOrigin(present)
      ? 'This move began while the bucket was public, so its files are public under the prefixes that were kept'
      : 'The objects from the origin become private. --public makes them all public, and --acls takes the ACLs of S3 or an export along',
    ...(isChanged ? [kept] : []),
  ]
}

/** A first encoding only adds names. */
function changesNames(before: OriginOptions = {}, after: OriginOptions = {}): boolean {
  const hasOtherEncoding = before.nameEncoding !== undefined && before.nameEncoding !== after.nameEncoding
  return before.prefix !== after.prefix || before.layout !== after.layout || hasOtherEncoding
}

function showOptions(options: OriginOptions): string {
  const words = Object.entries(options).map(([field, value]) => {
    const option = field.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
    return typeof value === 'string' ? `--${option} ${value}` : `--${value ? '' : 'no-'}${option}`
  })
  return words.join(' ')
}

export function planRemoveOrigin(
  model: ClusterModel,
  {
    name,
    nowMs,
    comparedWith,
  }: { readonly name: string; readonly nowMs: number; readonly comparedWith?: BucketOrigin | undefined },
): EditPlan {
  const { origin, ...present } = requireBucket(model, name)
  const done = [`Bucket ${name} has no origin`]
  if (origin === undefined) return { writes: [], done, warnings: [] }
  if (comparedWith !== undefined && comparedWith.changedAtMs !== origin.changedAtMs)
    refuse(`The origin of bucket ${name} was changed during the comparison. Repeat this command`)
  const entry = {
    ...present,
    originKey: undefined,
    originOptions: undefined,
    movedUntilMs: origin.copiedAtMs ?? nowMs,
  }
  return { writes: writeBuckets(model, [[name, entry]]), done, warnings: [] }
}

/** Does nothing if the bucket has another origin by now. */
export function planOriginCopied(
  model: ClusterModel,
  { name, origin, nowMs }: { readonly name: string; readonly origin: BucketOrigin; readonly nowMs: number },
): EditPlan {
  const present = requireBucket(model, name)
  const writes =
    present.origin?.changedAtMs === origin.changedAtMs
      ? writeBuckets(model, [[name, { ...present, origin: { ...present.origin, copiedAtMs: nowMs } }]])
      : []
  return { writes, done: [], warnings: [] }
}
