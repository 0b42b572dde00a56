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
