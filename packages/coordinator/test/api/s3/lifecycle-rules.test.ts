// The document, and the rules as pure functions. consistency/lifecycle.slow.test.ts has the job.
import type { LifecycleRule } from '@backpack/cluster-model'
import { formatVersion, versionOfTime } from '@backpack/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { renderLifecycle } from '../../../../server/src/admin/render-lifecycle.js'
import { ApiError } from '../../../src/api/common/api-error.js'
import { readLifecycle, writeLifecycle } from '../../../src/api/s3/lifecycle-document.js'
import { parseXml } from '../../../src/api/s3/xml.js'
import { dayMs, expirationOf, prefixesToExamine } from '../../../src/core/bucket/lifecycle/expiration.js'
import { anonymous, smallS3 } from './small-s3.js'

const root = 'LifecycleConfiguration'
const documentOf = (rules: string) => `<${root}>${rules}</${root}>`
const read = async (rules: string) => readLifecycle(await parseXml(Buffer.from(documentOf(rules)), root))
const codeOf = (rules: string) =>
  read(rules).then(
    () => 'accepted',
    (error: unknown) => (error instanceof ApiError ? error.apiCode : Promise.reject(error as Error)),
  )
const days = (count: number | string) => `<Expiration><Days>${count}</Days></Expiration>`
const date = (text: string) => `<Expiration><Date>${text}</Date></Expiration>`
const abort =
  '<AbortIncompleteMultipartUpload><DaysAfterInitiation>7</DaysAfterInitiation></AbortIncompleteMultipartUpload>'
const tag = '<Tag><Key>k</Key><Value>v</Value></Tag>'
const rule = (filter: string, action = days(1), id = '') =>
  `<Rule><ID>${id}</ID><Status>Enabled</Status><Filter>${filter}</Filter>${action}</Rule>`

const optional = <Value>(values: fc.Arbitrary<Value>) => fc.option(values, { nil: undefined })
const someDays = fc.integer({ min: 1, max: 9_999 })
const someTag = fc.record({
  key: fc.stringMatching(/^[b-z ä=]{1,5}$/),
  value: fc.stringMatching(/^[a-z /]{0,5}$/),
})
const someFilter = fc.oneof(
  fc.record({
    filterForm: fc.constantFrom('Prefix' as const, undefined),
    prefix: fc.string({ unit: 'grapheme' }),
  }),
  fc.record({
    filterForm: fc.constant('And' as const),
    prefix: optional(fc.string()),
    tags: fc.uniqueArray(someTag, { minLength: 1, maxLength: 10, selector: ({ key }) => key }),
    sizeAboveBytes: optional(fc.nat(99)),
    sizeBelowBytes: optional(fc.integer({ min: 100 })),
  }),
)
const someAction = fc.oneof(
  fc.record({ expireAfterDays: someDays, noncurrentDays: optional(someDays) }),
  fc.record({ expireAtMs: someDays.map((count) => count * dayMs) }),
)
const someRules: fc.Arbitrary<LifecycleRule[]> = fc.uniqueArray(
  fc
    .tuple(fc.record({ id: fc.string({ minLength: 1 }), enabled: fc.boolean() }), someFilter, someAction)
    .map(([head, filter, action]) => ({ ...head, ...filter, ...action })),
  { minLength: 1, maxLength: 4, selector: ({ id }) => id },
)

test('any rules are read as they were written', async () => {
  await fc.assert(
    fc.property(someRules, async (rules) => {
      expect(await read(writeLifecycle(rules))).toEqual(rules)
    }),
  )
})

test('an unknown element anywhere refuses the whole document', async () => {
  await fc.assert(
    fc.property(someRules, fc.nat(), async (rules, place) => {
      const pieces = writeLifecycle(rules).split(/(?=<)/)
      pieces.splice(place % pieces.length, 0, '<Suffix>.jpg</Suffix>')
      expect(await codeOf(pieces.join(''))).toBe('MalformedXML')
    }),
  )
})

test('a document with a missing or repeated element is refused with a code, or has the same conditions in its response', async () => {
  await fc.assert(
    fc.property(someRules, fc.nat(), fc.constantFrom(0, 2), async (rules, place, times) => {
      const pieces = writeLifecycle(rules).split(/(<\w+>[^<]*<\/\w+>)/)
      const at = (2 * place + 1) % (pieces.length - 1)
      const changed = pieces.with(at, pieces[at]!.repeat(times)).join('')
      if ((await codeOf(changed)) !== 'accepted') return
      const count = (xml: string) => xml.match(/<(?:Prefix|Tag|ObjectSize\w+)>/g)?.length
      expect([times, count(writeLifecycle(await read(changed)))]).toEqual([0, count(changed)])
    }),
  )
})

test.each([
  ['no rule', '', 'MalformedXML'],
  ['1,000 rules', rule('').repeat(1_000), 'accepted'],
  ['1,001 rules', rule('').repeat(1_001), 'MalformedXML'],
  ['no filter', `<Rule><Status>Enabled</Status>${days(1)}</Rule>`, 'MalformedXML'],
  ['a filter and a prefix', rule('', `<Prefix>a</Prefix>${days(1)}`), 'MalformedXML'],
  ['text in place of a condition', rule('tmp/'), 'MalformedXML'],
  ['two conditions without And', rule(`<Prefix>a</Prefix>${tag}`), 'MalformedXML'],
  ['an empty And', rule('<And/>'), 'MalformedXML'],
  ['an empty Tag', rule('<Tag/>'), 'MalformedXML'],
  ['a repeated tag', rule(`<And>${tag}${tag}</And>`), 'InvalidTag'],
  ['a long prefix', rule(`<Prefix>${'ä'.repeat(513)}</Prefix>`), 'InvalidArgument'],
  ['a long ID', rule('', days(1), 'a'.repeat(256)), 'InvalidArgument'],
  ['a repeated ID', rule('', days(1), 'a').repeat(2), 'InvalidArgument'],
  ['no action', rule('', ''), 'InvalidRequest'],
  ['0 days', rule('', days(0)), 'InvalidArgument'],
  ['1.5 days', rule('', days(1.5)), 'MalformedXML'],
  ['days and a date', rule('', days('1</Days><Date>2030-01-01</Date><Days>1')), 'MalformedXML'],
  ['a date at noon', rule('', date('2030-01-01T12:00:00Z')), 'InvalidArgument'],
  ['30 February', rule('', date('2030-02-30T00:00:00Z')), 'InvalidArgument'],
  ['a transition', rule('', `${days(9)}<Transition><Days>1</Days></Transition>`), 'InvalidStorageClass'],
  ['an abort by tag', rule(tag, abort), 'InvalidRequest'],
])('a document with %s', async (_name, rules, code) => {
  expect(await codeOf(rules)).toBe(code)
})

test('an object expires at the midnight after its days, by the earliest rule whose conditions all hold', async () => {
  const sizes = '<ObjectSizeGreaterThan>10</ObjectSizeGreaterThan><ObjectSizeLessThan>20</ObjectSizeLessThan>'
  const rules = await read(
    rule('<Prefix>tmp/</Prefix>', days(3), 'slow') +
      rule(`<And><Prefix>tmp/a</Prefix>${tag}${sizes}</And>`, days(1), 'fast') +
      rule('', days(1), 'off').replace('Enabled', 'Disabled') +
      rule('<Prefix>old/</Prefix>', date('2031-01-01'), 'dated') +
      rule('', abort),
  )
  const version = formatVersion(versionOfTime(Date.parse('2030-01-15T10:30:00Z')))
  const expiry = (name: string, sizeBytes: number, k = 'v') => {
    const found = expirationOf(rules, {
      name,
      version,
      sizeBytes,
      attributes: { tags: { k }, modifiedAtMs: 0 },
    })
    return found && `${found.ruleId} ${new Date(found.atMs).toISOString().slice(0, 13)}`
  }
  expect(expiry('tmp/a', 11)).toBe('fast 2030-01-17T00')
  for (const other of [
    expiry('tmp/a', 10),
    expiry('tmp/a', 20),
    expiry('tmp/a', 11, 'w'),
    expiry('tmp/b', 11),
  ])
    expect(other).toBe('slow 2030-01-19T00')
  expect([expiry('old/a', 0), expiry('tmp', 11)]).toEqual(['dated 2031-01-01T00', undefined])
  expect(prefixesToExamine(rules, 0)).toEqual(['tmp/'])
  expect(prefixesToExamine(rules, Date.parse('2031-01-01'))).toEqual(['old/', 'tmp/'])
})

test('`bucket show` has a line for each rule', async () => {
  const lifecycle = await read(
    rule(`<And><Prefix>tmp/</Prefix>${tag}</And>`, days(2), 'a') + rule('', abort, 'b'),
  )
  expect(renderLifecycle([{ name: 'photos', lifecycle }]).map((line) => line.split(/ {2,}/))).toEqual([
    expect.anything(),
    ['photos', 'a', 'tmp/*, tag k=v', 'expire after 2 days'],
    ['photos', 'b', 'all', 'abort uploads within 7 days'],
    [''],
  ])
})

test('rules are set, read, announced and deleted through S3', async () => {
  const { ask, outcome } = await smallS3({ buckets: { photos: { wendy: 2, '*': 1 } } })
  const put = (rules: string) => outcome('PUT /photos?lifecycle', { body: documentOf(rules) })
  expect(await outcome('GET /photos?lifecycle')).toBe('404 NoSuchLifecycleConfiguration')
  expect(await put(rule('<Prefix>tmp/</Prefix>', date('2044-01-01') + abort, 'a b'))).toBe('200')
  expect(await put(rule('') + rule('<Suffix/>'))).toBe('400 MalformedXML')
  expect(await put(' '.repeat(600_000))).toMatch(/^400/)
  expect((await ask('GET /photos?lifecycle')).all('ID')).toEqual(['a b'])
  expect(await outcome('GET /photos?lifecycle', anonymous)).toBe('403 AccessDenied')
  const responses = [
    await ask('PUT /photos/tmp/a', { body: 'photo' }),
    await ask('HEAD /photos/tmp/a'),
    await ask('PUT /photos/tmp/b', { headers: { 'x-amz-copy-source': 'photos/tmp/a' } }),
  ]
  for (const { headers } of responses)
    expect(headers['x-amz-expiration']).toBe('expiry-date="Fri, 01 Jan 2044 00:00:00 GMT", rule-id="a%20b"')
  expect((await ask('PUT /photos/a', { body: 'photo' })).headers).not.toHaveProperty('x-amz-expiration')
  const { headers } = await ask('POST /photos/tmp/c?uploads')
  expect(Math.round((Date.parse(headers['x-amz-abort-date']!) - Date.now()) / dayMs)).toBe(1)
  expect(await outcome('DELETE /photos?lifecycle')).toBe('204')
  expect(await outcome('GET /photos?lifecycle')).toBe('404 NoSuchLifecycleConfiguration')
})

test('a Tag without a Value selects the empty value', async () => {
  const alone = '<Tag><Key>tmp</Key></Tag>'
  for (const filter of [alone, `<And><Prefix>a</Prefix>${alone}</And>`])
    expect(await read(rule(filter))).toMatchObject([{ tags: [{ key: 'tmp', value: '' }] }])
  expect(await codeOf(rule('<Tag><Value>v</Value></Tag>'))).toBe('MalformedXML')
})
