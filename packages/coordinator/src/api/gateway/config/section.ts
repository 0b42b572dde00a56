// Sections of a configuration that has not been checked yet. Pure functions.

export type Section = Readonly<Record<string, unknown>>

export function isSection(value: unknown): value is Section {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Whether a value counts as missing. In YAML a name can have no value, and Go writes an empty string. */
export function isBlank(value: unknown): boolean {
  return value === undefined || value === null || value === ''
}

/** The section `proxy`. Empty if there is none. */
export function proxyOf(value: unknown): Section {
  const proxy = isSection(value) ? value['proxy'] : undefined
  return isSection(proxy) ? proxy : {}
}
