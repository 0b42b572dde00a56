// PostObject: an HTML form with a file. Once its policy is checked, the form becomes a PutObject, with its fields as headers.
import { detailOf, messageOf, percentEncode } from '@backpack/protocol'
import { type FormFile, isForm, openForm } from '../../../core/index.js'
import { noSuchBucket, verifiedAnywhere, verifiedIn } from '../../auth/bucket-rights.js'
import { refuseForeignPage } from '../../auth/cors.js'
import {
  anySize,
  checkPolicy,
  type FormFields,
  parsePolicy,
  requiredField,
  signatureOfForm,
  type SizeRange,
} from '../../auth/form-policy.js'
import { signedTwice } from '../../auth/signature.js'
import { type ApiCode, ApiError } from '../../common/api-error.js'
import { type ApiResponse, asHeaderValue, isHeaderLine } from '../../common/messages.js'
import { normalTarget } from '../../common/normal-target.js'
import { encodePath, wholeNumberIn } from '../../common/target.js'
import { allowedBucket, type Call, type Perform, urlOf } from '../call.js'
import { taggingHeader, tagsInDocument } from '../tags.js'
import { element, fields as xmlFields, parseXml, xmlDeclaration, xmlType } from '../xml.js'

/** For everything in a form but the file. It is read before the sender is known. Amazon allows 20 KB. */
const otherBytesMax = 64 * 1024

const storedField =
  /^(?:cache-control|content-(?:disposition|encoding|language|md5|type)|(?:content-|repr-)?digest|expires|if-.*|x-backpack-.*|x-amz-(?!(?:algorithm|credential|date|signature)$).*)$/s
/** These would make the PutObject a copy, or change how its body is read. */
const refusedField = /^x-amz-(?:copy-source|content-sha256$|decoded-content-length$|trailer$)/
/** A policy covers no header of the request. */
const misplacedHeader =
  /^(?:if-(?:match|none-match|unmodified-since)$|content-md5$|(?:content-|repr-)?digest$|x-backpack-|x-amz-(?!(?:cf-id|content-sha256|date|user-agent)$))/

const formFaults: ReadonlyMap<unknown, ApiCode> = new Map<unknown, ApiCode>([
  ['files', 'IncorrectNumberOfFilesInPostRequest'],
  ['malformed', 'MalformedPOSTRequest'],
  ['tooLarge', 'MaxPostPreDataLengthExceededError'],
])

export async function postObject(call: Call, perform: Perform): Promise<ApiResponse> {
  const contentType = checkRequest(call)
  let file: FormFile | undefined
  try {
    file = await openForm(call.request.body.parts(), contentType, { fileField: 'file', otherBytesMax })
    const fields = fieldsOf(file, call.target.bucket)
    const upload = await uploadOfForm(call, fields, file.bytes)
    return responseOf(
      { ...upload, request: call.request },
      fields,
      await perform({ ...upload, isForm: true }),
    )
  } catch (error) {
    const code = formFaults.get(detailOf(error, 'form'))
    throw code === undefined ? error : new ApiError(code, messageOf(error))
  } finally {
    await file?.close()
  }
}

/** Checks what needs no byte of the body. Returns the content type. */
function checkRequest({ core, request: { headers }, signature, target }: Call): string {
  if (!core.snapshot().buckets.has(target.bucket)) throw noSuchBucket(target.bucket)
  const contentType = headers.get('content-type')
  if (!isForm(contentType))
    throw new ApiError('RequestIsNotMultiPartContent', 'A POST to a bucket must be multipart/form-data')
  if (signature !== undefined) throw signedTwice()
  const misplaced = [...headers.keys()].find((name) => misplacedHeader.test(name))
  if (misplaced !== undefined) throw invalidField(misplaced, 'must be a field of the form, not a header')
  core.receiver.checkSize((wholeNumberIn(headers, 'content-length') ?? 0) - otherBytesMax)
  return contentType
}

/** With `${filename}` replaced, as the policy sees them. */
function fieldsOf({ fields: given, name: fileName = '' }: FormFile, bucket: string): FormFields {
  const fields = new Map<string, string>()
  let addedBytes = 0
  for (const [spelling, text] of given) {
    const name = spelling.toLowerCase()
    if (name.startsWith('x-ignore-')) continue
    const pieces = text.split('${filename}')
    addedBytes += (pieces.length - 1) * fileName.length
    if (addedBytes > otherBytesMax) throw invalidField(name, 'is too long with the name of the file')
    const before = fields.get(name)
    if (before !== undefined && !name.startsWith('x-amz-meta-')) throw invalidField(name, 'is given twice')
    fields.set(name, (before === undefined ? '' : `${before},`) + pieces.join(fileName))
  }
  if ((fields.get('bucket') ?? bucket) !== bucket)
    throw new ApiError('AccessDenied', 'The field bucket names another bucket than the URL')
  return fields.set('bucket', bucket)
}

/** Checks the sender and the policy. */
async function uploadOfForm(call: Call, fields: FormFields, bytes: AsyncIterable<Buffer>): Promise<Call> {
  const { core, request, target } = call
  const key = requiredField(fields, 'key')
  // A part can declare UTF-16.
  if (!key.isWellFormed()) throw invalidField('key', 'must be well-formed Unicode')
  const signature = signatureOfForm(fields)
  const path = `${target.path.replace(/\/$/, '')}/${key}`
  const sent = { ...target, key, path, rawPath: encodePath(path), parameters: [], query: new Map() }
  const upload: Call = {
    ...call,
    target: normalTarget(core.snapshot(), sent),
    signature,
    right: 'write',
    use: 'create',
  }
  if (call.logged !== undefined) {
    call.logged.target = upload.target
    call.logged.signature = signature
  }
  const { access, cors } = allowedBucket(upload)
  // A signed form comes from another site by design, and only the holder of a key can make one.
  if ((verifiedIn(access, signature) ?? verifiedAnywhere(core.snapshot(), signature)) === undefined)
    refuseForeignPage(cors ?? [], request)
  // MinIO's clients leave this field out of the policy.
  if (fields.has('x-minio-fanout-list'))
    throw new ApiError('NotImplemented', 'A form stores one object. Use CopyObject for the other keys')
  const policy = signature && parsePolicy(requiredField(fields, 'policy'))
  if (policy !== undefined) checkPolicy(policy, fields, Date.now())
  const headers = await headersOf(fields)
  headers.set('transfer-encoding', 'chunked')
  const bytesMax = wholeNumberIn(request.headers, 'content-length')
  const body = { hold: () => undefined, parts: () => within(policy ?? anySize, bytes), bytesMax }
  return { ...upload, request: { ...request, method: 'PUT', headers, body } }
}

async function headersOf(fields: FormFields): Promise<Map<string, string>> {
  const headers = new Map<string, string>()
  for (const [name, value] of fields) {
    if (refusedField.test(name)) throw invalidField(name, 'cannot be used in a form')
    if (name !== 'acl' && !storedField.test(name)) continue
    if (!isHeaderLine(name, value))
      throw invalidField(name, 'has characters that are not allowed in a header')
    headers.set(name === 'acl' ? 'x-amz-acl' : name, asHeaderValue(value))
  }
  const tagging = fields.get('tagging')
  if (tagging) headers.set(taggingHeader, await taggingHeaderOf(tagging))
  return headers
}

async function taggingHeaderOf(xml: string): Promise<string> {
  const tags = tagsInDocument(await parseXml(Buffer.from(xml), 'Tagging'))
  return new URLSearchParams(tags).toString()
}

async function* within(
  { bytesMin, bytesMax }: SizeRange,
  file: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer> {
  let sizeBytes = 0
  for await (const bytes of file) {
    sizeBytes += bytes.length
    if (sizeBytes > bytesMax)
      throw new ApiError('EntityTooLarge', 'Your proposed upload exceeds the maximum allowed size', {
        MaxSizeAllowed: String(bytesMax),
      })
    yield bytes
  }
  if (sizeBytes < bytesMin)
    throw new ApiError('EntityTooSmall', 'Your proposed upload is smaller than the minimum allowed size', {
      ProposedSize: String(sizeBytes),
      MinSizeAllowed: String(bytesMin),
    })
}

/** Like Amazon, treats an unusable redirect or status as missing. */
function responseOf(upload: Call, fields: FormFields, { headers }: ApiResponse): ApiResponse {
  const { bucket, key } = upload.target
  const etag = headers['ETag'] ?? ''
  const redirect = fields.get('success_action_redirect') ?? fields.get('redirect') ?? ''
  if (/^https?:/i.test(redirect) && URL.canParse(redirect)) {
    const url = new URL(redirect)
    const result = `bucket=${percentEncode(bucket)}&key=${percentEncode(key)}&etag=${percentEncode(etag)}`
    url.search = url.search === '' ? result : `${url.search}&${result}`
    return { status: 303, headers: { ...headers, Location: url.href } }
  }
  const Location = urlOf(upload)
  const status = fields.get('success_action_status')
  if (status !== '201') return { status: status === '200' ? 200 : 204, headers: { ...headers, Location } }
  const document =
    xmlDeclaration + element('PostResponse', xmlFields({ Location, Bucket: bucket, Key: key, ETag: etag }))
  return {
    status: 201,
    headers: { ...headers, Location, 'Content-Type': xmlType },
    body: Buffer.from(document),
  }
}

function invalidField(name: string, why: string): ApiError {
  return new ApiError('InvalidArgument', `${name} ${why}`, { ArgumentName: name })
}
