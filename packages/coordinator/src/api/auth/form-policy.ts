// The signature and the policy of a POST form. The policy is a JSON document that limits the fields and the size of the file. Pure.
import * as z from 'zod'
import { ApiError } from '../common/api-error.js'
import { type Signature, signedTwice } from './signature.js'
import { policySignatureV2 } from './sigv2.js'
import { policySignatureV4 } from './sigv4.js'

/** By lower-case name. */
export type FormFields = ReadonlyMap<string, string>

export interface SizeRange {
  readonly bytesMin: number
  readonly bytesMax: number
}

export interface FormPolicy extends SizeRange {
  readonly expiresAtMs: number
  readonly conditions: readonly Condition[]
}

interface Condition {
  readonly operator: 'eq' | 'starts-with'
  readonly field: string
  readonly value: string
}

export const anySize: SizeRange = { bytesMin: 0, bytesMax: Number.POSITIVE_INFINITY }

const conditionsMax = 256
const fieldsOfV2 = ['awsaccesskeyid', 'signature']
const fieldsOfV4 = ['x-amz-algorithm', 'x-amz-credential', 'x-amz-date', 'x-amz-signature']
const needNoCondition: ReadonlySet<string> = new Set(['policy', 'x-amz-signature', ...fieldsOfV2])

const keyword = <Word extends string>(...words: Word[]) => z.string().toLowerCase().pipe(z.enum(words))
const text = z.union([z.string(), z.number().transform(String)])
const size = text.pipe(z.string().regex(/^\d{1,19}$/)).transform(Number)
const documentSchema = z.strictObject({
  expiration: z.iso.datetime({ offset: true }).transform(Date.parse),
  conditions: z.array(z.unknown()).max(conditionsMax),
})
const rangeSchema = z.tuple([keyword('content-length-range'), size, size])
const matchSchema = z.tuple([keyword('eq', 'starts-with'), z.string().regex(/^\$./), text])

/** Undefined if the form is anonymous. Throws InvalidArgument. */
export function signatureOfForm(fields: FormFields): Signature | undefined {
  const [isV2, isV4] = [fieldsOfV2, fieldsOfV4].map((names) => names.some((name) => fields.has(name)))
  if (!isV2 && !isV4 && !fields.has('policy')) return undefined
  if (fields.has('signature') && fields.has('x-amz-signature')) throw signedTwice()
  const required = (name: string) => requiredField(fields, name)
  if (isV2 && !fields.has('x-amz-signature'))
    return policySignatureV2(required('policy'), {
      user: required('AWSAccessKeyId'),
      signature: required('signature'),
    })
  return policySignatureV4(required('policy'), {
    algorithm: required('X-Amz-Algorithm'),
    credential: required('X-Amz-Credential'),
    time: required('X-Amz-Date'),
    signature: required('X-Amz-Signature'),
  })
}

/** Throws InvalidArgument. */
export function requiredField(fields: FormFields, name: string): string {
  const value = fields.get(name.toLowerCase())
  if (value) return value
  throw new ApiError('InvalidArgument', `The form needs the field ${name}, before the file`, {
    ArgumentName: name,
  })
}

/** Throws InvalidPolicyDocument. */
export function parsePolicy(base64: string): FormPolicy {
  const document = documentSchema.safeParse(jsonIn(base64)).data
  if (document === undefined)
    throw invalidPolicy(
      `it must have only "expiration", such as 2030-01-31T12:00:00Z, and at most ${conditionsMax} "conditions"`,
    )
  const conditions: Condition[] = []
  let { bytesMin, bytesMax } = anySize
  for (const given of document.conditions) {
    const range = rangeSchema.safeParse(given).data
    if (range === undefined) conditions.push(...conditionsIn(given))
    else [bytesMin, bytesMax] = [Math.max(bytesMin, range[1]), Math.min(bytesMax, range[2])]
    if (conditions.length > conditionsMax) throw invalidPolicy(`it has over ${conditionsMax} conditions`)
  }
  if (bytesMin > bytesMax) throw invalidPolicy('no size is within its content-length-range')
  return { expiresAtMs: document.expiration, conditions, bytesMin, bytesMax }
}

/** Throws AccessDenied unless every condition holds, and every field has one. `fields` includes the bucket. */
export function checkPolicy(
  { expiresAtMs, conditions }: FormPolicy,
  fields: FormFields,
  nowMs: number,
): void {
  if (nowMs >= expiresAtMs) throw denied('Policy expired.')
  for (const condition of conditions) {
    const { operator, field, value } = condition
    if (!holds(condition, fields.get(field) ?? ''))
      throw denied(`Policy Condition failed: ${JSON.stringify([operator, `$${field}`, value])}`)
  }
  const covered = new Set(conditions.map(({ field }) => field))
  const extra = [...fields.keys()].filter(
    (name) => !covered.has(name) && !needNoCondition.has(name) && !name.startsWith('x-ignore-'),
  )
  if (extra.length > 0) throw denied(`Extra input fields: ${extra.join(', ')}`)
}

function holds({ operator, field, value }: Condition, given: string): boolean {
  if (operator === 'eq') return given === value
  // A browser uses the last type of a list, so `image/png,text/html` is no image. Without a slash, an item is no type:
  // `video/webm;codecs=vp8,opus` is a video.
  const others = field === 'content-type' ? given.split(',').slice(1) : []
  return (
    given.startsWith(value) && others.every((item) => !item.includes('/') || item.trim().startsWith(value))
  )
}

/** Amazon also accepts the escapes `\$` and `\v`, and a comma at the end of a list. */
function jsonIn(base64: string): unknown {
  const escapes: Readonly<Record<string, string>> = { '\\$': '$', '\\v': '\\u000b' }
  try {
    const json = new TextDecoder('utf-8', { fatal: true })
      .decode(Buffer.from(atob(base64), 'latin1'))
      .replace(/"(?:[^"\\]|\\.)*"?|,(?=\s*[\]}])/gs, (token) =>
        token === ',' ? '' : token.replace(/\\./gs, (escape) => escapes[escape] ?? escape),
      )
    return JSON.parse(json)
  } catch {
    throw invalidPolicy('it must be JSON in base64')
  }
}

/** `{"acl": "private"}` is short for `["eq", "$acl", "private"]`. */
function conditionsIn(given: unknown): Condition[] {
  const isShort = typeof given === 'object' && given !== null && !Array.isArray(given)
  const matches = isShort
    ? Object.entries(given as Record<string, unknown>).map(([name, value]) => ['eq', `$${name}`, value])
    : [given]
  const parsed = z.array(matchSchema).min(1).safeParse(matches).data
  if (parsed === undefined)
    throw invalidPolicy(
      'a condition is {"FIELD": "VALUE"}, ["eq" or "starts-with", "$FIELD", "VALUE"] or ["content-length-range", MIN, MAX]',
    )
  return parsed.map(([operator, name, value]) => ({ operator, field: name.slice(1).toLowerCase(), value }))
}

function invalidPolicy(why: string): ApiError {
  return new ApiError('InvalidPolicyDocument', `Invalid Policy: ${why}`)
}

function denied(why: string): ApiError {
  return new ApiError('AccessDenied', `Invalid according to Policy: ${why}`)
}
