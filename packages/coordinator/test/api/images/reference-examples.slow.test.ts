// Checks the tables of parameters in docs/reference/images.md against the parser and a real server.
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { parameterNames } from '../../../src/api/common/image-parameters.js'
import { shown, smallImages } from './small-images.js'

const page = readFileSync(new URL('../../../../../docs/reference/images.md', import.meta.url), 'utf8')
const rows = [...page.matchAll(/^\| `([\w-]+)=.*?` \| (.+?) \| `(\/.+?)` \| (\w+), (\d+) × (\d+) \|$/gm)].map(
  ([, name = '', byDefault = '', url = '', format = '', width, height]) => ({
    name,
    url,
    /** Undefined if the page describes it in words. */
    defaultValue: /^`(.+?)`/.exec(byDefault)?.[1],
    result: `${format.toLowerCase()} ${width}x${height}`,
  }),
)
const isSigned = (url: string) => url.includes('&s=')

/** It differs from place to place, so that every crop shows. */
const cat = await sharp(
  readFileSync(new URL('../../../../store/test/fixtures/images/animals/clown_loach_01.jpg', import.meta.url)),
)
  .resize(800, 600, { fit: 'fill' })
  .jpeg({ quality: 95 })
  .toBuffer()

test('every parameter has a row, with an example that uses it', () => {
  const names = [...parameterNames, 'dl', 'size', 's', 'bucket']
  expect(rows.map(({ name }) => name).toSorted()).toEqual(names.toSorted())
  expect(rows.filter(({ name, url }) => !new URL(url, 'http://localhost').searchParams.has(name))).toEqual([])
  expect(page.match(/`\/photos\//g)).toHaveLength(rows.length)
})

test('the examples have the stated results, and a stated default is the same as no value', async () => {
  const logo = { file: join(temporaryDirectory(), 'logo.jpg') }
  writeFileSync(logo.file, cat)
  const { photos, get } = await smallImages({
    marks: { logo },
    sizes: { thumb: 'w=200&h=200&fit=crop' },
    strict: true,
  })
  await photos.put('cat.jpg', cat)
  for (const { name, url, defaultValue, result } of rows.filter(({ url }) => !isSigned(url))) {
    const response = await get(url)
    expect([await shown(response), response.headers['x-backpack-ignored']], url).toEqual([result, undefined])
    if (defaultValue === undefined) continue
    // An empty value counts as absent. `auto=compress` keeps the response a variant, even if no other parameter is left.
    const withValue = (value: string) =>
      get(`${url.replace(new RegExp(`(?<=[?&]${name}=)[^&]*`), value)}&auto=compress`)
    const [stated, absent] = [await withValue(defaultValue), await withValue('')]
    expect([stated.status, stated.body.equals(absent.body)], `${name}=${defaultValue}`).toEqual([200, true])
  }
})

test('the signed examples are valid for a server that requires a signature', async () => {
  const tokenFile = join(temporaryDirectory(), 'token')
  writeFileSync(tokenFile, /the token `(.+?)`/.exec(page)?.[1] ?? '')
  const { photos, get } = await smallImages({ tokenFile })
  await photos.put('cat.jpg', cat)
  const signed = rows.filter(({ url }) => isSigned(url))
  expect(signed).toHaveLength(2)
  for (const { url, result } of signed) expect(await shown(get(url)), url).toBe(result)
})
