/** An error response must not be stored by an intermediate cache, which would serve it to other clients. */
export const uncached = 'no-store'

/** The headers common to all responses, adapted for an error response. */
export function errorResponseHeaders(
  everywhere: readonly (readonly [string, string])[],
): readonly (readonly [string, string])[] {
  const others = everywhere.filter(([name]) => name.toLowerCase() !== 'cache-control')
  return [...others, ['Cache-Control', uncached]]
}
