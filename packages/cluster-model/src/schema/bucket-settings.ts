// The settings of a bucket, with their limits. Each is a field of the bucket's entry in the tree, and of NamedBucket.
import { bucketTagsMax, eventKinds, faultOfTags, objectTagsMax } from '@backpack/protocol'
import * as z from 'zod'
import type { BucketSettings } from '../cluster-snapshot.js'

const words = z
  .array(z.string().regex(/^[!-~]{1,255}$/, 'must be 1 to 255 characters without spaces'))
  .max(100)

const corsRulesSchema = z
  .array(
    z.object({
      id: z.string().max(255).optional(),
      origins: words.min(1),
      methods: z.array(z.enum(['GET', 'HEAD', 'PUT', 'POST', 'DELETE'])).min(1),
      headers: words,
      exposeHeaders: words,
      maxAgeSeconds: z.int().min(0).optional(),
    }),
  )
  .max(100)

const publicPatterns = z
  .array(
    z
      .string()
      .max(1024)
      .regex(/^[^*?\p{Cc}\p{Cs}]*\*?$/u, 'must have no ? and no control character, and * only at its end'),
  )
  .max(100)

export const publicAccessSchema = z.object({
  objects: publicPatterns,
  listings: publicPatterns,
  location: z.boolean(),
  uploads: z.literal(true).optional(),
})

// Strict, because a list without one of its restrictions would publish too much.
const publicVariantsSchema = z.strictObject({
  variants: words,
  widths: z.array(z.int().min(1)).max(100),
  qualities: z.array(z.int().min(1).max(100)).max(100),
  ratios: words,
  crops: words.optional(),
  posters: z.literal(true).optional(),
  prefixes: z.array(z.string().min(1).max(1024)).max(100),
})

export const lifecycleLimits = {
  rulesMax: 1_000,
  idLengthMax: 255,
  prefixBytesMax: 1_024,
  daysMax: 1_000_000,
}

function tagsSchema(countMax: number) {
  return z
    .array(z.object({ key: z.string(), value: z.string() }))
    .min(1)
    .superRefine((tags, context) => {
      const fault = faultOfTags(
        tags.map(({ key, value }) => [key, value]),
        countMax,
      )
      if (fault !== undefined) context.addIssue(fault)
    })
}

const days = z.int().min(1).max(lifecycleLimits.daysMax).optional()
const amount = z.int().min(0).optional()

const lifecycleSchema = z
  .array(
    // Strict, because a rule without one of its conditions would delete too much.
    z.strictObject({
      id: z.string().min(1).max(lifecycleLimits.idLengthMax),
      enabled: z.boolean(),
      filterForm: z.enum(['And', 'Prefix']).optional(),
      prefix: z.string().max(lifecycleLimits.prefixBytesMax).optional(),
      tags: tagsSchema(objectTagsMax).optional(),
      sizeAboveBytes: amount,
      sizeBelowBytes: amount,
      expireAfterDays: days,
      expireAtMs: z.int().min(0).max(Date.UTC(10_000, 0)).optional(),
      abortAfterDays: days,
      noncurrentDays: days,
      noncurrentVersionsKept: amount,
      expiresDeleteMarkers: z.boolean().optional(),
    }),
  )
  .min(1)
  .max(lifecycleLimits.rulesMax)

/** A coordinator holds an image in memory while it is inspected. */
export const acceptedImageLimits = { bytesMax: 256 * 1024 ** 2, pixelsMax: 10_000_000_000 }

const acceptedImagesSchema = z.object({
  types: z
    .array(
      z.string().regex(/^(?:image|video)\/[a-z0-9.+-]{1,64}$/, 'must be a media type such as image/jpeg'),
    )
    .min(1)
    .max(100),
  bytesMax: z.int().min(1).max(acceptedImageLimits.bytesMax),
  pixelsMax: z.int().min(1).max(acceptedImageLimits.pixelsMax),
})

const originSchema = z.object({
  source: z.string().min(1).max(4_096),
  endpoint: z.string().optional(),
  region: z.string().optional(),
  witness: z.string().optional(),
  versionMs: z.int().min(0),
  changedAtMs: z.int(),
  bytesPerSecond: z.number().min(1),
  comparesDates: z.boolean().optional(),
  allowsPartialListings: z.boolean(),
  expectedFiles: z.int().min(0).optional(),
  copiedAtMs: z.int().optional(),
})

export const originOptionsSchema = z.looseObject({
  prefix: z.string().optional(),
  followLinks: z.boolean().optional(),
  nameEncoding: z.string().optional(),
  excludeHidden: z.boolean().optional(),
  hiddenImages: z.boolean().optional(),
  layout: z.literal('rails').optional(),
  acls: z.boolean().optional(),
  public: z.boolean().optional(),
  ignoreEtags: z.boolean().optional(),
})

const eventsSchema = z.object({
  id: z.string().regex(/^[0-9a-f]{16}$/),
  receiver: z.string(),
  prefix: z.string(),
  suffix: z.string(),
  kinds: z.array(z.enum(eventKinds)).min(1),
  format: z.enum(['s3', 'minio']),
  revision: z.int(),
})

/** All but `cors` are optional: earlier versions do not write them. */
export const bucketSettingsShape = {
  cors: corsRulesSchema,
  tags: tagsSchema(bucketTagsMax).optional(),
  lifecycle: lifecycleSchema.optional(),
  objectAcls: z.object({ id: z.string().regex(/^[0-9a-f]{16}$/) }).optional(),
  keptPublic: publicPatterns.optional(),
  keptOriginMs: z.int().optional(),
  etags: z.literal('md5').optional(),
  presets: words.max(16).optional(),
  maxAgeSeconds: z
    .int()
    .min(0)
    .max(365 * 86_400)
    .optional(),
  requiredMark: z.string().min(1).max(255).optional(),
  acceptedImages: acceptedImagesSchema.optional(),
  quotaBytes: z.int().min(1).optional(),
  stripsSlashes: z.literal([true, 'repeated']).optional(),
  publicAccess: publicAccessSchema.optional(),
  publicVariants: publicVariantsSchema.optional(),
  origin: originSchema.optional(),
  movedUntilMs: z.int().optional(),
  events: eventsSchema.optional(),
} satisfies Record<keyof BucketSettings, z.ZodType>

/** The fields of a bucket, or of its entry, that are settings and have a value. */
export function settingsOf(bucket: BucketSettings): BucketSettings {
  const settings = Object.entries(bucket).filter(
    ([field, value]) => Object.hasOwn(bucketSettingsShape, field) && value !== undefined,
  )
  return { cors: bucket.cors, ...Object.fromEntries(settings) }
}
