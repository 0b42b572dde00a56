/** The code is one of docs/errors.md, or the one with which a source or a target has rejected a request. */
export class TransferError extends Error {
  override readonly name = 'TransferError'
  readonly code: string
  readonly details: Readonly<Record<string, unknown>>

  constructor(code: string, message: string, details: Record<string, unknown> = {}) {
    super(message)
    this.code = code
    this.details = details
  }
}

/** Stores, coordinators and the operating system each have their own class of errors. */
export function hasCode(error: unknown, code: string): error is Error {
  return error instanceof Error && 'code' in error && error.code === code
}

// Describes the error response of a daemon in one human-readable line.

const excerptLengthMax = 200

/**
 * Returns the daemon's error, code and status. If something else responded, such as a proxy, it returns the beginning of the response.
 */
export function errorResponseText(status: number, body: string): string {
  const message = errorIn(body) ?? body.trim().slice(0, excerptLengthMax)
  return message === '' ? `The answer was HTTP ${status}` : `${message} [HTTP ${status}]`
}

/** Returns the error code in the response of a daemon. */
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
