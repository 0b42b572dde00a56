// Describes the refusal of a daemon in one line for people.

const wordsMax = 200

/**
 * Returns the daemon's error, code and status. If something else answered, such as a proxy, it returns the beginning of the
 * answer.
 */
export function errorResponseText(status: number, body: string): string {
  const said = errorIn(body) ?? body.trim().slice(0, wordsMax)
  return said === '' ? `The answer was HTTP ${status}` : `${said} [HTTP ${status}]`
}

/** Returns the error code in the answer of a daemon. */
export function errorResponseCode(body: string): string | undefined {
  const { code } = parse(body)
  return typeof code === 'string' ? code : undefined
}

function errorIn(body: string): string | undefined {
  const { error, code } = parse(body)
  if (typeof error !== 'string') return undefined
  return typeof code === 'string' ? `${error} (${code})` : error
}

function parse(body: string): { error?: unknown; code?: unknown } {
  try {
    return (JSON.parse(body) ?? {}) as { error?: unknown; code?: unknown }
  } catch {
    return {}
  }
}
