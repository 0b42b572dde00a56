// The bytes of a listing, for entries that are hard to get from a cluster.
import { expect, test } from 'vitest'
import { listingXml } from '../../../src/api/s3/listing-xml.js'

const md5 = '4a4be40c96ac6314e91d93f38043a634'
const version = '019b7ca991eb0007'
const time = '2026-01-02T03:04:06.000Z'
const ownEtag = `${version}-8a106afe`
const layout = { before: '<ü>', after: '</ü>', elementName: 'E', more: '', encodeKey: undefined }

function xmlOf(names: readonly string[], attributes: string): string {
  const entry = `${version}8a106afe00000000ffffffff00000000${attributes}`
  const lines = names.map((name) => ({ name, entry, source: { shard: { id: '1' } } }))
  return String(listingXml({ prefix: '<', lines, prefixes: [], next: undefined }, layout))
}

const elementOf = (key: string, etag: string, modified: string) =>
  `<E><Key>&lt;${key}</Key><LastModified>${modified}</LastModified><ETag>&quot;${etag}&quot;</ETag>` +
  '<Size>4294967295</Size><StorageClass>STANDARD</StorageClass></E>'

test.each([
  ['an MD5', `8a106afe ${md5}\n`, md5, time],
  ['no attributes', '', ownEtag, time],
  ['an MD5 of other bytes', `8a106aff ${md5}\n`, ownEtag, time],
  ['a malformed ETag', `8a106afe <${md5.slice(1)}\n`, ownEtag, time],
  ['an imported ETag', `8a106afe X${md5.slice(1)}\n`, `X${md5.slice(1)}`, time],
  ['an imported date', `8a106afe ${md5}\n8a106afe 86399987`, md5, '1970-01-01T23:59:59.987Z'],
])('shows an object with %s', (_, attributes, etag, modified) => {
  expect(xmlOf(['a'], attributes)).toBe(`<ü>${elementOf('a', etag, modified)}</ü>`)
})

test('has room for keys that grow when they are escaped', () => {
  const names = Array<string>(20).fill(`a\u{1f408}${'\uffff'.repeat(300)}`)
  const each = elementOf(`a\u{1f408}${'&#xffff;'.repeat(300)}`, ownEtag, time)
  expect(xmlOf(names, '')).toBe(`<ü>${each.repeat(names.length)}</ü>`)
})
