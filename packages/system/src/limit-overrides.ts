// Validates the option with which a program overrides the limits of a daemon.
import * as z from 'zod'

/** Unlike z.number(), it accepts Infinity. */
const limitSchema = z.custom<number>(
  (value) => typeof value === 'number' && value >= 0,
  'must be a number, 0 or more',
)

/** The result has no undefined values. Unknown names are dropped. */
export function limitOverridesSchema<Limits extends Record<string, number>>(
  defaults: Limits,
): z.ZodType<Partial<Limits>, Partial<Limits>> {
  const shape = Object.fromEntries(Object.keys(defaults).map((name) => [name, limitSchema.optional()]))
  const schema: z.ZodType = z.object(shape).transform(withoutUndefined)
  return schema as z.ZodType<Partial<Limits>, Partial<Limits>>
}

function withoutUndefined(overrides: object): object {
  return Object.fromEntries(Object.entries(overrides).filter(([, value]) => value !== undefined))
}
