import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseVariantText } from '../../../../src/api/images/parse-variant.js'
import { isListed, listedSubstitute } from '../../../../src/api/images/serve/allow-list.js'
import { keyOf } from '../../../../src/api/images/variant-key.js'

const list = { widths: [800, 400], qualities: [50, 75], ratios: ['1:1', '2:3'] }

function substituteOf(query: string, unlisted: 'refuse' | 'round', ratio = 1.6) {
  const refuse = () => {
    throw new Error('refused')
  }
  const { variant, forRatio } = listedSubstitute(list, parseVariantText(query), { unlisted, refuse })
  return forRatio?.(ratio) ?? variant
}

test.each([
  ['w=800&h=500&fit=min', 'w=800'],
  ['w=800&h=503&fit=crop&q=75', 'w=800&fit=clip&q=75'],
  ['w=400&h=999', 'w=400'],
])('%s is in the proportions of the original, and always gets %s', (query, listed) => {
  for (const unlisted of ['refuse', 'round'] as const)
    expect(keyOf(substituteOf(query, unlisted))).toBe(keyOf(parseVariantText(listed)))
})

test.each([
  ['w=401', 'w=800'],
  ['w=5000', 'w=800'],
  ['fm=png&fit=crop', 'w=800&fm=png'],
  ['h=300', 'w=800'],
  ['w=800&h=100', 'w=400'],
  ['w=400&q=60', 'w=400&q=75'],
  ['w=800&h=520&fit=min', 'w=800'],
  ['w=300&h=440&fit=crop', 'w=400&h=600&fit=crop'],
])('%s is refused, or rounded to %s', (query, listed) => {
  expect(() => substituteOf(query, 'refuse')).toThrow('refused')
  expect(keyOf(substituteOf(query, 'round'))).toBe(keyOf(parseVariantText(listed)))
})

test.each(['w=400&blur=1', 'w=0.5', 'fm=json', 'w=400&mark=logo'])('%s is never rounded', (query) => {
  expect(() => substituteOf(query, 'round')).toThrow('refused')
})

test('every size is rounded to a listed variant', async () => {
  const numberUpTo = (max: number) => fc.option(fc.integer({ min: 1, max }), { nil: '' })
  const fits = fc.constantFrom('max', 'min', 'clip', 'crop', 'fill', 'fillmax', 'clamp', 'scale')
  const ratios = fc.integer({ min: 1, max: 500 }).map((percent) => percent / 100)
  await fc.assert(
    fc.property(numberUpTo(9_000), numberUpTo(9_000), numberUpTo(100), fits, ratios, (w, h, q, fit, ratio) =>
      isListed(list, substituteOf(`w=${w}&h=${h}&q=${q}&fit=${fit}&auto=format`, 'round', ratio)),
    ),
    { numRuns: 1_000, seed: 1 },
  )
})

test('a listed crop is allowed with the listed ratios, and is kept by rounding', () => {
  const withCrops = { ...list, crops: ['faces'] }
  const crops = ['crop=faces', 'crop=top', 'crop=faces,top', 'crop=faces&blur=9', 'crop=focalpoint&fp-x=0.3']
  expect(
    crops.filter((crop) => isListed(withCrops, parseVariantText(`w=400&ar=1:1&fit=min&${crop}`))),
  ).toEqual(['crop=faces'])
  expect(isListed(list, parseVariantText('w=400&ar=1:1&fit=min&crop=faces'))).toBe(false)
  const requested = parseVariantText('w=300&h=310&fit=min&crop=faces')
  const { forRatio } = listedSubstitute(withCrops, requested, {
    unlisted: 'round',
    refuse: () => expect.unreachable(),
  })
  expect(keyOf(forRatio!(1.6))).toBe(keyOf(parseVariantText('w=400&h=400&fit=min&crop=faces')))
})
