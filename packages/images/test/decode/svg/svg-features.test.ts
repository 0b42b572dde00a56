import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { findUnsupported } from '../../../src/decode/svg/find-unsupported.js'
import { textOf, tokensOf } from '../../../src/decode/svg/markup.js'

const seed = 34
const styled = (style: string) => `<rect style="${style}"/>`
const sheet = (css: string) => `<style><![CDATA[${css}]]></style><text>a</text>`
const embedded = (type: string, bytes: string) =>
  `<image xlink:href="data:${type};base64,${Buffer.from(bytes, 'latin1').toString('base64')}"/>`

test.each([
  ['<switch><s:foreignObject><p/></s:foreignObject><text>a</text></switch>', 'foreignObject'],
  ['<rect fill="&#118;ar(--a)"/>', 'CSS variables'],
  [styled('fill: light-dark(red, blue)'), 'light-dark()'],
  [styled('fill:oklch(.5 .2 260)'), 'colour syntax'],
  [styled('transform-origin:center'), 'transform-origin'],
  [styled('clip-path:circle(30%)'), 'clip-path'],
  [sheet('@media (min-width:1px){a{fill:red}}'), '@media'],
  [sheet('g{a{fill:red}}'), 'nested'],
  [sheet('a,b:hover{fill:red}'), ':hover'],
  [sheet('svg{background:red}'), 'background'],
  [sheet('@font-face{src:url(data:font/woff2;base64,AA)}'), 'font'],
  ['<rect><set attributeName="x" to="1"/></rect>', 'animation'],
  ['<text x="1 9">ab</text>', 'single characters'],
  [embedded('image/png', 'RIFF0000WEBP'), 'WEBP'],
  [embedded('image/avif', '0000ftypavif'), 'AVIF'],
  [embedded('image/jpeg', '\x89PNG'), 'wrong media type'],
  [embedded('image/svg+xml', '<svg><textPath/></svg>'), 'textPath'],
])('%s needs a browser', (body, feature) => {
  expect(findUnsupported(`<svg>${body}</svg>`)).toContain(feature)
})

test.each([
  '<!-- <foreignObject><p/></foreignObject> --><text>var(--a)</text>',
  '<foreignObject requiredExtensions="http://ns.adobe.com/AdobeIllustrator/10.0/"><i:data/></foreignObject>',
  styled('fill:red;fill:color(display-p3 1 0 0);text-transform:none;transform-origin:0px 0px'),
  sheet('/* var(--a) */@media print{a{fill:var(--a)}}a:hover{fill:var(--a)}a{fill:url(#a)}'),
  embedded('image/jpg', '\xff\xd8\xff'),
])('%s does not', (body) => {
  expect(findUnsupported(`<svg>${body}</svg>`)).toBeUndefined()
})

test('attributes and text survive escaping, in every encoding', async () => {
  const escaped = (text: string) => text.replace(/[&<"]/g, (mark) => `&#x${mark.charCodeAt(0).toString(16)};`)
  const anyText = fc.string({ unit: fc.constantFrom(...'<>&;"\'/=!?- aé😀'), minLength: 1 })
  const property = fc.property(anyText, anyText, (value, text) => {
    const xml = `<!DOCTYPE a [<!ENTITY e "b">]><p:a k = "${escaped(value)}&e;">${escaped(text)}</p:a>`
    const utf16 = Buffer.from(`\ufeff${xml}`, 'utf16le')
    for (const bytes of [Buffer.from(xml), utf16, Buffer.from(utf16).swap16()])
      expect([...tokensOf(textOf(bytes))].slice(-3)).toMatchObject([
        { name: 'a', attributes: new Map([['k', `${value}b`]]) },
        { text },
        { kind: 'end' },
      ])
  })
  await fc.assert(property, { seed })
})

const pieces = [
  '<',
  '>',
  '<!--',
  '<![CDATA[',
  '<?',
  '<!ENTITY a "',
  '<a ',
  'b="',
  '"',
  "'",
  '&',
  '&#',
  ' ',
  '/*',
  '{',
  '}',
  ':',
  'url(',
  'a',
  '1',
  ',',
]

test('any text is scanned without an error', async () => {
  const property = fc.property(fc.array(fc.constantFrom(...pieces), { maxLength: 40 }), (parts) => {
    for (const start of ['', '<style>', '<a style="']) findUnsupported(start + parts.join(''))
  })
  await fc.assert(property, { seed })
})

test('long repetitions are scanned to their end', () => {
  for (const piece of pieces) {
    const text = piece.repeat(30_000)
    for (const xml of [text, sheet(text), sheet(`a{fill:${text}}`)])
      expect(() => findUnsupported(xml)).not.toThrow()
  }
})

test('entities cannot expand without bound', () => {
  const xml = `<!ENTITY a "${'a'.repeat(100_000)}"><svg>${'&a;'.repeat(1_000)}</svg>`
  expect(() => findUnsupported(xml)).toThrow('expand too far')
})
