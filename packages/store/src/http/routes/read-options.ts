// Reads the options of a request: its query, or for a POST a small JSON object that may be signed.
import { type BodyReader, expectsContinue } from '@backpack/http-server'
import { parseJson, problemsOf } from '@backpack/system'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { crc32 } from 'node:zlib'
import { StoreError } from '../../errors.js'
import type { Permit } from '../auth/request-access.js'
import { requireMac } from '../auth/body-mac.js'
import type * as z from 'zod'

const optionsBytesMax = 4096

interface OptionsSource {
  readonly request: FastifyRequest
  readonly reply: FastifyReply
  readonly bodies: BodyReader
  readonly bytesMax?: number
}

/**
 * Without a body, the defaults apply. Throws LENGTH_REQUIRED, INVALID_OPTIONS, CHECKSUM_MISMATCH, SIGNATURE_INVALID and the errors of
 * the reader.
 */
export async function readOptions<Schema extends z.ZodType>(
  schema: Schema,
  source: OptionsSource,
): Promise<z.output<Schema>> {
  const body = await bodyOf(source)
  const given = body.length === 0 ? {} : parseJson(body.toString('utf8'))
  if (given === undefined) throw invalid(['options: must be JSON'])
  const parsed = schema.safeParse(given)
  if (!parsed.success) throw invalid(problemsOf(parsed.error, 'options'))
  return parsed.data
}

async function bodyOf({
  request,
  reply,
  bodies,
  bytesMax = optionsBytesMax,
}: OptionsSource): Promise<Buffer> {
  const { headers, raw } = request
  if (headers['transfer-encoding'] !== undefined) {
    throw new StoreError('LENGTH_REQUIRED', 'The options need a Content-Length')
  }
  const sizeBytes = Number(headers['content-length'] ?? 0)
  if (sizeBytes === 0) return Buffer.alloc(0)
  if (sizeBytes > bytesMax) throw invalid([`options: may have at most ${bytesMax} bytes`])
  if (expectsContinue(raw)) reply.raw.writeContinue()
  const { checksum, seal } = request.getDecorator<Permit>('permit')
  const body = requireMac(await bodies.collect(raw, sizeBytes), seal)
  if (checksum !== undefined && crc32(body) !== checksum) {
    throw new StoreError('CHECKSUM_MISMATCH', 'The body does not have the checksum that was signed')
  }
  return body
}

function invalid(problems: readonly string[]): StoreError {
  return new StoreError('INVALID_OPTIONS', `Invalid options: ${problems.join('; ')}`, { problems })
}

/** Throws INVALID_OPTIONS with every problem. */
export function parsedQuery<Schema extends z.ZodType>(
  schema: Schema,
  { query }: Pick<FastifyRequest, 'query'>,
): z.output<Schema> {
  const result = schema.safeParse(query)
  if (result.success) return result.data
  const problems = problemsOf(result.error, 'query')
  throw new StoreError('INVALID_OPTIONS', `Invalid request: ${problems.join('; ')}`)
}
