// Forms and their policies round-trip, and any other input gives a client error.
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkPolicy, parsePolicy } from '../../../src/api/auth/form-policy.js'
import { openForm } from '../../../src/core/receive/form-file.js'
import { base64Of, formOf, formType, type Part } from './forms.js'

/** Pieces of the form's syntax make near misses likely. */
const syntax = fc.constantFrom('\r\n', '\r', '-', '--', '\r\n----cu', '\r\n\r\n', 'ä', 'a', '"', ':')
const content = fc.array(syntax, { maxLength: 20 }).map((pieces) => pieces.join(''))
const fieldList = fc.array(fc.tuple(fc.stringMatching(/^x[a-z-]{0,8}$/), content), { maxLength: 4 })
const chunkSizes = fc.array(fc.integer({ min: 1, max: 200 }), { minLength: 1 })

async function read(form: Buffer, sizes: readonly number[] = [form.length], otherBytesMax = 4096) {
  async function* chunks() {
    for (let [at, count] = [0, 0]; at < form.length; count++)
      yield form.subarray(at, (at += sizes[count % sizes.length]!))
  }
  const { fields, bytes, close } = await openForm(chunks(), formType, { fileField: 'file', otherBytesMax })
  const pieces: Buffer[] = []
  try {
    for await (const piece of bytes) pieces.push(piece)
  } finally {
    await close()
  }
  return { fields, file: Buffer.concat(pieces).toString() }
}

const partsOf = (fields: readonly Part[], file: string): Part[] => [
  ...fields,
  ['file', file, 'a'],
  ['z', 'z'],
]
const clientError = { code: 'REQUEST_INVALID' }

test('a form gives its fields and its file, however it is split', () =>
  fc.assert(
    fc.property(fieldList, content, chunkSizes, async (fields, file, sizes) => {
      expect(await read(formOf(partsOf(fields, file)), sizes)).toEqual({ fields, file })
    }),
    { numRuns: 200 },
  ))

test('a form that is cut anywhere gives no file', async () => {
  const form = formOf(partsOf([['key', 'a']], 'a cat'))
  // The last line break is optional.
  for (let length = 0; length < form.length - 2; length++)
    await expect(read(form.subarray(0, length), [50]), String(length)).rejects.toMatchObject(clientError)
})

test('a damaged form gives a file or a client error', () =>
  fc.assert(
    fc.property(
      fc.tuple(
        fieldList,
        fc.nat(),
        fc.nat(60),
        fc.oneof(content, fc.constant('\r\n----cut\r\n')),
        chunkSizes,
      ),
      async ([fields, place, lostBytes, added, sizes]) => {
        const form = formOf([...partsOf(fields, 'a cat'), ...(place % 4 === 0 ? partsOf([], 'a dog') : [])])
        const at = place % form.length
        const damaged = Buffer.concat([
          form.subarray(0, at),
          Buffer.from(added),
          form.subarray(at + lostBytes),
        ])
        await read(damaged, sizes).catch((error: unknown) => expect(error).toMatchObject(clientError))
      },
    ),
    { numRuns: 200 },
  ))

test('the limit applies to everything but the file', async () => {
  const long = 'a'.repeat(5_000)
  expect((await read(formOf([['file', long]]), [1_000])).file).toBe(long)
  const small: Part = ['file', 'a']
  for (const form of [
    formOf([['a', long], small]),
    formOf([[long, 'a'], small]),
    formOf([small, ['a', long]]),
    formOf([...Array<Part>(100).fill(['a', '']), small]),
    Buffer.concat([Buffer.from(`${long}\r\n`), formOf([small])]),
    Buffer.concat([formOf([small]), Buffer.from(long)]),
  ])
    await expect(read(form, [1_000])).rejects.toMatchObject({ details: { form: 'tooLarge' } })
})

const expiration = '2030-01-01T00:00:00Z'
const policyOf = (conditions: unknown) => parsePolicy(base64Of({ expiration, conditions }))
const invalidPolicy: unknown = expect.objectContaining({ apiCode: 'InvalidPolicyDocument' })

test('a policy allows the fields that it describes, and no changed or further one', async () => {
  const text = fc.oneof(fc.string({ unit: 'grapheme' }), fc.constantFrom('\\$', '\\v', ',]', '\\"', '", }'))
  const forms = fc.dictionary(fc.stringMatching(/^f[a-z-]{0,8}$/), text, { minKeys: 1 })
  await fc.assert(
    fc.property(forms, fc.nat(), (form, choice) => {
      const fields = Object.entries(form)
      const policy = policyOf(
        fields.map(([name, value], at) => {
          const spellings = [{ [name]: value }, ['EQ', `$${name.toUpperCase()}`, value]]
          return at === 0 ? spellings[choice % 2] : ['starts-with', `$${name}`, value.slice(0, choice % 5)]
        }),
      )
      const [name, value] = fields[0]!
      const check = (more: [string, string][], nowMs = 0) =>
        checkPolicy(policy, new Map([...fields, ...more]), nowMs)
      check([['x-ignore-a', 'b']])
      expect(() => check([[name, `${value}a`]])).toThrow('Condition failed')
      expect(() => check([['acl', '']])).toThrow('Extra input fields: acl')
      expect(() => check([], Date.parse(expiration))).toThrow('expired')
    }),
  )
})

test('any other policy is understood or invalid', async () => {
  const word = fc.oneof(fc.constantFrom('eq', 'starts-with', 'content-length-range', '$key'), fc.jsonValue())
  const documents = fc.oneof(
    fc.string(),
    fc.base64String(),
    fc.jsonValue().map(base64Of),
    fc
      .array(fc.oneof(word, fc.array(word, { maxLength: 4 })))
      .map((conditions) => base64Of({ expiration, conditions })),
  )
  await fc.assert(
    fc.property(documents, (document) => {
      try {
        parsePolicy(document)
      } catch (error) {
        expect(error).toEqual(invalidPolicy)
      }
    }),
  )
})

test('a policy has limits, and the leniency of Amazon', () => {
  const range = (...sizes: unknown[]) => ['content-length-range', ...sizes]
  for (const conditions of [[{}], [range(0)], [range(-1, 0)], [range(2, 1)], Array(257).fill({ a: 'b' })])
    expect(() => policyOf(conditions)).toThrow(invalidPolicy)
  expect(() => parsePolicy(base64Of({ expiration: '2030-01-01 00:00', conditions: [] }))).toThrow(
    invalidPolicy,
  )
  expect(policyOf([range(1, 9), range('3', 20)])).toMatchObject({ bytesMin: 3, bytesMax: 9 })
  const lenient = `{"expiration": "${expiration}", "conditions": [{"key": "\\$a\\v"}, ]}`
  expect(parsePolicy(btoa(lenient)).conditions).toEqual([{ operator: 'eq', field: 'key', value: '$a\v' }])
})

test('starts-with applies to each type of a list, but not to the parameters of a type', () => {
  const policy = parsePolicy(
    base64Of({ expiration, conditions: [['starts-with', '$Content-Type', 'video/']] }),
  )
  const check = (type: string) => () => checkPolicy(policy, new Map([['content-type', type]]), 0)
  for (const type of ['video/webm;codecs=vp8,opus', 'video/webm, video/mp4'])
    expect(check(type)).not.toThrow()
  for (const type of ['video/webm;codecs=vp8,opus, text/html', 'html,video/webm'])
    expect(check(type)).toThrow('Condition failed')
})
