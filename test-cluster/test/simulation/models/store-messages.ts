// The HTTP messages of a simulated store.
import { errorJson, errorResponseOf } from '../../../../packages/store/src/http/response-codes.js'
import { formatVersion, modelHeader } from '../../../../packages/protocol/src/index.js'
import { StoreError } from '../../../../packages/store/src/errors.js'

export interface StoreRequest {
  readonly method: string
  readonly path: string
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>
  readonly body: Buffer
}

export interface StoreResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: Buffer
}

export function responseOf(
  status: number,
  content: Buffer | string = '',
  headers: StoreResponse['headers'] = {},
): StoreResponse {
  const body = Buffer.from(content)
  return { status, headers: { 'content-length': String(body.length), ...headers }, body }
}

export function jsonResponse(json: object): StoreResponse {
  return responseOf(200, JSON.stringify(json))
}

export function versionHeaderOf(version: bigint | undefined): StoreResponse['headers'] {
  return version === undefined ? {} : { 'x-backpack-version': formatVersion(version) }
}

/** Rethrows what is no error of a store, because that is a bug of the model. */
export function failureOf(error: unknown): StoreResponse & { readonly version: bigint | undefined } {
  if (!(error instanceof StoreError)) throw error
  const { status, version, ...rest } = errorResponseOf(error)
  const { model } = error.details
  const headers = {
    ...versionHeaderOf(version),
    ...(typeof model === 'number' && { [modelHeader]: String(model) }),
  }
  return { ...responseOf(status, JSON.stringify(errorJson({ ...rest, version })), headers), version }
}
