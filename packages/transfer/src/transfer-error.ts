// The errors of sources and targets, and how the error response of a daemon becomes one.

import { parseJson } from '@backpack/system'
const excerptLengthMax = 200
const xmlEntities = new Map(Object.entries({ amp: '&', apos: "'", gt: '>', lt: '<', quot: '"' }))

/** System errors that mean that the daemon is unreachable. */
export const connectionErrors: ReadonlySet<string> = new Set([
  'ECONNREFUSED',
  'ECONNRESET',
  'EPIPE',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
  'ETIMEDOUT',
])

/** The code is one of docs/reference/errors.md, or the one with which a source or a target has rejected a request. */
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

/**
 * Returns the daemon's error, code and status. If something else responded, such as a proxy, it returns the beginning of the response.
 */
export function errorResponseText(status: number, body: string): string {
  const message = errorIn(body) ?? s3ErrorIn(body) ?? body.trim().slice(0, excerptLengthMax)
  return message === '' ? `The response was HTTP ${status}` : `${message} [HTTP ${status}]`
}

/** Returns the error code in the response of a daemon. */
export function errorResponseCode(body: string): string | undefined {
  const { code } = (parseJson(body) ?? {}) as { error?: unknown; code?: unknown }
  return typeof code === 'string' ? code : undefined
}

/** Returns the daemon's own error if its response has a code, otherwise WRITE_FAILED. */
export function statusError(status: number, body: string): TransferError {
  const code = errorResponseCode(body)
  const text = errorResponseText(status, body)
  if (code === 'ADDRESS_INVALID')
    return uselessTarget(`This is a coordinator, and an import needs a store. ${text}`)
  return new TransferError(code ?? 'WRITE_FAILED', text, { status })
}

/** No other blob can be imported into this target either. */
export function uselessTarget(message: string): TransferError {
  return new TransferError('WRITE_FAILED', message, { useless: true })
}

export function isUselessTarget(error: unknown): error is TransferError {
  return error instanceof TransferError && error.details['useless'] === true
}

function errorIn(body: string): string | undefined {
  const { error, code } = (parseJson(body) ?? {}) as { error?: unknown; code?: unknown }
  if (typeof error !== 'string') return undefined
  return typeof code === 'string' ? `${error} (${code})` : error
}

/** The URL of a store may lead to the S3 port of a server, whose errors are XML. */
function s3ErrorIn(body: string): string | undefined {
  const [, code, message] = /<Error><Code>(\w{1,64})<\/Code><Message>([^<]{1,1000})</.exec(body) ?? []
  return (
    message &&
    `${message.replace(/&(\w+);/g, (entity, name: string) => xmlEntities.get(name) ?? entity)} (${code})`
  )
}
