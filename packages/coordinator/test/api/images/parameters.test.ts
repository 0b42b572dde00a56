import { codeOf } from '@backpack/protocol'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import * as fc from 'fast-check'
import { readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { transformUrl } from 'unpic'
import { expect, test } from 'vitest'
import { parseTarget } from '../../../src/api/common/target.js'
import { type ImageConfig, readImageConfig } from '../../../src/api/images/config.js'
import { implementedNames, isImageParameter } from '../../../src/api/common/image-parameters.js'
import {
  allowedVariant,
  ignoredHeader,
  parseQueryFor,
  parseRepeatedQuery,
  parseRequest,
} from '../../../src/api/images/serve/requested-variant.js'
import { parseQuery, parseVariantText } from '../../../src/api/images/parse-variant.js'
import { keyOf } from '../../../src/api/images/variant-key.js'
import { planGeometry } from '../../../../images/src/render/plan-geometry.js'
import { isSubresource } from '../../../src/api/s3/routes.js'
import { imageUrl } from '../../../src/client.js'

const pageOf = (name: string) => readFileSync(new URL(`../../../../../docs/${name}`, import.meta.url), 'utf8')
const keyOfText = (text: string) => keyOf(parseVariantText(text))

/** `variant`, `original` or an error code. */
function outcomeOf(config: ImageConfig, url = ''): string {
  const { pathname, search, searchParams } = new URL(url, 'http://localhost')
  try {
    const target = parseTarget(pathname + search)
    const variant = parseRequest(config, target, parseQuery(searchParams))
    if (variant === undefined) return 'original'
    allowedVariant(config, pathname + search, variant).forRatio?.(4 / 3)
    return 'variant'
  } catch (error) {
    return codeOf(error) ?? String(error)
  }
}

function configOf(text: string): Promise<ImageConfig> {
  const folder = temporaryDirectory()
  writeFileSync(join(folder, 'token'), 'the token of this site\n')
  writeFileSync(join(folder, 'images.yaml'), text)
  return readImageConfig({ configFile: join(folder, 'images.yaml') })
}

test('no parameter is a subresource of S3', () => {
  expect(implementedNames.filter(isSubresource)).toEqual([])
  const others = ['t', 'v', 'page', 'exp', 'expires', 'Expires', 'user', 'part', 'annotation', 'X-Amz-Date']
  expect(others.filter(isImageParameter)).toEqual([])
})

test.each([
  ['w=400', '1-400x0-max-0.plain'],
  ['w=400.5&fit=crop&dpr=2.625&q=75', '1-1051x0-clip-75.plain'],
  ['w=200&h=100&fit=fill&fm=JPG', '1-200x100-fill-0.jpeg'],
  ['fit=crop&auto=format', '1-0x0-clip-0.plain'],
  ['w=1920&h=1080&dpr=5&fit=crop', '1-8192x4608-crop-0.plain'],
])('%s has the key %s', (query, key) => {
  expect(keyOfText(query)).toBe(key)
})

test.each([
  ['w=400&ar=16:9&fit=crop', 'w=400&h=225&fit=crop&crop=center'],
  ['max-w=400', 'w=400&rot=360&blur=0&bg=0fff&rect=0,0,full,full&crop=top'],
  ['rot=180', 'flip=hv'],
  ['rot=-90&bg=red', 'bg=F00&rot=270'],
  ['w=9&h=9&fit=crop&crop=top', 'w=9&h=9&fit=crop&crop=focalpoint&fp-y=0'],
  ['w=9&h=9&fit=facearea&fm=png8', 'w=9&h=9&fit=facearea&facepad=2&fm=png'],
])('%s and %s are one variant', (one, other) => {
  expect(parseVariantText(one)).toEqual(parseVariantText(other))
  expect(keyOfText(one)).toBe(keyOfText(other))
})

test('any query is rejected, or has a key that stores accept and no other variant has', async () => {
  const value = fc.oneof(
    fc.string(),
    fc.nat(9_999).map(String),
    fc.constantFrom(
      'fillmax',
      'crop',
      'focalpoint',
      'top',
      '0.5',
      '100',
      '3:2',
      'red',
      '1,2,3,4',
      'h',
      'avif',
    ),
  )
  const variants = new Map<string, unknown>()
  const queries = fc.array(fc.tuple(fc.constantFrom(...implementedNames), value), { maxLength: 4 })
  const property = fc.property(queries, (query) => {
    try {
      const { variant } = parseQuery(query)
      if (variant === undefined) return
      const key = keyOf(variant)
      expect(key).toMatch(/^[a-z\d_.-]{1,64}$/)
      expect(variants.get(key) ?? variant.edits).toEqual(variant.edits)
      variants.set(key, variant.edits)
    } catch (error) {
      if (codeOf(error) !== 'SIZE_INVALID') throw error
    }
  })
  await fc.assert(property, { numRuns: 2_000, seed: 1 })
  expect(keyOfText('w=8192&h=8192&fit=fillmax&q=100&blur=1').length).toBeLessThanOrEqual(64)
})

test('a parameter alone requests a variant, and a malformed one is rejected', async () => {
  const config = await readImageConfig({})
  for (const [outcome, queries] of Object.entries({
    variant: 'blur=200 rect=0,0,9,9 max-w=400 auto=compress ar=1:1 px=10 W=400 txt64=YQ',
    original: 't=1700000000 page=2 ixlib=js-3 w= fit=crop dpr=2',
    SIZE_INVALID:
      'rect=1,2,3 rect=0,0,0,1 rect=-1,0,1,1 ar=1:0 bg=constructor blur=-1 flip=x fp-z=101 crop=up',
  }))
    for (const query of queries.split(' ')) expect(outcomeOf(config, `/a?${query}`), query).toBe(outcome)
  expect(parseVariantText('auto=compress&auto=format&fm=jpg').negotiates).toBe(true)
})

test.each([
  ['px=10&sat=-100&txt-size=3&page=2', 'px, sat, txt-size, page', 'SIZE_INVALID'],
  ['fill=blur&fm=blurhash&auto=format,enhance', 'fill=blur, fm=blurhash, auto=enhance', 'SIZE_INVALID'],
  ['mark=logo.png&mark-w=9', 'mark, mark-w', 'SIZE_INVALID'],
  ['mark=https://example.com/logo', 'mark', 'SIZE_INVALID'],
  ['H=400', 'H', 'SIZE_INVALID'],
  ['ar=1:1&crop=top', 'ar, crop', 'variant'],
  ['sat=0&t=1&cs=srgb&fbclid=x&txt-%0d%0ax=1', undefined, 'variant'],
])('with %s, the header names %s, and a strict server gives %s', async (query, names, outcome) => {
  expect(ignoredIn(`w=9&${query}`)).toBe(names)
  expect(outcomeOf(await readImageConfig({ strict: true }), `/a?w=9&${query}`)).toBe(outcome)
})

test('a strict server without marks says where to configure one', async () => {
  const config = await readImageConfig({ strict: true })
  const target = parseTarget('/a?w=9&mark=logo')
  expect(() => parseRequest(config, target, parseQueryFor(config, target))).toThrow(
    /^No mark is configured: .* under marks .*--images-config/,
  )
})

test('what a named size overrides or does not implement is named too', () => {
  const namesFor = (query: string) => ignoredIn(`size=thumb&${query}`)
  expect(namesFor('dpr=2&fit=crop&crop=top')).toBe('dpr, fit, crop')
  expect(namesFor('con=20')).toBe('con')
  expect(namesFor('auto=compress&v=1')).toBeUndefined()
})

test('the allow-list of the guide admits what next/image and unpic request, and no edits', async () => {
  const config = await configOf(
    /```yaml\n(# images.yaml[^]*?)```/.exec(pageOf('applications/images.md'))?.[1] ?? '',
  )
  for (const width of [16, 32, 48, 64, 96, 128, 256, 384, 640, 750, 828, 1080, 1200, 1920, 2048, 3840])
    expect(outcomeOf(config, `/a?auto=format&fit=max&w=${width}&q=75`)).toBe('variant')
  // Its components derive every height from the dimensions of the element.
  for (const ratio of [400 / 225, 400 / 267, 1]) {
    for (const width of [24, 400, 640, 750, 800]) {
      const size = { width, height: Math.round(width / ratio) }
      const url = transformUrl({ url: 'http://localhost/a', provider: 'imgix', ...size })
      expect(outcomeOf(config, url), url).toBe('variant')
    }
  }
  expect(outcomeOf(config, '/a?w=750&ar=16:9&fit=crop')).toBe('variant')
  expect(outcomeOf(config, '/a?size=thumb&auto=compress')).toBe('variant')
  expect(outcomeOf(config, '/a?size=thumb&blur=5')).toBe('SIZE_INVALID')
  const refused = 'mark=logo blur=1 rect=0,0,9,9 rot=1 flip=h bg=red max-h=9 h=0.5 h=400&crop=top'
  for (const query of refused.split(' '))
    expect(outcomeOf(config, `/a?w=400&fit=crop&${query}`), query).toBe('SIZE_REFUSED')
  for (const query of ['auto=compress', 'px=1', 'w=0.5', 'w=400&q=74', 'w=400&h=310&fit=crop'])
    expect(outcomeOf({ ...config, unlisted: 'refuse' }, `/a?${query}`), query).toBe('SIZE_REFUSED')
})

test('an allow-list or a named variant that cannot work is an error', async () => {
  await expect(configOf('qualities: [75]\naspectRatios: [16x9]\nsizes: {a: w=9&fill=blur}')).rejects.toThrow(
    /fill=blur is not supported.*qualities: needs widths.*aspectRatios\.0: must be a ratio/s,
  )
  expect((await configOf('widths: [9]\naspectRatios: [16:9, 1.5]')).ratios).toEqual(['16:9', '1.5'])
})

test('imageUrl() signs like the library of imgix, and keeps the query of the original', async () => {
  const token = 'the token of this site'
  const Client = createRequire(import.meta.url)('@imgix/js-core') as new (
    options: object,
  ) => { buildURL(path: string, parameters: object): string }
  const imgix = new Client({ domain: 'img.example.com', secureURLToken: token, includeLibraryParam: false })
  const parameters = { w: 30, ar: '3:2', crop: ['top', 'left'], q: undefined }
  expect(imageUrl('https://img.example.com/photos/süße cat.jpg', parameters, { token })).toBe(
    imgix.buildURL('photos/süße cat.jpg', parameters),
  )
  const signed = imageUrl('/photos/a?X-Amz-Credential=a%2Fb&w=1&s=old', { w: 2, blur: 5 }, { token })
  expect(signed).toMatch(/^\/photos\/a\?X-Amz-Credential=a%2Fb&w=2&blur=5&s=[\da-f]{32}$/)
  expect(outcomeOf(await configOf('tokenFile: token'), signed)).toBe('variant')
  expect(() => imageUrl('/photos/a', {}, { token: '' })).toThrow(TypeError)
})

test('a small crop of a large photo is made from the whole photo, which can shrink on load', () => {
  const header = { type: 'image/jpeg', width: 4000, height: 3000, frames: 1, hasAlpha: false }
  for (const query of ['w=400&h=100&fit=crop&crop=top', 'rect=500,500,2000,2000&w=400', 'w=400&blur=50']) {
    const { editing } = planGeometry(header, parseVariantText(query), 40_000_000)
    expect(editing?.region, query).toBeUndefined()
    expect(editing?.decoded.width, query).toBeLessThanOrEqual(800)
  }
})

test('a repeated query is parsed once, whatever its photo and its signature', () => {
  const parse = (target: string) => parseRepeatedQuery(parseTarget(target))
  const first = parse('/photos/cat.jpg?w=400&fm=webp')
  expect(parse('/photos/dog.jpg?w=400&X-Amz-Signature=1&fm=webp&v=2&s=3')).toBe(first)
  const others = [
    'w=400&fm=png',
    'w=400&fm=webp&page=2',
    'page=2',
    'size=a&page=2',
    'w=1&w=2',
    'w=2&w=1',
    'W=4',
  ]
  for (const query of [...others, ...others]) {
    const target = `/photos/cat.jpg?${query}`
    expect(parse(target), query).toEqual(parseQuery(parseTarget(target).parameters))
  }
  expect(() => parse('/photos/cat.jpg?w=400%26fm%3Dwebp')).toThrow('w must be')
})

function ignoredIn(query: string): string | undefined {
  const target = parseTarget(`/photos/cat.jpg?${query}`)
  return ignoredHeader(target, parseQuery(target.parameters))['x-backpack-ignored']
}
