/** The fields that all errors of our packages share. */
export interface CodedError extends Error {
  readonly code: string
  readonly details: Readonly<Record<string, unknown>>
}

/** Returns the coded error that the work throws or its promise rejects with. Any other error fails the test. */
export async function thrownBy(work: Promise<unknown> | (() => unknown)): Promise<CodedError> {
  try {
    await (typeof work === 'function' ? work() : work)
  } catch (error) {
    if (isCoded(error)) return error
    throw error
  }
  throw new Error('Nothing was thrown where an error was expected')
}

/** System errors have a code too, but no details. */
function isCoded(error: unknown): error is CodedError {
  const { code, details } = error as Partial<CodedError>
  return error instanceof Error && typeof code === 'string' && typeof details === 'object'
}
