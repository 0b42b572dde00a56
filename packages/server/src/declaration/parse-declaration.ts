// Checks a declaration of buckets, and translates it into the settings of the single commands. Pure.
import type { DeclaredBucket, ShapeOf } from '@backpack/cluster-model'
import { durationArgument, sizeArgument } from '@backpack/command-line'
import {
  acceptSchema,
  acceptSettings,
  type ConfigProblem,
  corsSchema,
  corsSettings,
  schemaProblems,
  variantsSchema,
  variantsSettings,
} from '@backpack/coordinator/internal'
import { bucketNameRule, codeOf, eventKinds, isBucketName, messageOf } from '@backpack/protocol'
import { isWebhookUrl, webhookUrlRule } from '@backpack/system'
import * as z from 'zod'
import type {
  AcceptDeclaration,
  BucketDeclaration,
  VariantsDeclaration,
  WebhookDeclaration,
} from './bucket-declaration.js'

export interface ParsedBucket extends Omit<DeclaredBucket, 'webhook' | 'namespace'> {
  readonly webhook?: z.output<typeof webhookSchema> | false | undefined
  /** For the checks of `bucket variants`. */
  readonly variantArguments?: z.output<typeof variantsSchema> | undefined
}

type Path = readonly PropertyKey[]

/** A smaller number was probably meant as gigabytes or megabytes. */
const unitlessMin = { quota: 1_000_000, maxSize: 1_000 }

/** One entry may stand for a list, and so may a text with commas. */
function listOf<Entry extends z.ZodType>(entry: Entry) {
  const split = (given: unknown) =>
    typeof given === 'string' ? given.split(',').map((each) => each.trim()) : [given].flat()
  return z.preprocess(split, z.array(entry).max(100, 'has more than 100 entries'))
}

function sizeOf(bytesMin: number, example: string) {
  const hasUnit = (text: string) => !(Number(text) < bytesMin)
  return z
    .union([z.number().transform(String), z.string()], `must be a size such as ${example}`)
    .refine(hasUnit, `needs a unit, as in ${example}`)
}

// Without the slash, a word such as `no` would publish the objects whose keys begin with it.
const folder = z
  .string('must be a folder such as shop/')
  .regex(
    /^[^*?/][^*?]*\/\*?$/,
    'must be a folder such as shop/, with a slash at its end but not at its beginning, and no wildcard',
  )
  .transform((text) => text.replace(/\*$/, ''))
const textOf = z.union([z.string(), z.number()], 'must be a number').transform(String)
const anything = z.unknown().optional()

const fileSchema = z.strictObject({
  buckets: z.record(
    z.string(),
    z.unknown(),
    'must have the name of each bucket, followed by a colon and its settings',
  ),
})

const bucketSchema = z.strictObject(
  {
    public: anything,
    cors: anything,
    accept: anything,
    variants: anything,
    presets: anything,
    maxAge: anything,
    webhook: anything,
    quota: anything,
  } satisfies Record<keyof BucketDeclaration, unknown>,
  'must have settings such as public; if this is a setting, indent it below its bucket',
)

const acceptSection = z.strictObject({
  types: listOf(z.string('must be a type such as jpeg')),
  maxSize: sizeOf(unitlessMin.maxSize, '20mb').pipe(acceptSchema.shape.maxSize.unwrap()).optional(),
  maxPixels: textOf.pipe(acceptSchema.shape.maxPixels.unwrap()).optional(),
} satisfies Record<keyof AcceptDeclaration, unknown>)

const { variants: sizes, widths, qualities, ratios, crops, posters, mark } = variantsSchema.shape
const variantsSection = z.strictObject(
  {
    sizes: z
      .unknown()
      .refine(
        (given) => !isSection(given),
        'must be a list such as [w=200]; a map of names belongs in the file of --images-config',
      )
      .pipe(z.preprocess((given) => [given].flat(), sizes))
      .default([]),
    widths: widths.default([]),
    qualities: qualities.default([]),
    ratios: ratios.default([]),
    crops: crops.default([]),
    posters,
    folders: listOf(folder)
      .refine((list) => list.length > 0, 'is empty; leave it out for the whole bucket')
      .default([]),
    mark,
  } satisfies Record<keyof VariantsDeclaration, unknown>,
  'must be signed-only, false, or settings such as widths',
)

const presetsSchema = z.preprocess(
  (given) => [given].flat(),
  z
    .array(
      sizes.unwrap().element.refine((text) => text.includes('='), 'must be a query string such as w=400'),
    )
    .max(16, 'has more than 16 entries'),
)
const maxAgeSchema = z
  .string('must be a duration such as 1d')
  .pipe(durationArgument.refine((ms) => ms <= 365 * 86_400_000, 'must be at most 365d'))
  .transform((ms) => Math.round(ms / 1_000))

const filter = z.string().max(1_024).optional()
const file = z.string('must be the path of a file').min(1).optional()
const webhookSchema = z.strictObject(
  {
    url: z
      .string(`must be ${webhookUrlRule}`)
      .max(2_048)
      .refine(isWebhookUrl, { error: `must be ${webhookUrlRule}`, abort: true })
      .refine(
        (url) => new URL(url).username + new URL(url).password === '',
        'must have no user or password; use authorizationFile',
      ),
    secretFile: file,
    authorizationFile: file,
    prefix: filter,
    suffix: filter,
    kind: z.enum(eventKinds).optional(),
    format: z.enum(['s3', 'minio']).optional(),
  } satisfies ShapeOf<WebhookDeclaration>,
  'must have settings such as url',
)

const ofImages = ['unlisted', 'marks', 'strict', 'tokenFile', 'unresizable', 'describe', 'limits']
const ofBoth = ['sizes', 'widths', 'qualities', 'crops']
const misplaced = new Map([
  ...ofImages.map((key) => [key, 'it belongs in the file of --images-config'] as const),
  ...ofBoth.map(
    (key) =>
      [
        key,
        "it belongs under a bucket's variants, or for the whole server in the file of --images-config",
      ] as const,
  ),
  ['ratios', "it belongs under a bucket's variants"],
  ['presets', 'it belongs directly under a bucket, or for the whole server in the file of --images-config'],
  ['aspectRatios', 'write ratios under variants here, and aspectRatios in the file of --images-config'],
])

/** `value` has the key `buckets`. The buckets are complete only if there are no problems. */
export function parseDeclaration(value: unknown): { buckets: ParsedBucket[]; problems: ConfigProblem[] } {
  const checker = new Checker()
  // Zod's result would lack a bucket named `__proto__`.
  const { buckets = {} } = checker.check([], fileSchema, value ?? {}) ? (value as { buckets: object }) : {}
  const parsed = Object.entries(buckets).map(([name, settings]) => parseBucket(checker, name, settings ?? {}))
  return { buckets: parsed, problems: checker.problems }
}

function parseBucket(checker: Checker, name: string, value: unknown): ParsedBucket {
  const path = ['buckets', name]
  if (!isBucketName(name)) checker.note(path, `the name of a bucket must have ${bucketNameRule}`)
  const given = checker.check(path, bucketSchema, value) ?? {}
  /** Undefined if the setting is left out, or has a problem. */
  function setting<Result>(key: keyof BucketDeclaration, parse: (value: unknown, path: Path) => Result) {
    const own = [...path, key]
    if (given[key] === null)
      return checker.note(own, 'has no value; leave it out to keep the present setting')
    try {
      return given[key] === undefined ? undefined : parse(given[key], own)
    } catch (error) {
      if (codeOf(error) !== 'INVALID_OPTIONS') throw error
      return checker.note(own, messageOf(error))
    }
  }

  const publicObjects = setting('public', (value, path) => {
    if (typeof value === 'boolean') return value ? ['*'] : []
    if (typeof value === 'string' && !value.includes('/'))
      return checker.note(path, 'must be true or false, without quotes, or a list of folders such as [shop/]')
    return checker.check(path, listOf(folder), value)?.map((each) => `${each}*`)
  })
  const cors = setting('cors', (value, path) => {
    const origins = checker.check(
      path,
      listOf(z.string('must be an origin')).pipe(corsSchema.shape.origins.unwrap()),
      value === false ? [] : value,
    )
    return origins && corsSettings({ origins })
  })
  const accept = setting('accept', (value, path) => {
    if (value === false) return acceptSettings({ types: [], anything: true })
    const section = checker.check(path, acceptSection, isSection(value) ? value : { types: value })
    if (section?.types.length === 0)
      return checker.note(path, 'lists no type; write false to accept any file')
    return section && acceptSettings({ ...section, anything: false })
  })
  const variantArguments = setting('variants', (value, path) => {
    const mode = { signedOnly: value === 'signed-only', off: value === false }
    const section = checker.check(path, variantsSection, mode.signedOnly || mode.off ? {} : value)
    if (section === undefined) return undefined
    if (isSection(value) && section.sizes.length + section.widths.length === 0)
      return checker.note(path, 'needs sizes or widths; write signed-only to publish no variant')
    return { ...section, ...mode, variants: section.sizes, prefix: section.folders }
  })
  const variants = variantArguments && setting('variants', () => variantsSettings(variantArguments))
  if (variants?.publicVariants !== undefined && publicObjects !== undefined && publicObjects.length > 0)
    checker.note([...path, 'public'], 'must be false, because variants keeps the originals private')
  const quota = setting('quota', (value, path) => {
    const size = sizeOf(unitlessMin.quota, '500gb').pipe(
      sizeArgument.refine((bytes) => bytes > 0, 'must be more than 0, or false'),
    )
    return { quotaBytes: value === false ? undefined : checker.check(path, size, value) }
  })
  const webhook = setting('webhook', (value, path) => {
    for (const key of ['secret', 'authorization'])
      if (isSection(value) && key in value)
        return checker.note(
          [...path, key],
          `a declaration has no secrets; put it into a file, and name that in ${key}File`,
        )
    return value === false
      ? false
      : checker.check(path, webhookSchema, typeof value === 'string' ? { url: value } : value)
  })
  const presets = setting('presets', (value, path) => ({
    presets: value === false ? undefined : checker.check(path, presetsSchema, value),
  }))
  const maxAge = setting('maxAge', (value, path) => ({
    maxAgeSeconds: value === false ? undefined : checker.check(path, maxAgeSchema, value),
  }))
  const settings = [cors, accept, quota, presets, maxAge].filter((each) => each !== undefined)
  return { name, publicObjects, variants, variantArguments, settings, webhook }
}

function isSection(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

class Checker {
  readonly problems: ConfigProblem[] = []

  note(path: Path, message: string): undefined {
    this.problems.push({ path, message })
  }

  check<Schema extends z.ZodType>(path: Path, schema: Schema, value: unknown): z.output<Schema> | undefined {
    const { data, error } = schema.safeParse(value)
    for (const problem of error === undefined ? [] : schemaProblems(error, schema, misplaced))
      this.problems.push({ ...problem, path: [...path, ...(problem.path ?? [])] })
    return data
  }
}
