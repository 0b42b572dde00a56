// The parser of bucket policies.
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { ApiError } from '../../../../src/api/common/api-error.js'
import { formatPolicy, parsePolicy } from '../../../../src/api/s3/public-access/bucket-policy.js'
import { allow, arn, downloadPolicy, policyOf } from './policies.js'

const reading = (more: object) => policyOf(allow('s3:GetObject', `${arn}/*`, more))
const listing = (Condition: unknown) => policyOf(allow('s3:ListBucket', arn, { Condition }))

/** The grants, or the code and the message of the refusal. */
function outcomeOf(text: string) {
  try {
    return parsePolicy(text, 'photos')
  } catch (error) {
    if (error instanceof ApiError) return `${error.apiCode}: ${error.message}`
    throw error
  }
}

test.each<[string, object]>([
  [downloadPolicy(''), { objects: ['*'], listings: ['*'], location: true }],
  [downloadPolicy('a/'), { objects: ['a/*'], listings: ['a/'], location: true }],
  [
    policyOf(allow(['S3:getobject', 's3:ListBucket'], [arn, `${arn}/a`])),
    { objects: ['a'], listings: ['*'] },
  ],
  [JSON.stringify({ Statement: allow('s3:GetObject', `${arn}/{"a":*`) }), { objects: ['{"a":*'] }],
  [listing({ StringLike: { 's3:prefix': ['', 'a/*'] } }), { listings: ['', 'a/*'] }],
  [reading({ Action: ['s3:GetObjectVersion', 's3:GetObject'] }), { objects: ['*'] }],
  [
    policyOf(allow('s3:GetObjectVersion', `${arn}/a/b*`), allow('s3:GetObject', `${arn}/a/*`)),
    { objects: ['a/*'] },
  ],
  [downloadPolicy('a/*'), { objects: ['a/*'], location: true }],
  [listing({ StringLike: { 's3:prefix': 'a/**' } }), { listings: ['a/*'] }],
])('%s is understood', (text, grants) => {
  expect(outcomeOf(text)).toEqual({ objects: [], listings: [], location: false, writes: false, ...grants })
})

test.each<[string, RegExp]>([
  [reading({ Effect: 'Deny' }), /^NotImplemented: Statement 1: .*Deny/],
  [reading({ Principal: { AWS: ['*', 'arn:aws:iam::1:root'] } }), /^NotImplemented.*iam::1:root/],
  [reading({ Principal: { Service: '*' } }), /^NotImplemented.*Service/],
  [reading({ Action: ['s3:GetObject', 's3:PutObject'] }), /^NotImplemented.*"s3:PutObject"/],
  [reading({ Action: 's3:Get*' }), /^NotImplemented.*"s3:Get\*"/],
  [reading({ NotResource: `${arn}/a` }), /^NotImplemented.*NotResource/],
  [reading({ Resource: `${arn}/*.jpg` }), /^NotImplemented.*wildcard/],
  [reading({ Resource: `${arn}/a?/*` }), /^NotImplemented.*wildcard/],
  [reading({ Resource: `${arn}/\${aws:username}/*` }), /^NotImplemented.*variable/],
  [reading({ Condition: { IpAddress: { 'aws:SourceIp': '10.0.0.0/8' } } }), /^NotImplemented.*IpAddress/],
  [reading({ Condition: { StringLike: { 'aws:Referer': 'a' } } }), /^NotImplemented.*aws:Referer/],
  [
    reading({ Condition: { StringLike: { 's3:prefix': 'a' } } }),
    /^NotImplemented.*Condition on s3:GetObject/,
  ],
  [listing({ StringEquals: { 's3:prefix': 'a', 's3:delimiter': '/' } }), /^NotImplemented.*s3:delimiter/],
  [listing({ StringEquals: { 's3:prefix': 'a*b' } }), /^NotImplemented.*wildcard/],
  [reading({ Action: 's3:GetObjectVersion' }), /^NotImplemented.*without s3:GetObject/],
  [
    policyOf(allow('s3:GetObject', `${arn}/a/*`), allow('s3:GetObjectVersion', `${arn}/a*`)),
    /^NotImplemented.*without s3:GetObject/,
  ],
  [reading({ Resource: `${arn}/**/a` }), /^NotImplemented.*wildcard/],
  [reading({ Resource: `${arn}2/*` }), /^MalformedPolicy.*photos2/],
  [reading({ Resource: arn }), /^MalformedPolicy.*does not apply/],
  [reading({ Principal: undefined }), /^MalformedPolicy.*Principal/],
  [reading({ Principal: {} }), /^MalformedPolicy.*Principal/],
  [reading({ Condition: null }), /^MalformedPolicy.*Condition/],
  [
    reading({}).replace('"Effect"', '"Effect":"Deny","\\u0045ffect"'),
    /^MalformedPolicy.*"Effect" appears twice/,
  ],
  [reading({}).replace('"Effect"', '"__proto__":{},"Effect"'), /^MalformedPolicy.*__proto__/],
  [reading({}).replace('2012', '2013'), /^MalformedPolicy.*Version/],
  ['{}', /^MalformedPolicy.*Statement/],
  ['{', /^MalformedPolicy.*JSON/],
])('%s is refused by name', (text, refusal) => {
  expect(outcomeOf(text)).toMatch(refusal)
})

test('what is formatted parses to the same grants', async () => {
  const key = fc.string({ unit: 'grapheme', minLength: 1 }).filter((text) => !/[*?$]/.test(text))
  const patterns = fc.uniqueArray(
    fc.oneof(
      fc.constant('*'),
      key,
      key.map((text) => `${text}*`),
    ),
  )
  await fc.assert(
    fc.property(patterns, patterns, fc.boolean(), (objects, listings, location) => {
      const text = formatPolicy({ objects, listings, location, writes: false }, 'photos') ?? policyOf()
      const parsed = parsePolicy(text, 'photos')
      expect([new Set(parsed.objects), new Set(parsed.listings), parsed.location]).toEqual([
        new Set(objects),
        new Set(listings),
        location,
      ])
    }),
  )
})

test('no element of a statement is ignored, whatever its value', async () => {
  const name = fc.oneof(
    fc.constantFrom('Effect', 'Principal', 'Action', 'Resource', 'Condition'),
    fc.string(),
  )
  await fc.assert(
    fc.property(name, fc.jsonValue(), (element, value) => {
      const text = JSON.stringify(value)
      fc.pre(element !== 'Sid' && text !== '{}' && text !== '"*"')
      expect(outcomeOf(reading({ [element]: value }))).toMatch(/^(?:MalformedPolicy|NotImplemented)/)
    }),
    { numRuns: 500 },
  )
})

test('any text is refused with an S3 error', async () => {
  const cut = fc.nat(downloadPolicy('a').length - 1).map((length) => downloadPolicy('a').slice(0, length))
  await fc.assert(
    fc.property(fc.oneof(fc.string({ unit: 'binary' }), fc.json(), cut), (text) => {
      expect(outcomeOf(text)).toMatch(/^MalformedPolicy/)
    }),
    { examples: [[`${'['.repeat(10_000)}${']'.repeat(10_000)}`]] },
  )
})
