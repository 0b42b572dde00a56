// The codes and statuses that the daemon uses in addition to the errors of the store.
import { faultStatuses } from '@backpack/http-server'
import { clusterErrorCatalogue, formatVersion, shortageError } from '@backpack/protocol'
import type { FastifyReply } from 'fastify'
import { meaningOf, StoreError } from '../errors.js'

export const responseCatalogue = {
  ...faultStatuses,
  /** The photo or the route does not exist. Remedy: Check the path. */
  NOT_FOUND: 404,
  /** The route does not support this method. Remedy: Use a method that the route supports. */
  METHOD_NOT_ALLOWED: 405,
  /**
   * The photo was deleted or has expired. This is final, so there is no need to try other replicas.
   * Remedy: Upload it again if you need it.
   */
  DELETED: 410,
  /** A daemon with another protocol number has sent the request. Remedy: Install the same version on every machine. */
  PROTOCOL_MISMATCH: 503,
  /** Backpack has a bug. The log contains the details. Remedy: Report it. */
  INTERNAL: 500,
} as const

export type ResponseCode = keyof typeof responseCatalogue

/** These describe the state of the store, not a failed request. Every read could get them, so the state is logged only once. */
export const loggedOnce: ReadonlySet<string> = new Set(['STORE_IN_DOUBT', 'STORE_MISPLACED'])

/** Sends the JSON format that all error responses have. */
export function sendCode(reply: FastifyReply, code: ResponseCode, error: string): FastifyReply {
  return reply.code(responseCatalogue[code]).send({ error, code })
}

/** What a client learns about an error. */
export interface ErrorResponse {
  readonly status: number
  readonly code: string
  readonly error: string
  readonly retryAfterSeconds: number | undefined
  /** The current version, if it is the reason. */
  readonly version: bigint | undefined
}

/** The body of an error response. With the version of a lost blob, a reader can tell that the copy of another node is older. */
export function errorJson({
  error,
  code,
  version,
}: Pick<ErrorResponse, 'error' | 'code' | 'version'>): object {
  return code === 'BLOB_DAMAGED' && version !== undefined
    ? { error, code, version: formatVersion(version) }
    : { error, code }
}

export const blobMissing: ErrorResponse = {
  status: responseCatalogue.NOT_FOUND,
  code: 'NOT_FOUND',
  error: 'There is no blob of this name',
  retryAfterSeconds: undefined,
  version: undefined,
}

/** `statusOf` returns the status of an error that is not from the store. The text of such an error is shown only below 500. */
export function errorResponseOf(error: Error, statusOf: (error: Error) => number = () => 500): ErrorResponse {
  const shortage = shortageError(error)
  if (shortage !== undefined) {
    const { code, message } = shortage
    return { ...clusterErrorCatalogue.OUT_OF_RESOURCES, code, error: message, version: undefined }
  }
  if (error instanceof StoreError) {
    const { status, retryAfterSeconds } = meaningOf(error)
    const { version } = error.details
    const known = typeof version === 'bigint' ? version : undefined
    return { status, code: error.code, error: error.message, retryAfterSeconds, version: known }
  }
  const status = statusOf(error)
  const about =
    status < 500
      ? { code: 'BAD_REQUEST', error: error.message }
      : { code: 'INTERNAL', error: 'The request failed; see the log' }
  return { status, ...about, retryAfterSeconds: undefined, version: undefined }
}
