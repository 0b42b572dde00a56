/** A refusal must not stay in a cache on the way, where others would get it. */
export const uncached = 'no-store'

/** The headers of every reply, as a refusal has them. */
export function errorResponseHeaders(
  everywhere: readonly (readonly [string, string])[],
): readonly (readonly [string, string])[] {
  const others = everywhere.filter(([name]) => name.toLowerCase() !== 'cache-control')
  return [...others, ['Cache-Control', uncached]]
}
