import * as fc from 'fast-check'
import { test } from 'vitest'
import { copyrightIn } from '../../src/render/copyright.js'

test('any metadata gives a line of text as its copyright, or none', async () => {
  const behind = (start: string) =>
    fc.uint8Array().map((bytes) => Buffer.concat([Buffer.from(start, 'latin1'), bytes]))
  const xmp = fc.string().map((text) => Buffer.from(`<dc:rights><rdf:li>&#${text};</rdf:li></dc:rights>`))
  const blocks = fc.record(
    { exif: behind('II*\0\b\0\0\0\x01\0\x98\x82\x02\0\x04\0\0\0'), iptc: behind('\x1c\x02t'), xmp },
    { requiredKeys: [] },
  )
  await fc.assert(
    fc.property(blocks, (each) => /^\P{Cc}{1,500}$/u.test(copyrightIn(each) ?? 'none')),
    { numRuns: 1_000, seed: 1 },
  )
})
