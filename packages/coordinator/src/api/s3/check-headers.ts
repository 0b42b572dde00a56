// Refuses the conditions and checksums that an operation would ignore. Its success would tell the client that they hold. Pure.
import { faultOfWriteHeader } from '@backpack/http-server'
import { ApiError } from '../common/api-error.js'
import type { ApiRequest } from '../common/messages.js'
import { checksumOfNothing, kindOf } from './body/checksums.js'
import type { Call } from './call.js'
import { copySourceHeader } from './operations/copy-object.js'
import { conditionalOperations, type Route } from './routes.js'

/** To ignore one of these would lose data, or leave it without a protection that its owner relies on. */
const unimplemented: ReadonlySet<string> = new Set([
  'if-unmodified-since',
  'x-amz-if-match-initiated-time',
  'x-amz-if-match-last-modified-time',
  'x-amz-if-match-size',
  'x-amz-write-offset-bytes',
  'x-backpack-copies',
])

/** S3 has rules of its own for these. */
const checkedLater: ReadonlySet<string> = new Set(['content-encoding', 'content-md5'])
const checksumValue = /^x-amz-checksum-(?!(?:algorithm|type|mode)$)(.*)$/
const onlyAsHeader =
  /^(?:if-|content-md5$|x-backpack-|x-amz-(?:checksum-|acl$|grant-|if-|copy-source(?:$|-if-|-range$)))/i

const readConditions = ['if-match', 'if-unmodified-since']
const writeConditions = ['if-match', 'if-none-match', 'x-backpack-if-match', 'x-backpack-if-none-match']

/** Throws ApiError if a write requests an unsupported feature. */
export function checkWriteHeaders({ request: { method, headers }, target: { query } }: Call): void {
  const isCopy = headers.has(copySourceHeader)
  for (const [name, value] of headers) {
    const isUnused = name === 'x-amz-copy-source-range' && !query.has('uploadId')
    if (unimplemented.has(name) || isUnused)
      throw new ApiError(
        'NotImplemented',
        `Backpack does not implement the header ${name} for this operation: leave it out`,
        { Header: name },
      )
    // The content type of a POST also becomes that of an object, and stores reject the form content type.
    const fault = checkedLater.has(name)
      ? undefined
      : faultOfWriteHeader(name === 'content-type' ? 'PUT' : method, name, value)
    if (fault !== undefined) throw new ApiError('InvalidRequest', fault.error)
    if (name === 'x-amz-sdk-checksum-algorithm' || name === 'x-amz-checksum-algorithm') kindOf(value)
    const algorithm = checksumValue.exec(name)?.[1]
    if (algorithm === undefined) continue
    kindOf(algorithm)
    if ((isCopy || query.has('uploads')) && value !== checksumOfNothing)
      throw new ApiError(
        'InvalidRequest',
        `This operation cannot verify ${name}: send it with PutObject, UploadPart or CompleteMultipartUpload`,
      )
  }
  for (const [name, value] of query)
    if (onlyAsHeader.test(name) && !headers.has(name.toLowerCase()) && value !== checksumOfNothing)
      throw new ApiError('InvalidRequest', `${name} has no effect in the query: send it as a header`)
}

/** Throws NotImplemented. The conditions of a cache may be ignored, because the full response is right too. */
export function refuseUnusedConditions({ method, headers }: ApiRequest, operation: Route[0]): void {
  if (conditionalOperations.has(operation)) return
  const name = (method === 'GET' || method === 'HEAD' ? readConditions : writeConditions).find((each) =>
    headers.has(each),
  )
  if (name === undefined) return
  throw new ApiError(
    'NotImplemented',
    `This operation cannot check ${name}. Send it with GetObject, PutObject, CopyObject, CompleteMultipartUpload or DeleteObject`,
    { Header: name },
  )
}
