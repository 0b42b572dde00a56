// Validates the arguments of the client, before anything is signed or sent. It rejects what the gateway would refuse, and
// what would address a blob other than the intended one.
import { checkName } from '@backpack/protocol'
import { problemsOf } from '@backpack/system'
import { idTextSchema } from '@backpack/cluster-model'
import * as z from 'zod'
import { expiresAtSecondsMax } from './sign-link.js'

const validMessage = 'must be a whole number of seconds, 1 or more'

const validSecondsSchema = z
  .int(validMessage)
  .min(1, validMessage)
  .refine((seconds) => Date.now() / 1000 + seconds <= expiresAtSecondsMax, 'is beyond what the gateway reads')

const placeShape = { bucket: idTextSchema, key: z.string('must be a text') }

const blobSchema = z.object(placeShape)

const uploadSchema = z.object({
  bucket: placeShape.bucket.optional(),
  key: placeShape.key,
  contentType: z.string('must be a text').optional(),
  sizeBytes: z.int('must be a whole number of bytes').min(0, 'must be 0 or more').optional(),
})

const linkSchema = z
  .strictObject({
    method: z
      .enum(['GET', 'PUT', 'POST'], 'must be GET, which is good for HEAD too, PUT or POST')
      .default('GET'),
    bucket: placeShape.bucket.optional(),
    key: placeShape.key,
    validSeconds: validSecondsSchema,
  })
  .refine(({ method, bucket }) => bucket !== undefined || method !== 'GET', {
    path: ['bucket'],
    message: 'is missing; only an upload can do without',
  })

const clientSchema = z.object({ validSeconds: validSecondsSchema.optional() })

/** Throws TypeError. */
export function checkClient(options: { readonly validSeconds?: number | undefined }): void {
  parse(clientSchema, options)
}

/** Throws TypeError with every problem. Checks the key like checkName(). */
export function checkBlob(place: unknown): void {
  checkName(parse(blobSchema, place).key)
}

/** Like checkBlob(), but the bucket is optional. */
export function checkUpload(upload: unknown): void {
  checkName(parse(uploadSchema, upload).key)
}

/** Like checkBlob(). Returns the link with the default method filled in. */
export function parseLink(link: unknown): z.output<typeof linkSchema> {
  const parsed = parse(linkSchema, link)
  checkName(parsed.key)
  return parsed
}

function parse<Schema extends z.ZodType>(schema: Schema, value: unknown): z.output<Schema> {
  const parsed = schema.safeParse(value)
  if (parsed.success) return parsed.data
  const problems = problemsOf(parsed.error, 'options')
  throw new TypeError(problems.join('; '))
}
