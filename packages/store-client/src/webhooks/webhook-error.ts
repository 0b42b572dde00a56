export class WebhookError extends Error {
  override readonly name = 'WebhookError'
  /** Such as `ECONNREFUSED`, `ETIMEDOUT` or `HTTP_404`. */
  readonly code: string
  /** How long the receiver wants no requests. 0 if it has not said so. */
  readonly retryAfterMs: number

  constructor(code: string, message: string, retryAfterMs = 0) {
    super(message)
    this.code = code
    this.retryAfterMs = retryAfterMs
  }
}

export function retryAfterMsOf(error: unknown): number {
  return error instanceof WebhookError ? error.retryAfterMs : 0
}
