// Checks what yargs parsed. Every problem of a command line is reported at once.
import { parseDuration, parseSize } from '@backpack/system'
import * as z from 'zod'
import { usageError } from './cli-error.js'
import { unmarkDashes } from './dash-arguments.js'
import { printNote } from './output.js'
import { logLevels } from './shared-options.js'

const capacityBytesUsual = 2 ** 20
const sizeMessage = 'must be a size such as 500mb, 10gb or 1.5tb'

export const pathArgument = z.string('a path is missing').min(1, 'a path is missing')

/** 0 lets the system choose a free port. */
export const listenPortArgument = wholeNumberArgument({ min: 0, max: 65_535 })

export const portArgument = wholeNumberArgument({ min: 1, max: 65_535 })

/** Bytes, or a size with a unit: 500mb, 64MiB, 1.5tb; 1 gb is 2^30 bytes. */
export const sizeArgument = z.string().transform(parseSize).pipe(z.number(sizeMessage))

/** For capacities that hold many photos. A small number without a unit is taken as bytes, but the user gets a warning. */
export const capacityArgument = z
  .string()
  .transform((text) => {
    const number = text.trim()
    if (/^\d+(\.\d+)?$/.test(number) && Number(number) > 0 && Number(number) < capacityBytesUsual) {
      printNote(`Warning: ${number} without a unit is ${number} bytes. For gigabytes, write ${number}gb.`)
    }
    return text
  })
  .pipe(sizeArgument)

export const logLevelArgument = z.enum(logLevels, `must be one of ${logLevels.join(', ')}`)

/** The address of a daemon. If it has a path, the path comes before every name. */
export const urlArgument = z
  .url({ protocol: /^https?$/, error: 'must be a URL such as http://127.0.0.1:10001' })
  .transform((text) => new URL(text))

const unitlessRateMin = 10_000
const message = 'must be a duration such as 30m, 6h or 1d'

/** In ms. `0` and `never` give 0. */
export const durationArgument = z.string().transform((text, context): number => {
  if (text === '0' || text === 'never') return 0
  const milliseconds = parseDuration(text) ?? 0
  if (milliseconds > 0) return milliseconds
  context.issues.push({ code: 'custom', message, input: text })
  return z.NEVER
})

/** How long something is kept. Elsewhere `never` means 0, which here would keep nothing at all. */
export const keepingArgument = z
  .string()
  .refine(
    (text) => text !== 'never',
    '`never` is ambiguous: give a period such as 3650d to keep them, or 0 to keep nothing',
  )
  .pipe(durationArgument)

/** Bytes a second. Other programs take a small number for KiB or MB. */
export const rateArgument = z
  .string()
  .refine(
    (text) => !(Number(text) > 0 && Number(text) < unitlessRateMin),
    'needs a unit, such as 500kb or 50mb',
  )
  .pipe(sizeArgument)

/** Returns the checked arguments, without options that the schema does not name. Throws CliError with all problems. */
export function parseArguments<Schema extends z.ZodType>(schema: Schema, given: unknown): z.output<Schema> {
  const argv = unmarkDashes(given)
  const parsed = schema.safeParse(argv)
  if (parsed.success) return parsed.data
  const problems = parsed.error.issues.map(({ code, path, message }) => {
    const [first] = path
    if (first === undefined) return message
    const value: unknown = (argv as Record<PropertyKey, unknown>)[first]
    const repeated = path.length === 1 && Array.isArray(value) && code !== 'too_small' && code !== 'too_big'
    return `${kebabCase(String(first))}: ${repeated ? 'is given more than once' : message}`
  })
  throw usageError([...new Set(problems)].join('\n'))
}

function kebabCase(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
}

/** A whole number given as text. */
export function wholeNumberArgument({ min, max }: { min: number; max: number }) {
  const message = `must be a whole number from ${min} to ${max}`
  return z
    .string(message)
    .regex(/^\d{1,15}$/, message)
    .transform(Number)
    .refine((value) => value >= min && value <= max, message)
}
