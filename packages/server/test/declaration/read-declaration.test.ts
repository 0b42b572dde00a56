// Declarations as people save and type them.
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parseDeclaration } from '../../src/declaration/parse-declaration.js'
import { readDeclaration } from '../../src/declaration/read-declaration.js'

async function read(content: string | Buffer) {
  const file = join(temporaryDirectory(), 'buckets.yaml')
  writeFileSync(file, content)
  return (await readDeclaration({ file })).buckets
}

const clean = `buckets:
  photos:
    public: [shop/, press/]
    cors: [https://example.com]
    accept:
      types: [jpeg, png]
      maxSize: 20mb
    quota: 1gb
  avatars:
    variants:
      widths: [400, 800]
  plain:
`
const asJson = {
  photos: {
    public: ['shop/', 'press/'],
    cors: ['https://example.com'],
    accept: { types: ['jpeg', 'png'], maxSize: 20 * 2 ** 20 },
    quota: 2 ** 30,
  },
  avatars: { variants: { widths: [400, 800] } },
  plain: {},
}

test.each<[string, string | Buffer]>([
  ['CRLF and a byte order mark', `\ufeff${clean.replaceAll('\n', '\r\n')}`],
  ['UTF-16', Buffer.from(`\ufeff${clean}`, 'utf16le')],
  ['a comment in Latin-1', Buffer.from(`# Gr\xf6\xdfe\n---\n${clean}`, 'latin1')],
  ['JSON with tabs', JSON.stringify({ buckets: asJson }, undefined, '\t')],
  ['texts instead of lists', clean.replaceAll(/[[\]]/g, '')],
  [
    'other spellings',
    clean
      .replace('shop/', 'shop/*')
      .replace('.com', '.com/')
      .replace('jpeg', 'image/JPG')
      .replace('1gb', '1 GiB'),
  ],
])('%s give the same result', async (_name, content) => {
  expect(await read(content)).toEqual(await read(clean))
})

test.each([
  ['public: no', /line 3: buckets.photos.public: must be true or false/],
  ['public: "false"', /without quotes/],
  ['public: [shop]', /must be a folder/],
  ['public: [/shop/]', /not at its beginning/],
  ['public:', /has no value/],
  ['unlisted: round', /belongs in the file of --images-config/],
  ['widths: [400]', /under a bucket's variants, or .* --images-config/],
  ['variants: { widths: [400], aspectRatios: [1.5] }', /write ratios/],
  ['variants: { sizes: { thumb: w=200 } }', /sizes: must be a list .* --images-config/],
  ['variants: { widths: [400], presets: [w=400] }', /presets: .* directly under a bucket/],
  ['ratios: [1.5]', /ratios: .* under a bucket's variants/],
  ['Public: true', /did you mean public/],
  ['quota: 500', /needs a unit/],
  ['cors: example.com', /must be like https/],
  ['accept: [jpeg, pdf]', /"pdf" is not one of/],
  ['accept: { types: [png], max-size: 1mb }', /did you mean maxSize/],
  ['variants: true', /must be signed-only, false, or/],
  ['variants: { widths: [400], folders: [] }', /is empty/],
  ['{ public: true, variants: signed-only }', /must be false, because variants/],
  ['webhook: { url: "http://a/", secret: whsec_hidden }', /^(?![^]*hidden)[^]*secretFile/],
  ['webhook: "http://user:hidden@a/"', /^(?![^]*hidden)[^]*authorizationFile/],
  ['webhook: { url: "http://a/", secretFile: ~/no-folder/secret }', /secretFile: .*no-folder/],
  ['webhook: { url: "http://a/", secretFile: buckets.yaml }', /secretFile: /],
  ['quota: 1gb\n    quota: 2gb', /line 4/],
  ['\tquota: 1gb', /tab/i],
])('%j is refused with its cause', async (line, cause) => {
  await expect(read(`buckets:\n  photos:\n    ${line}\n`)).rejects.toThrow(cause)
})

test.each([
  ['', /buckets: must have the name of each bucket/],
  ['photos:\n  public: true', /buckets: must have the name of each bucket/],
  ['buckets: [photos]', /buckets: must have the name of each bucket/],
  ['buckets:\n  My Photos:', /the name of a bucket must have/],
  ['buckets:\n  photos:\n  __proto__:', /line 3: buckets.__proto__: the name of a bucket must have/],
  ['buckets:\n  photos:\n  quota: 1gb', /buckets.quota: must have settings/],
])('the file %j is refused with its cause', async (content, cause) => {
  await expect(read(content)).rejects.toThrow(cause)
})

test('any value gives settings or problems, and only true or a folder makes objects public', () => {
  const random = printedRandom('the values')
  const keys = 'public cors accept variants webhook quota types maxSize widths sizes folders url mark'.split(
    ' ',
  )
  const scalars = [
    true,
    false,
    null,
    0,
    -1,
    400,
    1e30,
    '',
    'no',
    '*',
    'a/',
    'png',
    'w=',
    '1gb',
    'http://a',
    'signed-only',
  ]
  const valueOf = (depth: number): unknown => {
    if (depth === 0 || random.chance(0.4)) return random.pick(scalars)
    const values = Array.from({ length: random.between(0, 2) }, () => valueOf(depth - 1))
    return random.chance(0.3) ? values : Object.fromEntries(values.map((value) => [random.pick(keys), value]))
  }
  for (let round = 0; round < 2_000; round++) {
    const photos = { [random.pick(keys.slice(0, 6))]: valueOf(2) }
    const { buckets, problems } = parseDeclaration({ buckets: { photos } })
    if (problems.length > 0) continue
    const expected =
      photos['public'] === true ? ['*'] : JSON.stringify(photos['public'] ?? '').includes('a/') ? ['a/*'] : []
    expect([...new Set(buckets[0]?.publicObjects)], JSON.stringify(photos)).toEqual(expected)
  }
})

test('names that look like numbers stay as they are, and << merges settings', async () => {
  const buckets = await read('buckets:\n  0123: &shared\n    public: true\n  2024.10:\n    <<: *shared\n')
  expect(buckets.map(({ name, publicObjects }) => [name, publicObjects])).toEqual([
    ['0123', ['*']],
    ['2024.10', ['*']],
  ])
})

test.each([
  ['buckets:\n  photos:\n    <<: 5\n', '<< needs a section'],
  [`# Buckets\n${clean}`.replaceAll('\n', '\r'), 'the lines end with CR only'],
  ['buckets:\n  photos:\n    accept: { types: jpeg, maxPixels: null }\n', 'maxPixels: must be a number'],
  [`buckets:\n  photos:\n    public: [${'a/, '.repeat(101)}]\n`, 'has more than 100 entries'],
])('the mistake in %j is named', (content, message) => expect(read(content)).rejects.toThrow(message))

test('a bucket can declare presets, a cache lifetime, crops and posters', async () => {
  const variants = '{ widths: 400, ratios: "1:1", crops: faces, posters: true }'
  const [bucket] = await read(
    `buckets: { photos: { presets: w=400&fm=avif, maxAge: 1d, variants: ${variants} } }`,
  )
  expect(bucket?.settings).toEqual([{ presets: ['w=400&fm=avif'] }, { maxAgeSeconds: 86_400 }])
  expect(bucket?.variants?.publicVariants).toMatchObject({ crops: ['faces'], posters: true })
  const { problems } = parseDeclaration({ buckets: { photos: { presets: ['thumb'], maxAge: 300 } } })
  expect(problems.map(({ path }) => path?.[2])).toEqual(['presets', 'maxAge'])
})
