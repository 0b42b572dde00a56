// Extracts the file from an HTML form (RFC 7578) as it streams in.
import { ClusterError } from '@backpack/protocol'
import { lazily } from '@backpack/system'
import type { EventEmitter } from 'node:events'
import { setImmediate } from 'node:timers/promises'

const formPattern = /^multipart\/form-data\b/i
const plainEncoding = /^(?:7bit|8bit|binary)$/i
/** Stores refuse any other. A file with such parameters is stored without them. */
const storableType = /^[ -~]{1,255}$/
const fieldBytesMax = 64 * 1024

export interface FormRules {
  /** The name of the file's field, in lower case. Default: a part is the file if it has a file name or binary content. */
  readonly fileField?: string
  /** Keeps the fields. The limit applies to everything in the form but the bytes of the file. Default: fields are left out. */
  readonly otherBytesMax?: number
}

export interface FormFile {
  /** The fields before the file. Later ones, such as the name of a button, are left out. */
  readonly fields: readonly (readonly [name: string, value: string])[]
  /** Without folders. Undefined if the part has none. */
  readonly name: string | undefined
  /** With its parameters. Undefined if the part has none. */
  readonly type: string | undefined
  /** Ends only when the whole form has arrived and is valid. Throws like openForm(): then the bytes that came are not a whole file. */
  readonly bytes: AsyncIterable<Buffer>
  /** Stops reading the body. Call it in any case. */
  close(): Promise<void>
}

type FileHead = Pick<FormFile, 'name' | 'type'> & { readonly encoding: string }
type FormPiece = FormFile['fields'][number] | FileHead | Buffer

/** A PUT of a form is rejected earlier. */
export function isForm(contentType: string | undefined): contentType is string {
  return formPattern.test(contentType ?? '')
}

/**
 * Reads a form up to the first byte of its only file. Throws what `body` throws, and REQUEST_INVALID with `details.form`: `malformed`,
 * `tooLarge` or `files`.
 */
export async function openForm(
  body: AsyncIterable<Buffer>,
  contentType: string,
  rules: FormRules = {},
): Promise<FormFile> {
  const pieces = piecesOf(body, contentType, rules)
  const close = async () => void (await pieces.return())
  const fields: FormFile['fields'][number][] = []
  for (let next = await pieces.next(); next.done !== true; next = await pieces.next()) {
    const piece = next.value
    if ('encoding' in piece)
      return { fields, name: piece.name, type: piece.type, bytes: bytesOf(piece, pieces), close }
    if (!Buffer.isBuffer(piece) && rules.otherBytesMax !== undefined) fields.push(piece)
  }
  throw invalid('files', 'The form has no file')
}

async function* bytesOf({ name, type }: FileHead, pieces: AsyncIterable<FormPiece>): AsyncGenerator<Buffer> {
  let isEmpty = true
  for await (const piece of pieces) {
    if (!Buffer.isBuffer(piece)) continue
    isEmpty = false
    yield piece
  }
  // A browser sends a nameless binary part without a byte when nobody has chosen a file.
  if (isEmpty && (name === '' || (name === undefined && type === 'application/octet-stream')))
    throw invalid('files', 'The form has no file')
}

/** Reads the next chunk of the body only when the pieces of the last one were taken. */
async function* piecesOf(
  body: AsyncIterable<Buffer>,
  contentType: string,
  { fileField, otherBytesMax }: FormRules,
): AsyncGenerator<FormPiece, void, undefined> {
  const parser = await parserFor(contentType, { fileField, fieldSize: otherBytesMax ?? fieldBytesMax })
  const pieces: FormPiece[] = []
  let fault: ClusterError | undefined
  let files = 0
  let otherBytes = 0
  let isWhole = false
  const fail = (cause: unknown) => void (fault ??= malformed(cause))
  parser.on('error', fail).on('finish', () => (isWhole = true))
  parser.on('field', (name, value) => pieces.push([name ?? '', value]))
  let sentType: string | undefined
  onPartType(parser, (type) => (sentType = type))
  parser.on('file', (_field, stream, name, encoding, bareType) => {
    const type = sentType === undefined || storableType.test(sentType) ? sentType : bareType
    if (++files > 1) fault ??= invalid('files', 'The form must have one file: each has its own address')
    if (!plainEncoding.test(encoding)) fault ??= invalid('malformed', 'The file in the form is encoded')
    pieces.push({ name, type, encoding })
    stream.on('error', fail).on('data', (bytes: Buffer) => {
      otherBytes -= bytes.length
      pieces.push(bytes)
    })
  })
  // The parser does no I/O, so by the next turn it has done all that it can. Waiting for its callbacks could take forever.
  for await (const chunk of body) {
    otherBytes += chunk.length
    parser.write(chunk)
    await setImmediate()
    if (otherBytes > (otherBytesMax ?? Number.POSITIVE_INFINITY))
      throw invalid('tooLarge', `Apart from its file, the form must not exceed ${otherBytesMax} bytes`)
    if (fault !== undefined || parser.writableLength > 0) throw fault ?? malformed()
    yield* pieces.splice(0)
  }
  parser.end()
  await setImmediate()
  if (fault !== undefined || !isWhole) throw fault ?? malformed()
  yield* pieces
}

/** Few uploads are forms. */
const loadBusboy = lazily(() => import('@fastify/busboy'))

async function parserFor(
  contentType: string,
  { fileField, fieldSize }: { fileField: string | undefined; fieldSize: number },
) {
  const { Busboy } = await loadBusboy()
  try {
    return new Busboy({
      headers: { 'content-type': contentType },
      limits: { fieldSize },
      ...(fileField !== undefined && { isPartAFile: (name) => name?.toLowerCase() === fileField }),
    })
  } catch (cause) {
    throw invalid('malformed', 'The form has no boundary', cause)
  }
}

/**
 * busboy reports a type without its parameters, and `text/plain` for a part without one. Only its inner parser has the header itself.
 * `listener` is called before busboy reports the part.
 */
function onPartType(parser: object, listener: (type: string | undefined) => void): void {
  const inner = (parser as { _parser?: { parser?: EventEmitter } })._parser?.parser
  inner?.prependListener('part', (part: EventEmitter) =>
    part.on('header', (headers: Record<string, string[] | undefined>) =>
      listener(headers['content-type']?.[0]?.trim() || undefined),
    ),
  )
}

function malformed(cause?: unknown): ClusterError {
  return invalid('malformed', 'The form ends early, or is malformed', cause)
}

function invalid(form: 'malformed' | 'tooLarge' | 'files', message: string, cause?: unknown): ClusterError {
  return new ClusterError('REQUEST_INVALID', message, { form, cause })
}
