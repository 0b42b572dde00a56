import { expect, test } from 'vitest'
import { storableMetadata } from '../../../../src/core/bucket/origin/storable-metadata.js'

const name = 'x-amz-meta-backpack-acl'
const id = '5c1f0e7a9b3d2468'
const adapt = (headers: Record<string, string>, hasAcls = false) =>
  storableMetadata({ contentType: undefined, expiry: undefined, headers }, 0, { measures: false, hasAcls })

test.each(['public-read', '', `${id}0`])('an import keeps backpack-acl with %j as metadata', (value) => {
  const { headers, attributes, note } = adapt({ [name]: value })
  expect([headers, note]).toEqual([{ [name]: value }, undefined])
  expect(attributes).not.toHaveProperty('acl')
})

test('an import into a bucket with ACLs drops backpack-acl', () => {
  expect(adapt({ [name]: 'public-read' }, true).headers).toEqual({})
})

test.each([{ [name]: id }, { [name]: ` ${id}\t` }, { [name.toUpperCase()]: id }])(
  'an import drops %j, which would be stored like an ACL',
  (given) => {
    const { headers, note } = adapt(given)
    expect([headers, note]).toEqual([{}, expect.stringMatching(/backpack-acl/i)])
  },
)
