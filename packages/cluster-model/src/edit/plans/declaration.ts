// Plans the declared settings of several buckets as one write, from the plans of the single edits. Pure, except for random values.
import { detailOf } from '@backpack/protocol'
import { type AnonymousAccess, matchesPattern, withPublicObjects } from '../../anonymous-access.js'
import { noPublicVariants } from '../../private-originals.js'
import { accessOfEntry } from '../../public-grants.js'
import { compareRights } from '../../public-rights.js'
import type { BucketEntry } from '../../schema/acl-schemas.js'
import { bucketsMapCodec } from '../../znode-codec.js'
import type { RemovalModel } from '../read-model.js'
import { planSetEvents, type SetEventsRequest } from './bucket-events.js'
import { planSetSettings, type SettingsRequest } from './bucket-settings.js'
import { addedBucket, planAnonymousAccess, requireBucket, writeBuckets } from './buckets.js'
import { type EditPlan, refuse } from './edit-plan.js'
import { describeAnonymousAccess, rightsOfEntry } from './public-access.js'

type Settings = SettingsRequest['settings']

/** What is undefined stays as it is. */
export interface DeclaredBucket {
  readonly name: string
  /** For a bucket that must be created: the namespace whose photos it takes over. */
  readonly namespace?: string | undefined
  /** The patterns of the objects that anybody may read. */
  readonly publicObjects?: readonly string[] | undefined
  readonly variants?: Pick<Settings, 'publicVariants' | 'requiredMark'> | undefined
  /** Each is applied like one command. */
  readonly settings: readonly Settings[]
  readonly webhook?: Omit<SetEventsRequest, 'name'> | false | undefined
}

export interface DeclarationRequest {
  readonly buckets: readonly DeclaredBucket[]
  /** For a start: it opens only the new buckets that it creates, and these. `advice` says how to open the others. */
  readonly opensOnly?: { readonly names: readonly string[]; readonly advice: string } | undefined
}

/** The model of a draft has only its own bucket. With all buckets, the steps would cost the square of their number. */
interface Draft extends Pick<EditPlan, 'done' | 'warnings'> {
  readonly model: RemovalModel
}

/** `done` names only what changes. */
export function planDeclaration(model: RemovalModel, { buckets, opensOnly }: DeclarationRequest): EditPlan {
  const entries = new Map(model.buckets)
  const drafts: Draft[] = []
  const reasons: string[] = []
  for (const bucket of buckets) {
    try {
      const draft = withBucket({ ...model, buckets: entries }, bucket, opensOnly)
      entries.set(bucket.name, requireBucket(draft.model, bucket.name))
      drafts.push(draft)
    } catch (error) {
      const own = detailOf(error, 'reasons') as readonly string[] | undefined
      if (own === undefined) throw error
      reasons.push(...own.map((reason) => `${bucket.name}: ${reason}`))
    }
  }
  if (reasons.length > 0) refuse(...reasons)
  return {
    writes: writeBuckets(model, [...entries]),
    done: drafts.flatMap(({ done }) => done),
    warnings: [...new Set(drafts.flatMap(({ warnings }) => warnings))],
  }
}

function withBucket(
  model: RemovalModel,
  bucket: DeclaredBucket,
  opensOnly: DeclarationRequest['opensOnly'],
): Draft {
  const { name, namespace, settings, webhook } = bucket
  const present = model.buckets?.get(name)
  const { entry, ...report } =
    present === undefined
      ? addedBucket(model, { name, namespace })
      : { entry: present, done: [], warnings: [] }
  let draft: Draft = { ...report, model: { ...model, buckets: new Map([[name, entry]]) } }
  const isEmpty = present === undefined ? namespace === undefined : opensOnly?.names.includes(name) === true
  draft =
    opensOnly === undefined || isEmpty
      ? withAccess(draft, bucket)
      : withoutOpening(draft, bucket, opensOnly.advice)
  for (const each of settings) draft = withStep(draft, planSetSettings(draft.model, { name, settings: each }))
  if (webhook === false && requireBucket(draft.model, name).events !== undefined)
    refuse(
      `A declaration does not remove a webhook, because events may be waiting. Run "bucket notify ${name} --off"`,
    )
  return webhook ? withStep(draft, planSetEvents(draft.model, { ...webhook, name })) : draft
}

/** Public objects and separate variants exclude each other, so the one that ends goes first. */
function withAccess(before: Draft, { name, publicObjects, variants }: DeclaredBucket): Draft {
  const withVariants = (draft: Draft) =>
    variants === undefined
      ? draft
      : withStep(draft, planSetSettings(draft.model, { name, settings: variants }))
  if (publicObjects === undefined) return withVariants(before)
  const change = (present: AnonymousAccess) => withPublicObjects(present, publicObjects)
  const withObjects = (draft: Draft) => withStep(draft, planAnonymousAccess(draft.model, { name, change }))
  const draft =
    variants?.publicVariants === undefined
      ? withObjects(withVariants(before))
      : withVariants(withObjects(before))
  const entry = requireBucket(draft.model, name)
  const staysPublic = publicObjects.length === 0 && variants === undefined && rightsOfEntry(entry).length > 0
  return staysPublic ? withWarning(draft, describeAnonymousAccess(name, entry)) : draft
}

/** If the declaration would open anything, only what it withdraws is applied. */
function withoutOpening(before: Draft, bucket: DeclaredBucket, advice: string): Draft {
  const { name, publicObjects: wanted } = bucket
  const whole = withAccess(before, bucket)
  const [present, declared] = [requireBucket(before.model, name), requireBucket(whole.model, name)]
  const openings = compareRights(rightsOfEntry(present), rightsOfEntry(declared)).opens.map(
    ({ text }) => `anybody may ${text}`,
  )
  if (openings.length === 0) return whole
  const { objects } = accessOfEntry(present)
  const within = (patterns: readonly string[], others: readonly string[]) =>
    patterns.filter((each) => matchesPattern(others, each))
  const publicObjects = wanted && [...new Set([...within(wanted, objects), ...within(objects, wanted)])]
  const variants = bucket.variants && sharedVariants(present, declared)
  return withWarning(
    withAccess(before, { name, settings: [], publicObjects, variants }),
    `A start does not open the existing bucket ${name} further. The declaration says that ${openings.join(', and ')}. ${advice}`,
  )
}

/** The variants that both entries publish. A watermark stays, because another one may hide less. */
function sharedVariants(present: BucketEntry, declared: BucketEntry): DeclaredBucket['variants'] {
  if ((present.publicVariants ?? declared.publicVariants) === undefined) return undefined
  const requiredMark = present.requiredMark ?? declared.requiredMark
  const [before, after] = [rightsOfEntry(present), rightsOfEntry({ ...declared, requiredMark })]
  const { stays } =
    declared.publicVariants === undefined ? compareRights(after, before) : compareRights(before, after)
  const { allowed, patterns = [] } = stays.find(({ kind }) => kind === 'variants') ?? {}
  const prefixes = patterns.includes('*') ? [] : patterns.map((each) => each.slice(0, -1))
  return { publicVariants: { ...noPublicVariants, ...allowed, prefixes }, requiredMark }
}

function withStep({ model, done, warnings }: Draft, plan: EditPlan): Draft {
  const [write] = plan.writes
  if (write === undefined) return { model, done, warnings }
  return {
    model: { ...model, buckets: bucketsMapCodec.decode(write.path, write.data) },
    done: [...done, ...plan.done],
    warnings: [...warnings, ...plan.warnings],
  }
}

function withWarning(draft: Draft, warning: string): Draft {
  return { ...draft, warnings: [...draft.warnings, warning] }
}
