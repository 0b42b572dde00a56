// What an error means to a client. Errors are recognised by their code, not by their class, because they may come from
// another bundle's copy of the class.
import { clusterErrorCatalogue, type ClusterErrorCode, codeOf, detailOf, messageOf } from '../errors.js'
import { shortageError } from '../shortages.js'
import { copiesHeader } from './request-headers.js'
import { uncached } from './cache-control.js'

export interface ErrorMeaning {
  readonly status: number
  readonly retryAfterSeconds?: number
}

/**
 * The HTTP status for an error. Without a code it is our own fault: 500. If a store blames the request, or has nothing to restore, its
 * status is passed on.
 */
export function meaningOf(error: unknown): ErrorMeaning {
  const code = codeOf(error)
  if (code === undefined) return { status: 500 }
  // No shard has as many nodes. Trying again would not help.
  if (code === 'COPIES_MISSING' && detailOf(error, 'inVain') === true) return { status: 400 }
  // The same failures pass by themselves if a store is restarting or other uploads fill the spool, but not on a full disk.
  if (detailOf(error, 'diskFull') === true) return { status: 507 }
  const status = code === 'NODE_REFUSED' ? detailOf(error, 'status') : undefined
  const isForClient = blamesRequest(error) || detailOf(error, 'code') === 'VERSION_GONE'
  return typeof status === 'number' && isForClient ? { status } : clusterErrorCatalogue[code]
}

const notOfRequest: ReadonlySet<unknown> = new Set(['VERSION_INVALID', 'CHECKSUM_MISMATCH'])
const requestFaults: ReadonlySet<unknown> = new Set([400, 413, 414, 415])

/**
 * Whether a store refused a request that other stores would refuse too. A version too far ahead is a problem of clocks, and
 * a wrong checksum one of the connection, so these do not count.
 */
export function blamesRequest(error: unknown): boolean {
  if (codeOf(error) !== 'NODE_REFUSED' || notOfRequest.has(detailOf(error, 'code'))) return false
  return requestFaults.has(detailOf(error, 'status'))
}

/** The server errors whose messages are written for clients. The others may name addresses, hosts or files. */
const publicCodes: ReadonlySet<ClusterErrorCode> = new Set([
  'COORDINATOR_BUSY',
  'COORDINATOR_CLOSED',
  'COPIES_MISSING',
  'DEADLINE_EXCEEDED',
  'MODEL_MISSING',
  'NODES_AWAY',
  'NOTHING_FITS',
  'NO_NODE_TOOK_IT',
  'NO_WRITABLE_SHARD',
  'OUT_OF_RESOURCES',
  'OUT_OF_SPACE',
  'QUEUE_AWAY',
  'SHARD_FULL',
])

const replacements: Readonly<Partial<Record<ClusterErrorCode, string>>> = {
  EDIT_LOCKED: 'The cluster is being edited: try again',
  IMAGE_FAILED: 'The image could not be processed; see the log',
  MODEL_OUTDATED: 'The cluster configuration has changed: try again',
  NODE_AWAY: 'A store is unreachable',
  NODE_REFUSED: 'A store refused the request',
  NOT_CONFIGURED: 'The server is not configured for this request; see the log',
  ORIGIN_AWAY: 'The origin of the bucket has not supplied this object: try again',
  SPOOL_FAILED: 'There is not enough free space for uploads, or their disk has failed',
  TREE_AWAY: 'The cluster configuration is unreachable: try again',
  TREE_REFUSED: 'The cluster configuration is unreachable; see the log',
}

/** The message that any client may read. Whoever sends it logs the error itself. */
function publicMessageOf(thrown: unknown, code: ClusterErrorCode, status: number): string {
  // The message of an error response has the address of its store. The store's own text about the request does not.
  if (code === 'NODE_REFUSED' && detailOf(thrown, 'nodeId') !== undefined) {
    const storeMessage = detailOf(thrown, 'said')
    if (status < 500 && typeof storeMessage === 'string' && storeMessage !== '') return storeMessage
  } else if (status < 500 || publicCodes.has(code)) return messageOf(thrown)
  return replacements[code] ?? `The request failed with ${code}; see the log`
}

/** What a client learns about an error. Its message names no address, host or file. */
export interface ErrorResponse {
  readonly status: number
  readonly code: string
  readonly error: string
  readonly headers: Readonly<Record<string, string>>
}

export function errorResponseOf(given: unknown): ErrorResponse {
  const thrown = (meaningOf(given).status >= 500 && shortageError(given)) || given
  const code = codeOf(thrown)
  const { status, retryAfterSeconds } = meaningOf(thrown)
  // Other clients may be allowed to get the blob. A 404 is the same for all who may request it.
  const headers: Record<string, string> = status === 404 ? {} : { 'Cache-Control': uncached }
  if (code === undefined)
    return { status, code: 'INTERNAL', error: 'The request failed; see the log', headers }
  if (retryAfterSeconds !== undefined) headers['Retry-After'] = String(retryAfterSeconds)
  const copies = detailOf(given, 'copies')
  if (typeof copies === 'number') headers[copiesHeader] = String(copies)
  const codeFromNode = code === 'NODE_REFUSED' ? detailOf(thrown, 'code') : undefined
  const error = publicMessageOf(thrown, code, status)
  return { status, code: typeof codeFromNode === 'string' ? codeFromNode : code, error, headers }
}
