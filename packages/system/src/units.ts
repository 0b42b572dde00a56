// Sizes and durations with units, as people type them on the command line and in configuration files.

const sizePattern = /^(\d+(?:\.\d+)?)\s*(?:([kmgtp])i?b|b)?$/i
const sizePrefixes = 'kmgtp'

const durationPattern = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)$/
const dayMs = 86_400_000
const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: dayMs }
/** A date this far ahead is still valid. */
const durationMsMax = 1_000_000 * dayMs

/**
 * Returns the bytes of `500`, `64MiB` or `1.5tb`, rounded down, or undefined if the text is not a size. Case does not matter, and all
 * units are powers of 1,024: `1gb` equals `1GiB`.
 */
export function parseSize(text: string): number | undefined {
  const [, number, prefix] = sizePattern.exec(text.trim()) ?? []
  const power = prefix === undefined ? 0 : sizePrefixes.indexOf(prefix.toLowerCase()) + 1
  const sizeBytes = Math.floor(Number(number) * 1024 ** power)
  return Number.isSafeInteger(sizeBytes) ? sizeBytes : undefined
}

/** Returns the milliseconds of `250ms`, `20s`, `30m`, `6h` or `1.5d`, or undefined if the text is not a duration. The unit is required. */
export function parseDuration(text: string): number | undefined {
  const [, number, unit = ''] = durationPattern.exec(text) ?? []
  const exactMs = Number(number) * (unitsMs[unit] ?? Number.NaN)
  // Zero often disables a feature, so a short duration must not be rounded to it.
  return exactMs === 0 || (exactMs >= 0.5 && exactMs <= durationMsMax) ? Math.round(exactMs) : undefined
}

/** For `z.preprocess()`: converts a string that `parse` accepts, and leaves any other value for the schema to check. */
export function withUnit(parse: (text: string) => number | undefined): (value: unknown) => unknown {
  return (value) => (typeof value === 'string' ? (parse(value) ?? value) : value)
}
