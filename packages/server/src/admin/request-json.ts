// The client for the JSON routes of the daemons, below `/-/`.
import { aclFlags, type ClusterSnapshot } from '@backpack/cluster-model'
import { ClusterError } from '@backpack/protocol'
import { anySignal } from '@backpack/system'
import type * as z from 'zod'
import { signedFromModel } from './sign-from-model.js'

const quotedCharactersMax = 200

export interface JsonRequest {
  /** The address that the daemon has registered. */
  readonly url: string
  /** With the query. It must not contain the name of a photo, because fetch() resolves the dots in a path. */
  readonly path: string
  /** Makes the request a POST. */
  readonly body?: object | undefined
  /** The configuration whose admin list signs the request. Undefined for stores and replicators, which know no users. */
  readonly signWith: ClusterSnapshot | undefined
  /** A writer of this bucket signs if there is no admin list. */
  readonly bucket?: string
  /** For the whole request, including the body of the response. */
  readonly timeoutMs: number
  readonly signal?: AbortSignal
}

/**
 * Returns the validated response. Throws NODE_REFUSED with the detail `status` unless the status is 200, ZodError if the response does
 * not match the schema, and the errors of fetch() and JSON.parse().
 */
export async function requestJson<Schema extends z.ZodType>(
  schema: Schema,
  { url, path, body, signWith, bucket = '', timeoutMs, signal }: JsonRequest,
): Promise<z.output<Schema>> {
  const method = body === undefined ? 'GET' : 'POST'
  // Only a server that requires keys restricts reads.
  const isSigned = signWith !== undefined && (method === 'POST' || signWith.requiresKeys)
  const writers = signWith?.adminAccess === 'open' ? signWith.buckets.get(bucket)?.access : undefined
  const flag = writers === undefined ? aclFlags.admin : aclFlags.write
  const headers = isSigned ? signedFromModel(writers ?? signWith.adminAccess, flag, { method, path }) : {}
  if (body !== undefined) headers['content-type'] = 'application/json'
  const timeout = AbortSignal.timeout(timeoutMs)
  const response = await fetch(url.replace(/\/$/, '') + path, {
    method,
    headers,
    body: body === undefined ? null : JSON.stringify(body),
    redirect: 'error',
    signal: signal === undefined ? timeout : anySignal([signal, timeout]),
  })
  const { status } = response
  const text = await response.text()
  if (status === 200) return schema.parse(JSON.parse(text))
  const message = `it answers ${status}: ${text.slice(0, quotedCharactersMax)}`
  throw new ClusterError('NODE_REFUSED', message, { status })
}
