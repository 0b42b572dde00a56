// Reads the options for images, from a file too, and reports all problems at once.
import { type Limits, sideMax, timerMsMax, type Variant } from '@backpack/images'
import { configError, parseConfigText, readConfigText } from '../common/config-text.js'
import { type ConfigProblem, schemaProblems, showProblem } from '../common/schema-problems.js'
import { messageOf, type Secret } from '@backpack/protocol'
import { parseDuration, parseSize, nearestName, readSecret, withUnit } from '@backpack/system'
import { dirname, resolve } from 'node:path'
import * as z from 'zod'
import { defaultImageLimits } from './default-limits.js'
import { type Marks, markSchema, readMarks } from './marks.js'
import { expectedRatio, listableCrops, readRatio } from '../common/image-parameters.js'
import { parseVariantText } from './parse-variant.js'
import type { ImageLimits, ImageOptions } from '../../core/index.js'

export interface ImageConfig {
  readonly sizes: ReadonlyMap<string, Variant>
  /** Undefined: any variant is allowed. */
  readonly widths: readonly number[] | undefined
  readonly qualities: readonly number[]
  /** Such as `16:9`. */
  readonly ratios: readonly string[]
  readonly crops: readonly string[]
  readonly unlisted: 'refuse' | 'round'
  readonly marks: Marks
  /** Undefined: the listener decides. */
  readonly strict: boolean | undefined
  readonly token: Secret | undefined
  readonly unresizable: 'refuse' | 'original'
  readonly presets: readonly Variant[]
  /** As they were given. */
  readonly presetTexts: readonly string[]
  readonly describe: boolean
  readonly limits: Limits
  /** Settings that are accepted but are probably mistakes. */
  readonly warnings: readonly string[]
}

const presetsMax = 16

function positiveInteger(message: string) {
  return z.int(message).min(1, message)
}

const countSchema = positiveInteger('must be a whole number, 1 or more').optional()
const bytesSchema = z
  .preprocess(
    withUnit(parseSize),
    positiveInteger('must be a positive size such as 64MiB, or a number of bytes'),
  )
  .optional()
const durationSchema = z
  .preprocess(
    withUnit(parseDuration),
    positiveInteger('must be a positive duration such as 20s, or a number of milliseconds').overwrite((ms) =>
      Math.min(ms, timerMsMax),
    ),
  )
  .optional()

const limitsShape = {
  workers: countSchema,
  waitingMax: countSchema,
  clientWaitingMax: countSchema,
  uploadsWaitingMax: countSchema,
  waitMs: durationSchema,
  shortWaitMs: durationSchema,
  workMs: durationSchema,
  memoryBytesMax: bytesSchema,
  idleMs: durationSchema,
  originalBytesMax: bytesSchema,
  originalPixelsMax: countSchema,
  framesMax: countSchema,
  madePixelsMax: countSchema,
  addedPixelsMax: countSchema,
} satisfies Record<keyof ImageLimits, z.ZodType>

const nameSchema = z
  .string()
  .regex(
    /^[\w-]{1,32}$/,
    'the name must be 1 to 32 letters, digits, hyphens or underscores, such as thumb-2x',
  )
const variantSchema = z.string('must be a query string such as w=200&h=200&fit=crop')
const qualityMessage = 'must be a whole number from 1 to 100'
const ratioSchema = z.union([z.string(), z.number()], 'must be a ratio such as 16:9').transform(String)
const pathMessage = 'must be the path of a file'

const schema = z.strictObject(
  {
    sizes: z
      .record(nameSchema, variantSchema, 'must be a map with entries such as "thumb: w=200"')
      .optional(),
    widths: z
      .array(
        positiveInteger('must be a whole number of pixels, such as 400'),
        'must be a list such as [400, 800]',
      )
      .optional(),
    qualities: z
      .array(positiveInteger(qualityMessage).max(100, qualityMessage), 'must be a list such as [75]')
      .optional(),
    aspectRatios: z.array(ratioSchema, 'must be a list such as ["1:1", "16:9"]').optional(),
    crops: z
      .array(
        z.enum(listableCrops, `must be one of ${listableCrops.join(', ')}`),
        'must be a list such as [faces]',
      )
      .optional(),
    unlisted: z.enum(['refuse', 'round'], 'must be refuse or round').optional(),
    marks: z
      .record(nameSchema, markSchema, 'must be a map with entries such as "logo: { file: logo.png }"')
      .optional(),
    strict: z.boolean('must be true or false').optional(),
    tokenFile: z.string(pathMessage).min(1, pathMessage).optional(),
    unresizable: z.enum(['refuse', 'original'], 'must be refuse or original').optional(),
    presets: z
      .array(variantSchema, 'must be a list such as [thumb, w=400]')
      .max(presetsMax, `must have at most ${presetsMax} entries`)
      .optional(),
    describe: z.boolean('must be true or false').optional(),
    limits: z.strictObject(limitsShape, 'must be a map with entries such as "workMs: 20s"').optional(),
  },
  'must be a map with entries such as "widths: [400, 800]"',
)

const ofDeclaration = ['buckets', 'variants', 'folders', 'posters', 'public', 'accept', 'maxAge']
const misplaced = new Map([
  ...ofDeclaration.map((key) => [key, 'it belongs in the file of --buckets'] as const),
  ['ratios', 'write aspectRatios here, and ratios in the file of --buckets'],
])

type Settings = z.output<typeof schema>

/** Throws INVALID_OPTIONS. */
export async function readImageConfig({ configFile, ...rest }: ImageOptions): Promise<ImageConfig> {
  const file = configFile === undefined ? undefined : await readSettings(configFile)
  const parsed = schema.safeParse(definedOf(rest))
  if (!parsed.success) throw configError(schemaProblems(parsed.error, schema))
  const given = parsed.data
  const options = { ...file?.settings, ...given }
  // A setting that is given directly replaces the one in the file, so its problems have no line.
  const isInFile = ({ path = [] }: ConfigProblem) => !Object.keys(given).some((key) => key === path[0])
  const locate = (problem: ConfigProblem) =>
    file !== undefined && isInFile(problem) ? file.locate(problem) : problem
  const { sizes, presets, problems } = parseVariants(options)
  const { marks, problems: markProblems } = await readMarks(options.marks)
  problems.push(...allowListProblems(options), ...markProblems)
  const token = await readSecret({ file: options.tokenFile, environment: undefined, noun: 'token' }).catch(
    (error: unknown) => void problems.push({ path: ['tokenFile'], message: messageOf(error) }),
  )
  if (problems.length > 0)
    throw configError(problems.map(locate), { file: problems.some(isInFile) ? configFile : undefined })
  const limits = { ...defaultImageLimits(), ...definedOf(options.limits ?? {}) }
  const { unresizable = 'refuse', describe = presets.length > 0, widths = token && [] } = options
  // Such a width does no harm, so it does not prevent a start.
  const message = `has no effect, because variants are at most ${sideMax} pixels wide; lower or remove it`
  const tooWide = (widths ?? []).flatMap((width, index) =>
    width > sideMax ? [{ path: ['widths', index], message }] : [],
  )
  const warnings = [...(file?.warnings ?? []), ...tooWide.map(locate).map(showProblem)]
  const { qualities = [], aspectRatios: ratios = [], crops = [], unlisted = 'refuse', strict } = options
  return {
    sizes,
    widths,
    qualities,
    ratios,
    crops,
    unlisted,
    marks,
    strict,
    token,
    unresizable,
    presets,
    presetTexts: options.presets ?? [],
    describe,
    limits,
    warnings,
  }
}

/** The settings of a file, in which all paths are absolute. Throws INVALID_OPTIONS. */
export async function readImageSettings(file: string): Promise<Record<string, unknown>> {
  return (await readSettings(file)).settings
}

async function readSettings(file: string) {
  const { value, problems, warnings, locate } = parseConfigText(await readConfigText(file), file)
  // The defaults allow every variant, so a file that was emptied by accident must not select them.
  if (value === null || value === undefined) {
    const message =
      'the file is empty or has only comments; list the allowed widths, or write {} to allow any variant'
    throw configError([{ message }], { file })
  }
  const { data: settings, error } = schema.safeParse(value)
  const invalid = error === undefined ? [] : schemaProblems(error, schema, misplaced).map(locate)
  if (settings === undefined || problems.length > 0) throw configError([...problems, ...invalid], { file })
  if (settings.tokenFile !== undefined) settings.tokenFile = resolve(dirname(file), settings.tokenFile)
  const { marks = {} } = settings
  for (const [name, mark] of Object.entries(marks))
    marks[name] = { ...mark, file: resolve(dirname(file), mark.file) }
  return { settings, warnings, locate }
}

function parseVariants({ sizes: named = {}, presets: listed = [], marks = {} }: Settings) {
  const problems: ConfigProblem[] = []
  const variantOf = (path: readonly PropertyKey[], text: string): Variant[] => {
    try {
      const variant = parseVariantText(text)
      const { markName } = variant.edits ?? {}
      if (markName !== undefined && !Object.hasOwn(marks, markName))
        problems.push({ path, message: `there is no ${markName} under marks` })
      return [variant]
    } catch (error) {
      problems.push({ path, message: messageOf(error) })
      return []
    }
  }
  const sizes = new Map(
    Object.entries(named).flatMap(([name, text]) =>
      variantOf(['sizes', name], text).map((variant) => [name, variant] as const),
    ),
  )
  const presets = listed.flatMap((text, index) => {
    if (Object.hasOwn(named, text)) return sizes.get(text) ?? []
    if (text.includes('=')) return variantOf(['presets', index], text)
    const nearest = nearestName(text, Object.keys(named))
    const advice = nearest === undefined ? '' : `; did you mean ${nearest}?`
    const message = `must be a name from sizes, or a query string such as w=400${advice}`
    problems.push({ path: ['presets', index], message })
    return []
  })
  return { sizes, presets, problems }
}

function allowListProblems(settings: Settings): ConfigProblem[] {
  // Without widths they would restrict nothing.
  const problems = (['qualities', 'aspectRatios', 'crops'] as const)
    .filter((key) => settings[key] !== undefined && settings.widths === undefined)
    .map((key): ConfigProblem => ({ path: [key], message: 'needs widths, such as "widths: [400, 800]"' }))
  for (const [index, text] of (settings.aspectRatios ?? []).entries()) {
    try {
      readRatio(text, 'ratio')
    } catch {
      problems.push({ path: ['aspectRatios', index], message: `must be ${expectedRatio}` })
    }
  }
  return problems
}

function definedOf(settings: object): object {
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined))
}
