import {
  assert as check,
  array,
  constantFrom,
  integer,
  nat,
  oneof,
  property,
  string,
  tuple,
} from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  allowsRange,
  evaluateConditions,
  formatRange,
  parseContentRange,
  parseRange,
  parseRanges,
  rangesMax,
  type ReadConditions,
  type RequestedRange,
  resolveRange,
  resolveRanges,
} from '../../src/headers/ranges-and-conditions.js'

const seed = 9_110

describe('a Range header', () => {
  const cases: [string, readonly RequestedRange[] | 'malformed' | undefined][] = [
    ['bytes=0-0', [{ start: 0, end: 0 }]],
    ['BYTES=5-', [{ start: 5 }]],
    ['bytes=-5', [{ last: 5 }]],
    [
      'bytes= 0-1 ,\t4-5',
      [
        { start: 0, end: 1 },
        { start: 4, end: 5 },
      ],
    ],
    ['bytes=,0-1,,', [{ start: 0, end: 1 }]],
    ['bytes=0-99999999999999999999', [{ start: 0, end: Number.MAX_SAFE_INTEGER }]],
    ['bytes=', 'malformed'],
    ['bytes=,', 'malformed'],
    ['bytes=-', 'malformed'],
    ['bytes=5-2', 'malformed'],
    ['bytes=0-1,5-2', 'malformed'],
    ['bytes=--5', 'malformed'],
    ['bytes=0x1-2', 'malformed'],
    ['bytes 0-1', 'malformed'],
    ['', 'malformed'],
    ['pages=1-2', undefined],
  ]
  it.each(cases)('%j is parsed', (header, requested) => {
    expect(parseRanges(header)).toEqual(requested)
  })

  it('that is absent requests no range', () => {
    expect(parseRanges(undefined)).toBeUndefined()
  })

  it('is serialized as it was parsed', () => {
    for (const header of ['bytes=0-0', 'bytes=5-', 'bytes=-5', 'bytes=0-9007199254740991']) {
      const [range] = parseRanges(header) as readonly RequestedRange[]
      expect(formatRange(range!)).toBe(header)
    }
  })
})

describe('ranges of a blob', () => {
  const place = (header: string, sizeBytes = 12) =>
    resolveRanges(parseRanges(header) as readonly RequestedRange[], sizeBytes)

  it('are clamped to its end, and keep the request order', () => {
    expect(place('bytes=8-20,0-1,-2')).toBe('whole')
    expect(place('bytes=8-9,0-1,-2')).toEqual([
      { start: 8, end: 9 },
      { start: 0, end: 1 },
      { start: 10, end: 11 },
    ])
  })
  it('that lie outside are left out, and 416 when none is left', () => {
    expect(place('bytes=12-,0-1')).toEqual([{ start: 0, end: 1 }])
    expect(place('bytes=12-,-0,99-100')).toBe('unsatisfiable')
  })
  it('that overlap give the whole blob, adjacent ones do not', () => {
    expect(place('bytes=0-5,5-6')).toBe('whole')
    expect(place('bytes=5-6,0-5')).toBe('whole')
    expect(place('bytes=0-4,5-6')).toEqual([
      { start: 0, end: 4 },
      { start: 5, end: 6 },
    ])
  })
  it('give the whole blob when there are more than the limit', () => {
    const many = (count: number) =>
      `bytes=${Array.from({ length: count }, (_, at) => `${at * 2}-${at * 2}`).join(',')}`
    expect(place(many(rangesMax), 100)).toHaveLength(rangesMax)
    expect(place(many(rangesMax + 1), 100)).toBe('whole')
  })

  const fragment = oneof(
    nat(30).map(String),
    constantFrom('-', ',', ' ', '\t', 'bytes=', '=', '99999999999999999999', '-0', 'x'),
  )
  const header = oneof(
    string(),
    tuple(fragment, fragment, constantFrom('', ' ')).map(
      ([first, last, blank]) => `bytes=${blank}${first}-${last}`,
    ),
    array(fragment, { maxLength: 40 }).map((parts) => parts.join('')),
    array(fragment, { maxLength: 40 }).map((parts) => `bytes=${parts.join('')}`),
    array(constantFrom<[number, number]>([0, 1], [1, 1], [2, 5], [6, 9], [10, 10], [11, 30], [40, 50]), {
      minLength: 1,
      maxLength: rangesMax + 2,
    }).map((ranges) => `bytes=${ranges.map(([first, last]) => `${first}-${last}`).join(',')}`),
  )
  it('never overlap and stay within the blob, whatever the header says', async () => {
    await check(
      property(header, integer({ min: 1, max: 40 }), (text, sizeBytes) => {
        const requested = parseRanges(text)
        if (requested === undefined || requested === 'malformed') return
        const placed = resolveRanges(requested, sizeBytes)
        if (typeof placed === 'string') return
        expect(placed.length).toBeGreaterThan(0)
        expect(placed.length).toBeLessThanOrEqual(rangesMax)
        const bytes = placed.flatMap(({ start, end }) =>
          Array.from({ length: end - start + 1 }, (_, at) => start + at),
        )
        expect(new Set(bytes).size).toBe(bytes.length)
        expect(bytes.every((at) => at >= 0 && at < sizeBytes)).toBe(true)
      }),
      { numRuns: 5_000, seed },
    )
  })

  it('are the same for an API that serves only one, and select what slice() does', async () => {
    await check(
      property(header, nat(40), (text, sizeBytes) => {
        const range = parseRange(text, 'allowed')
        const list = parseRanges(text)
        expect(range).toEqual(typeof list === 'object' && !text.includes(',') ? list[0] : undefined)
        expect(parseRange(text)).toEqual(/[ \t]/.test(text) ? undefined : range)
        if (range === undefined) return
        expect(parseRange(formatRange(range))).toEqual(range)
        const blob = Array.from({ length: sizeBytes }, (_, at) => at)
        const bytes =
          'last' in range
            ? blob.filter((at) => at >= sizeBytes - range.last)
            : blob.slice(range.start, (range.end ?? sizeBytes) + 1)
        const expected = bytes.length === 0 ? undefined : { start: bytes[0], end: bytes.at(-1) }
        expect(resolveRange(range, sizeBytes)).toEqual(expected)
      }),
      { numRuns: 5_000, seed },
    )
  })
})

describe('a Content-Range', () => {
  it('is read as a range and a size', () => {
    expect(parseContentRange('bytes 2-5/12')).toEqual({ start: 2, end: 5, sizeBytes: 12 })
    for (const text of [undefined, 'bytes */12', 'bytes 2-5/*', '2-5/12'])
      expect(parseContentRange(text)).toBeUndefined()
  })
})

describe('conditions', () => {
  const blob = { etag: '"a"', modifiedAtMs: 10_500 }
  const [before, same] = [new Date(9_000).toUTCString(), new Date(10_000).toUTCString()]
  it.each<[ReadConditions, string, string]>([
    [{}, 'passed', 'passed'],
    [{ 'if-match': '"b", "a"' }, 'passed', 'passed'],
    [{ 'if-match': 'W/"a"' }, 'failed', 'failed'],
    [{ 'if-match': 'a' }, 'failed', 'passed'],
    [{ 'if-match': '"b", *' }, 'failed', 'passed'],
    [{ 'if-match': '*', 'if-unmodified-since': before }, 'passed', 'passed'],
    [{ 'if-unmodified-since': before, 'if-none-match': '"a"' }, 'failed', 'failed'],
    [{ 'if-unmodified-since': same }, 'passed', 'passed'],
    [{ 'if-none-match': '"b", W/"a"' }, 'unchanged', 'unchanged'],
    [{ 'if-none-match': 'a' }, 'passed', 'unchanged'],
    [{ 'if-none-match': '"b"', 'if-modified-since': same }, 'passed', 'passed'],
    [{ 'if-modified-since': same }, 'unchanged', 'unchanged'],
    [{ 'if-modified-since': before }, 'passed', 'passed'],
    [{ 'if-modified-since': 'soon', 'if-unmodified-since': 'soon' }, 'passed', 'passed'],
  ])('%j: %s if strict, %s if lenient', (conditions, strict, lenient) => {
    expect(evaluateConditions(conditions, blob)).toBe(strict)
    expect(evaluateConditions(conditions, blob, 'lenient')).toBe(lenient)
  })

  it('If-Range allows a range only for the same strong ETag', () => {
    const values = [undefined, '"a"', 'a', 'W/"a"', '*', same]
    expect(values.filter((value) => allowsRange(value, '"a"'))).toEqual(values.slice(0, 2))
    expect(values.filter((value) => allowsRange(value, '"a"', 'lenient'))).toEqual(values.slice(0, 3))
  })
})
