// Plans the one edit that changes settings of a bucket. Pure.
import { describePeriod } from '@backpack/protocol'
import { formatBytes, problemsOf } from '@backpack/system'
import { isDeepStrictEqual } from 'node:util'
import * as z from 'zod'
import type { BucketSettings } from '../../cluster-snapshot.js'
import { describePublicVariants } from '../../private-originals.js'
import type { BucketEntry } from '../../schema/acl-schemas.js'
import { bucketSettingsShape } from '../../schema/bucket-settings.js'
import { formatSize } from '../../schema/format-size.js'
import type { ClusterModel } from '../read-model.js'
import { type GrowingRequest, requireBucket, writeBuckets } from './buckets.js'
import { type EditPlan, refuse } from './edit-plan.js'

/** Public access changes together with the user `*`: see public-access.ts. An origin, events and object ACLs have edits of their own. */
type PlainSettings = Omit<
  BucketSettings,
  'publicAccess' | 'origin' | 'movedUntilMs' | 'events' | 'objectAcls' | 'keptPublic' | 'keptOriginMs'
>

export interface SettingsRequest extends GrowingRequest {
  /** Each replaces the present value, and undefined removes it. Settings that are not named stay. */
  readonly settings: Partial<PlainSettings>
  /** Adds the rules of `cors` to the present ones, and changes nothing else. Default: false. */
  readonly addsCors?: boolean | undefined
}

interface SettingRule {
  /** What is true after the edit, as a sentence. */
  readonly describe: (name: string, settings: BucketSettings) => string
}

const rules: Readonly<Record<keyof PlainSettings, SettingRule>> = {
  cors: {
    describe: (name, { cors }) =>
      `Web pages from ${cors.flatMap((rule) => rule.origins).join(', ') || 'no other site'} may send requests to bucket ${name}`,
  },
  etags: {
    describe: (name, { etags }) =>
      `New objects of bucket ${name} get ${etags === 'md5' ? 'MD5' : 'opaque'} ETags; stored objects keep theirs`,
  },
  tags: { describe: (name, { tags = [] }) => `Bucket ${name} has ${tags.length} tags` },
  lifecycle: {
    describe: (name, { lifecycle = [] }) => `Bucket ${name} has ${lifecycle.length} lifecycle rules`,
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
  },
  presets: {
    describe: (name, { presets }) =>
      `Uploads to bucket ${name} get ${presets === undefined ? "the server's presets" : `these presets: ${presets.join(', ') || 'none'}`}`,
  },
  maxAgeSeconds: {
    describe: (name, { maxAgeSeconds }) =>
      `Caches may keep what is public in bucket ${name} for ${maxAgeSeconds === undefined ? 'the default time' : describePeriod(maxAgeSeconds * 1_000)}, even after a delete`,
  },
  requiredMark: {
    describe: (name, { requiredMark }) =>
      requiredMark === undefined
        ? `Bucket ${name} requires no watermark`
        : `In bucket ${name}, only signed requests get a variant without the watermark`,
  },
  acceptedImages: {
    describe: (name, { acceptedImages: accepted }) =>
      accepted === undefined
        ? `Bucket ${name} accepts any file`
        : `Bucket ${name} accepts only ${accepted.types.join(', ')}, up to ${formatSize(accepted.bytesMax)} and ` +
          `${accepted.pixelsMax} pixels; stored objects are not checked`,
  },
  quotaBytes: {
    describe: (name, { quotaBytes }) =>
      `Bucket ${name} has ${quotaBytes === undefined ? 'no quota' : `a quota of ${formatBytes(quotaBytes)}`}`,
  },
  stripsSlashes: {
    describe: (name, { stripsSlashes }) =>
      `In bucket ${name}, /a.jpg and a.jpg are ${stripsSlashes === undefined ? 'different keys' : 'the same key'}` +
      (stripsSlashes === 'repeated' ? ', and so are /a//1.jpg and a/1.jpg' : ''),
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
  const entry: BucketEntry = { ...present, ...data }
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
