// @module-tag chromium
import { documentPolicy } from '@backpack/protocol'
import { openBrowser } from '@backpack/test-cluster/browser'
import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import sharp from 'sharp'
import { expect, test } from 'vitest'
import { shown, smallImages, takesAvif } from './small-images.js'

const htmlText = readFileSync(
  new URL('../../../../images/test/fixtures/pictures/html-text.svg', import.meta.url),
)
const svg = (attributes: string, body: string) =>
  Buffer.from(`<svg xmlns="http://www.w3.org/2000/svg" ${attributes}>${body}</svg>`)
const circle = '<circle cx="50%" cy="50%" r="15%" fill="#c03020"/>'
const utf16 = (bytes: Buffer) => Buffer.from(`\ufeff${bytes}`, 'utf16le')

test('Chromium shows the variant of an SVG as it shows the original', async () => {
  const { photos, get, images } = await smallImages()
  const drawn = {
    huge: svg('width="60000" height="20000"', circle),
    tiny: svg('viewBox="0 0 1.5 0.5"', circle),
    inches: svg('width="3in" height="1in"', '<rect x="96" width="1in" height="48"/>'),
    background: svg('viewBox="9 9 30 10" style="background-color: teal"', circle),
    utf16: utf16(svg('width="30" height="10"', circle)),
  }
  const passed = { html: htmlText, htmlUtf16: utf16(htmlText) }
  const page = await (await openBrowser()).newPage({ viewport: { width: 300, height: 100 } })
  const screenshot = async (src: string) => {
    await page.setContent(`<body style="margin:0"><img width="300" height="100" src="${src}">`)
    expect(await page.evaluate('document.images[0].naturalWidth'), src).toBeGreaterThan(0)
    return sharp(await page.screenshot())
      .raw()
      .toBuffer()
  }
  await page.goto(`${images.url}-/live`)
  const expectSame = async (name: string, original: Buffer) => {
    const wanted = await screenshot(`data:image/svg+xml;base64,${original.toString('base64')}`)
    const found = await screenshot(`${images.url}photos/${name}?w=300`)
    const sum = found.reduce((total, value, at) => total + Math.abs(value - (wanted[at] ?? 0)), 0)
    expect.soft(sum / found.length, name).toBeLessThan(1.5)
  }
  for (const [name, bytes] of Object.entries({ ...drawn, ...passed })) {
    await photos.put(name, bytes)
    if (name in drawn) expect(await shown(get(`/photos/${name}?w=300`)), name).toBe('png 300x100')
    await expectSame(name, bytes)
  }
  await photos.put('gzip', gzipSync(htmlText))
  await expectSame('gzip', htmlText)
})

test('an SVG that needs a browser stands in only for a mere resize, and is still measured', async () => {
  const { photos, get } = await smallImages({ describe: true })
  await photos.put('a', htmlText)
  const { body, headers } = await get('/photos/a?w=100&q=75&auto=format', takesAvif)
  expect(body).toEqual(htmlText)
  expect(headers).toMatchObject({
    'content-type': 'image/svg+xml',
    'content-security-policy': documentPolicy,
    'x-amz-meta-image-width': '300',
  })
  for (const query of ['w=100&fm=png', 'w=100&h=100&fit=crop', 'w=100&fm=jpg&auto=format'])
    expect(String((await get(`/photos/a?${query}`)).body), query).toMatch(/foreignObject.*IMAGE_UNSUPPORTED/)
  expect(await shown(get('/photos/a?w=100', { Accept: 'image/png' }))).toBe('415 IMAGE_UNSUPPORTED')

  await photos.put('cut', htmlText.subarray(0, -3))
  expect(await shown(get('/photos/cut?w=100'))).toBe('415 IMAGE_UNSUPPORTED')
  await photos.put('huge', svg('width="20000" height="20000"', circle))
  expect((await get('/photos/huge')).headers['x-amz-meta-image-width']).toBe('20000')
  // Hardly any machine has a font for Tangut.
  await photos.put('tangut', svg('width="90" height="90"', '<text y="50">\u{17000}</text>'))
  expect(String((await get('/photos/tangut?fm=png')).body)).toContain('without a font')
})
