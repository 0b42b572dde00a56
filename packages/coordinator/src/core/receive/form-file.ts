// Extracts the file from an HTML form (RFC 7578) as it streams in.
import { ClusterError } from '@backpack/protocol'
import type { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'

const formPattern = /^multipart\/form-data\b/i
const plainEncoding = /^(?:7bit|8bit|binary)$/i
/** Other fields, such as the name of a button, are left out. */
const fieldsMax = 100
const fieldBytesMax = 64 * 1024

/** A PUT of a form is rejected earlier. */
export function isForm(contentType: string | undefined): contentType is string {
  return formPattern.test(contentType ?? '')
}

/**
 * The bytes of the only file. `onType` gets its type before the first of them. Throws REQUEST_INVALID, and what `body` throws. Then
 * the bytes that came are not a whole file.
 */
export async function* fileOfForm(
  body: AsyncIterable<Buffer>,
  contentType: string,
  onType: (type: string) => void,
): AsyncGenerator<Buffer, void, undefined> {
  // Loaded here, because few uploads are forms.
  const { Busboy } = await import('@fastify/busboy')
  let form: InstanceType<typeof Busboy>
  try {
    const limits = { fields: fieldsMax, fieldSize: fieldBytesMax }
    form = new Busboy({ headers: { 'content-type': contentType }, limits })
  } catch (cause) {
    throw invalid('The form has no boundary', cause)
  }
  let file: Readable | undefined
  let fault: ClusterError | undefined
  let hasName = false
  const opened = new Promise<void>((resolve) => {
    form.on('file', (_field, stream, name, encoding, type) => {
      hasName = (name ?? '') !== ''
      if (file !== undefined) fault = invalid('The form must have one file: each has its own address')
      else if (!plainEncoding.test(encoding)) fault = invalid('The file in the form is encoded')
      if (fault === undefined) onType(type)
      else stream.resume()
      file ??= stream
      resolve()
    })
  })
  let broken: unknown
  let isEmpty = true
  const sent = pipeline(body, form).catch((error: unknown) => {
    broken = error
    file?.destroy(error as Error)
  })
  await Promise.race([opened, sent])
  try {
    if (file !== undefined && fault === undefined) {
      for await (const chunk of file as AsyncIterable<Buffer>) {
        isEmpty = false
        yield chunk
      }
    }
  } catch (error) {
    broken ??= error
  } finally {
    // A consumer that stops reading early exits here.
    if (!form.writableFinished && (broken !== undefined || file?.readableEnded !== true)) file?.resume()
  }
  await sent
  if (broken !== undefined)
    throw broken instanceof ClusterError ? broken : invalid('The form ends early', broken)
  if (fault !== undefined) throw fault
  // A browser sends a nameless part without a byte when nobody has chosen a file.
  if (file === undefined || (isEmpty && !hasName)) throw invalid('The form has no file')
}

function invalid(message: string, cause?: unknown): ClusterError {
  return new ClusterError('REQUEST_INVALID', message, { cause })
}
