// The one description of what strangers can do in a bucket or shard, as data and in words. Pure.
import { joinAccess, matchesPattern, sumOfAccess } from './anonymous-access.js'
import type { AclEntry, BucketSettings, PublicVariants, ShardAccess } from './cluster-snapshot.js'
import { describePublicVariants } from './private-originals.js'

/** Something that needs no secret. docs/server/access.md has a table of the kinds. */
export interface PublicRight {
  readonly kind: 'write' | 'upload' | 'read' | 'list' | 'location' | 'acl' | 'kept' | 'origin' | 'variants'
  /** The patterns of the keys, or of the prefixes of listings. A pattern is an exact text, or a prefix followed by `*`. */
  readonly patterns: readonly string[]
  /** Only for `variants`, like `mark`. */
  readonly allowed?: Omit<PublicVariants, 'prefixes'> | undefined
  readonly mark?: string | undefined
  /** Completes the sentence "anybody may …". */
  readonly text: string
}

export interface RightsChange {
  readonly opens: readonly PublicRight[]
  readonly closes: readonly PublicRight[]
  /** What is public both before and after. */
  readonly stays: readonly PublicRight[]
}

/** What an edit changes for strangers, in either a bucket or a shard. */
export interface AccessChange extends RightsChange {
  readonly bucket?: string
  readonly shard?: string
  /** The part of `opens` that the request did not ask for. */
  readonly unnamed: readonly PublicRight[]
}

type Settings = Partial<BucketSettings>
type Right = Omit<PublicRight, 'text'>

const everything = ['*']

/** For a bucket or a shard. Empty if it is private. */
export function publicRightsOf(place: Settings & { readonly access: ShardAccess }): PublicRight[] {
  const { access } = place
  if (access === 'open') return rightsOfUsers(access, place)
  return rightsOfUsers(access === 'closed' ? [] : [...access.users.values()], place)
}

export function rightsOfUsers(
  users: readonly Pick<AclEntry, 'flags'>[] | 'open',
  { publicAccess, publicVariants, requiredMark: mark, objectAcls, keptPublic = [], origin }: Settings = {},
): PublicRight[] {
  // Anybody can claim the name of a user who needs no signature.
  const ofUsers = users === 'open' ? [] : users.map((each) => joinAccess(each))
  const { objects, listings, location, writes, uploads } = sumOfAccess(
    ...ofUsers,
    joinAccess(undefined, publicAccess),
  )
  if (users === 'open' || writes) return described({ kind: 'write', patterns: everything })
  const rights: Right[] = [
    { kind: 'read', patterns: objects },
    { kind: 'list', patterns: listings },
    { kind: 'upload', patterns: uploads ? everything : [] },
  ]
  // The region is worth a mention only if nothing else is public.
  if (location && objects.length + listings.length === 0)
    rights.push({ kind: 'location', patterns: everything })
  if (objectAcls !== undefined) {
    rights.push({ kind: 'acl', patterns: everything }, { kind: 'kept', patterns: keptPublic })
    if (origin?.options?.public === true) rights.push({ kind: 'origin', patterns: everything })
  }
  if (publicVariants !== undefined) {
    const { prefixes, ...allowed } = publicVariants
    const patterns = prefixes.length === 0 ? everything : prefixes.map((each) => `${each}*`)
    rights.push({ kind: 'variants', patterns, allowed, mark })
  }
  return rights.flatMap(described)
}

/** Empty if the right allows nothing. */
function described(right: Right): PublicRight[] {
  const { kind, allowed, mark } = right
  const isWhole = right.patterns.includes('*')
  const patterns = isWhole ? everything : right.patterns
  const variants = allowed && describePublicVariants({ ...allowed, prefixes: [] })
  if (patterns.length === 0 || (kind === 'variants' && variants === undefined)) return []
  const objects = isWhole ? 'every object' : patterns.map((each) => JSON.stringify(each)).join(', ')
  const marked = mark === undefined ? 'without a watermark' : `with the watermark ${mark}`
  const texts = {
    write: 'read, list and write everything',
    upload: 'upload, overwrite and delete every object',
    read: `read ${objects}`,
    list: `list ${objects}`,
    location: 'get the region',
    acl: 'read the objects with the ACL public-read',
    kept: `read ${objects} from before ACLs were turned on (unless made private since)`,
    origin: 'read every object that arrives from the origin',
    variants: `get variants (${variants}) of ${objects} ${marked}`,
  }
  return [{ ...right, patterns, text: texts[kind] }]
}

export function compareRights(before: readonly PublicRight[], after: readonly PublicRight[]): RightsChange {
  const parts = after.map((right) => splitRight(right, before))
  // What has arrived from an origin stays public by its ACL.
  const ending = before.filter(({ kind }) => kind !== 'origin')
  return {
    opens: parts.flatMap(({ beyond }) => beyond).flatMap(described),
    closes: ending.flatMap((right) => splitRight(right, after).beyond).flatMap(described),
    stays: parts.flatMap(({ within }) => within).flatMap(described),
  }
}

/** The parts of a right that `others` allow too, and the rest. Some parts may be empty. */
function splitRight(right: Right, others: readonly Right[]): { within: Right[]; beyond: Right[] } {
  const wider = others.flatMap((other) => (includesKind(other.kind, right.kind) ? other.patterns : []))
  const isImplied = right.kind === 'location' && others.some(({ kind }) => kind === 'read' || kind === 'list')
  const [inside, outside] = splitPatterns(right, isImplied ? everything : wider)
  // A variant without a watermark shows all that a marked one does.
  const peer = others.find(({ kind, mark = right.mark }) => kind === 'variants' && mark === right.mark)
  const [own, known] = [right.allowed, peer?.allowed]
  if (own === undefined || known === undefined) return { within: [inside], beyond: [outside] }
  const [shared, elsewhere] = splitPatterns(outside, peer?.patterns ?? [])
  const entries = (areKnown: boolean) => ({
    variants: own.variants.filter((each) => known.variants.includes(each) === areKnown),
    widths: own.widths.filter((each) => known.widths.includes(each) === areKnown),
    qualities: own.qualities.filter((each) => known.qualities.includes(each) === areKnown),
    ratios: own.ratios.filter((each) => known.ratios.includes(each) === areKnown),
    ...(own.crops && { crops: own.crops.filter((each) => (known.crops ?? []).includes(each) === areKnown) }),
    ...(own.posters === true && (known.posters === true) === areKnown && { posters: own.posters }),
  })
  return {
    within: [inside, { ...shared, allowed: entries(true) }],
    beyond: [elsewhere, { ...shared, allowed: entries(false) }],
  }
}

/** Whether one kind of right allows all that another does, for the same keys. Variants depend on their lists too. */
function includesKind(wider: Right['kind'], kind: Right['kind']): boolean {
  if (wider === 'read') return kind !== 'write' && kind !== 'upload' && kind !== 'list'
  return wider === 'write' || (wider === kind && kind !== 'variants')
}

function splitPatterns(right: Right, wider: readonly string[]): [inside: Right, outside: Right] {
  return [
    { ...right, patterns: right.patterns.filter((each) => matchesPattern(wider, each)) },
    { ...right, patterns: right.patterns.filter((each) => !matchesPattern(wider, each)) },
  ]
}

/** Completes the sentence "anybody may …". */
export function describeRights(rights: readonly PublicRight[]): string {
  return rights.map(({ text }) => text).join(' and ')
}

/** A sentence without a full stop, as are the results of the next two. */
export function describePublicBucket(name: string, rights: readonly PublicRight[]): string {
  if (rights.length === 0) return `Bucket ${name} is private`
  return `Bucket ${name} is public: anybody may ${describeRights(rights)}`
}

export function describeAccessChanges(changes: readonly AccessChange[] = []): string[] {
  return changes.flatMap((change) => {
    const { opens, closes, stays } = change
    // Turning on object ACLs for a live site closes only the later uploads.
    const kept = stays.find(({ kind }) => kind === 'kept')?.patterns.join('\n')
    if (
      opens.length === 0 &&
      closes.length === 1 &&
      closes[0]?.kind === 'read' &&
      closes[0].patterns.join('\n') === kept
    )
      return `Closes in ${placeOf(change)}: strangers can no longer read new uploads, except those with the ACL public-read`
    const rest = stays.length === 0 ? '' : `, but can still ${describeRights(stays)}`
    return [
      ...opens.map(({ text }) => `Opens in ${placeOf(change)}: anybody may ${text}`),
      ...(closes.length === 0
        ? []
        : [`Closes in ${placeOf(change)}: strangers can no longer ${describeRights(closes)}${rest}`]),
    ]
  })
}

export function describeUnnamed(changes: readonly AccessChange[]): string[] {
  return changes.flatMap((change) =>
    change.unnamed.map(
      ({ text }) => `This also opens what you did not name: in ${placeOf(change)}, anybody may ${text}`,
    ),
  )
}

function placeOf({ bucket, shard }: AccessChange): string {
  return bucket === undefined ? `shard ${shard}` : `bucket ${bucket}`
}
