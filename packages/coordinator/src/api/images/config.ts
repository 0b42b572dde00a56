// Reads the options for images, from a file too, and reports all problems at once.
import { parseConfigText, readConfigText } from '../common/config-text.js'
import { ClusterError, messageOf, type Secret } from '@backpack/protocol'
import { parseDuration, parseSize, problemsOf, readSecret, withUnit } from '@backpack/system'
import { availableParallelism } from 'node:os'
import { dirname, resolve } from 'node:path'
import * as z from 'zod'
import { parseVariantText, type Variant } from './variant.js'
import { type ImageLimits, imageLimits, type ImageOptions } from '../../core/index.js'

export interface ImageConfig {
  readonly sizes: ReadonlyMap<string, Variant>
  /** Undefined: any variant is allowed. */
  readonly widths: readonly number[] | undefined
  readonly token: Secret | undefined
  readonly unresizable: 'refuse' | 'original'
  readonly presets: readonly Variant[]
  readonly describe: boolean
  readonly limits: ImageLimits
}

const presetsMax = 16
/** A longer timer would fire immediately. */
const timerMsMax = 2 ** 31 - 1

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
  waitMs: durationSchema,
  workMs: durationSchema,
  memoryBytesMax: bytesSchema,
  idleMs: durationSchema,
  originalBytesMax: bytesSchema,
  originalPixelsMax: countSchema,
  framesMax: countSchema,
  madePixelsMax: countSchema,
} satisfies Record<keyof ImageLimits, z.ZodType>

const nameSchema = z
  .string()
  .regex(
    /^[\w-]{1,32}$/,
    'the name must be 1 to 32 letters, digits, hyphens or underscores, such as thumb-2x',
  )
const variantSchema = z.string('must be a query string such as w=200&h=200&fit=crop')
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

/** Throws INVALID_OPTIONS. */
export async function readImageConfig({ configFile, ...given }: ImageOptions): Promise<ImageConfig> {
  const fromFile = configFile === undefined ? {} : checked(await readSettings(configFile))
  if (fromFile.tokenFile !== undefined)
    fromFile.tokenFile = resolve(dirname(configFile ?? ''), fromFile.tokenFile)
  const options = { ...fromFile, ...checked(definedOf(given)) }
  const problems: string[] = []
  const variantOf = (place: string, text: string): Variant[] => {
    try {
      return [parseVariantText(text)]
    } catch (error) {
      problems.push(`${place}: ${messageOf(error)}`)
      return []
    }
  }
  const named = Object.entries(options.sizes ?? {})
  const sizes = new Map(
    named.flatMap(([name, text]) =>
      variantOf(`sizes.${name}`, text).map((variant) => [name, variant] as const),
    ),
  )
  const presets = (options.presets ?? []).flatMap((text) => sizes.get(text) ?? variantOf('presets', text))
  const token = await readSecret({ file: options.tokenFile, environment: undefined, noun: 'token' }).catch(
    (error: unknown) => void problems.push(`tokenFile: ${messageOf(error)}`),
  )
  if (problems.length > 0) throw invalidOptions(problems)
  const limits = { ...imageLimits, workers: availableParallelism(), ...definedOf(options.limits ?? {}) }
  const { unresizable = 'refuse', describe = presets.length > 0, widths = token && [] } = options
  return { sizes, widths, token, unresizable, presets, describe, limits }
}

/** The defaults allow every variant, so a file that was emptied by accident must not select them. */
async function readSettings(file: string): Promise<unknown> {
  const settings = parseConfigText(await readConfigText(file))
  if (settings !== null && settings !== undefined) return settings
  throw invalidOptions([
    `${file} is empty or has only comments: list the allowed widths, or write {} to allow any size`,
  ])
}

function definedOf(settings: object): object {
  return Object.fromEntries(Object.entries(settings).filter(([, value]) => value !== undefined))
}

function checked(value: unknown): z.output<typeof schema> {
  const { success, data, error } = schema.safeParse(value)
  if (success) return data
  throw invalidOptions(problemsOf(error, 'images'))
}

function invalidOptions(problems: readonly string[]): ClusterError {
  return new ClusterError('INVALID_OPTIONS', `Options for images not accepted: ${problems.join('; ')}`, {
    problems,
  })
}
