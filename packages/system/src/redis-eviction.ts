/**
 * The policy by which a Redis evicts keys when its memory is full, from the response to INFO. Undefined: it evicts none. Unlike CONFIG,
 * INFO is seldom forbidden.
 */
export function evictionPolicyOf(info: string): string | undefined {
  const limit = /^maxmemory:(\d+)/m.exec(info)?.[1]
  const policy = /^maxmemory_policy:(\S+)/m.exec(info)?.[1]
  return limit === '0' || policy === 'noeviction' ? undefined : (policy ?? 'not told')
}
