// Plans the one edit that changes settings of a bucket. Pure.
import type { Feature } from '@backpack/protocol'
import { formatBytes, problemsOf } from '@backpack/system'
import { isDeepStrictEqual } from 'node:util'
import * as z from 'zod'
import type { BucketSettings } from '../../cluster-snapshot.js'
import { describePublicVariants } from '../../private-originals.js'
import type { BucketEntry } from '../../schema/acl-schemas.js'
import { bucketSettingsShape } from '../../schema/bucket-settings.js'
import { formatSize } from '../../schema/format-size.js'
import { type GatedRequest, requireFeature } from '../feature-gate.js'
import type { ClusterModel } from '../read-model.js'
import { type GrowingRequest, requireBucket, writeBuckets } from './buckets.js'
import { type EditPlan, refuse } from './edit-plan.js'

/** Public access changes together with the user `*`: see public-access.ts. An origin, events and object ACLs have edits of their own. */
type PlainSettings = Omit<
  BucketSettings,
  'publicAccess' | 'origin' | 'movedUntilMs' | 'events' | 'objectAcls' | 'keptPublic' | 'keptOriginMs'
>

export interface SettingsRequest extends GrowingRequest, GatedRequest {
  /** Each replaces the present value, and undefined removes it. Settings that are not named stay. */
  readonly settings: Partial<PlainSettings>
  /** Adds the rules of `cors` to the present ones, and changes nothing else. Default: false. */
  readonly addsCors?: boolean | undefined
}

interface SettingRule {
  /** What is true after the edit, as a sentence. */
  readonly describe: (name: string, settings: BucketSettings) => string
  /** For a setting that a daemon without the feature would get wrong. It applies whenever the setting is given a value. */
  readonly gate?: { readonly feature: Feature; readonly action: string }
}

const rules: Readonly<Record<keyof PlainSettings, SettingRule>> = {
  cors: {
    describe: (name, { cors }) =>
      `Web pages from ${cors.flatMap((rule) => rule.origins).join(', ') || 'no other site'} may send requests to bucket ${name}`,
  },
  etags: {
    describe: (name, { etags }) =>
      `New objects of bucket ${name} get ${etags === 'md5' ? 'MD5' : 'opaque'} ETags; stored objects keep theirs`,
    gate: { feature: 'md5-etags', action: 'Switching to MD5 ETags' },
  },
  tags: { describe: (name, { tags = [] }) => `Bucket ${name} has ${tags.length} tags` },
  lifecycle: {
    describe: (name, { lifecycle = [] }) => `Bucket ${name} has ${lifecycle.length} lifecycle rules`,
    gate: { feature: 'bucket-lifecycle', action: 'A lifecycle rule' },
  },
  publicVariants: {
    describe: (name, { publicVariants, requiredMark }) => {
      if (publicVariants === undefined)
        return `In bucket ${name}, variants have the access of their originals`
      const listed = describePublicVariants(publicVariants)
      const marked = requiredMark === undefined ? '' : ` with the watermark ${requiredMark}`
      const variants =
        listed === undefined ? 'no variant is public' : `anybody may get these variants${marked}: ${listed}`
      return `In bucket ${name}, the originals are private, and ${variants}`
    },
    gate: { feature: 'public-variants', action: 'Separating variants from their originals' },
  },
  requiredMark: {
    describe: (name, { requiredMark }) =>
      requiredMark === undefined
        ? `Bucket ${name} requires no watermark`
        : `In bucket ${name}, only signed requests get a variant without the watermark`,
    gate: { feature: 'required-mark', action: 'A watermark' },
  },
  acceptedImages: {
    describe: (name, { acceptedImages: accepted }) =>
      accepted === undefined
        ? `Bucket ${name} accepts any file`
        : `Bucket ${name} accepts only ${accepted.types.join(', ')}, up to ${formatSize(accepted.bytesMax)} and ` +
          `${accepted.pixelsMax} pixels; stored objects are not checked`,
    gate: { feature: 'accepted-images', action: 'Accepting only images' },
  },
  quotaBytes: {
    describe: (name, { quotaBytes }) =>
      `Bucket ${name} has ${quotaBytes === undefined ? 'no quota' : `a quota of ${formatBytes(quotaBytes)}`}`,
    gate: { feature: 'bucket-quota', action: 'A quota' },
  },
  stripsSlashes: {
    describe: (name, { stripsSlashes }) =>
      `In bucket ${name}, /a.jpg and a.jpg are ${stripsSlashes === undefined ? 'different keys' : 'the same key'}` +
      (stripsSlashes === 'repeated' ? ', and so are /a//1.jpg and a/1.jpg' : ''),
    gate: { feature: 'stripped-slashes', action: 'Stripping slashes' },
  },
  hasObjectTags: {
    describe: (name) => `The objects of bucket ${name} can have tags`,
    gate: { feature: 'object-tags', action: 'Tagging an object, or importing its ETag,' },
  },
}

const settingsSchema = z.object(bucketSettingsShape).omit({
  publicAccess: true,
  origin: true,
  movedUntilMs: true,
  events: true,
  objectAcls: true,
  keptPublic: true,
  keptOriginMs: true,
})

export function planSetSettings(model: ClusterModel, request: SettingsRequest): EditPlan {
  const { name, leavesReserve, addsCors = false } = request
  const present = requireBucket(model, name)
  const settings = addsCors
    ? { cors: withRules(present.cors, request.settings.cors ?? []) }
    : request.settings
  const { success, data, error } = settingsSchema.safeParse({ ...present, ...settings })
  if (!success) refuse(...problemsOf(error, 'settings'))
  const fields = settingsSchema.keyof().options.filter((field) => field in settings)
  let entry: BucketEntry = { ...present, ...data }
  for (const field of fields) {
    const { gate } = rules[field]
    if (gate !== undefined && data[field] !== undefined) entry = requireFeature(model, entry, gate)
  }
  // A mark, a quota or a failed attempt to strip slashes leaves nothing behind that an earlier version would get wrong.
  for (const field of ['requiredMark', 'quotaBytes', 'stripsSlashes'] as const)
    if (entry[field] === undefined)
      entry = { ...entry, requires: entry.requires?.filter((each) => each !== rules[field].gate?.feature) }
  return {
    writes: writeBuckets(model, [[name, entry]], leavesReserve),
    done: fields.map((field) => rules[field].describe(name, entry)),
    warnings: warnOfRemovedOrigins(name, present.cors, entry.cors),
  }
}

type CorsRules = BucketSettings['cors']

/** The first rule that matches a request decides, so the new rules go first. Equal rules are merged. */
function withRules(present: CorsRules, added: CorsRules): CorsRules {
  const isLike = (one: CorsRules[number]) => (other: CorsRules[number]) =>
    isDeepStrictEqual({ ...one, origins: [] }, { ...other, origins: [] })
  const merged = added.map((rule) => ({
    ...rule,
    origins: [...new Set([...present.filter(isLike(rule)), rule].flatMap(({ origins }) => origins))],
  }))
  return [...merged, ...present.filter((rule) => !added.some(isLike(rule)))]
}

function warnOfRemovedOrigins(name: string, before: CorsRules, after: CorsRules): string[] {
  const kept = new Set(after.flatMap(({ origins }) => origins))
  const removed = [...new Set(before.flatMap(({ origins }) => origins))].filter((each) => !kept.has(each))
  if (removed.length === 0 || kept.has('*')) return []
  return [`This removes ${removed.join(', ')} from the origins of bucket ${name}`]
}
