// Finds what librsvg draws differently from a browser, in linear time. The rules come from comparing librsvg 2.63 with Chromium.
// A false alarm only costs the raster variant, so CSS rules count whether or not they match an element. Pure.
import { type Tag, textOf, tokensOf } from './markup.js'

const xhtml = 'http://www.w3.org/1999/xhtml'
const nestingMax = 3

const animations = new Set(['animate', 'animateMotion', 'animateTransform', 'set'])
const paints = /^(?:fill|stroke|color|(?:stop|flood|lighting)-color)$/
const colourFunctions = /\b(?:color|color-mix|(?:ok)?l(?:ab|ch))\(|\(from\b/
const systemColours = /^(?:canvas|field|highlight|mark|buttonface|accentcolor|unset|initial|[a-z]+text)$/
const neutral = /^(?:none|auto|normal|initial|inherit|unset|baseline|0(?:px|%)? 0(?:px|%)?|0)$/
/** Browsers apply these to SVG, and librsvg ignores them. */
const ignored =
  /^(?:transform-origin|translate|rotate|scale|offset-path|mask-image|animation(?:-name)?|text-transform|alignment-baseline|background-image|d)$/
/** Of all attributes, these are read as CSS. */
const presentation =
  /^(?:fill|stroke|color|opacity|filter|mask|clip-path|transform-origin|alignment-baseline|(?:fill|stroke|stop|flood|font)-[a-z]+|c?[xy]|r[xy]?|width|height)$/

/** Returns the name of the first such feature, to follow "This SVG uses". It never quotes the document, which may be private. */
export function findUnsupported(xml: string, nesting = 0): string | undefined {
  const open: Tag[] = []
  let root: Tag | undefined
  let css = ''
  let hasText = false
  for (const token of tokensOf(xml)) {
    const parent = open.at(-1)
    if (token.kind === 'end') open.pop()
    else if (token.kind === 'tag') {
      const found = (parent && inParent(parent)) ?? inTag(token, root === undefined, nesting)
      if (found !== undefined) return found
      root ??= token
      hasText ||= token.name === 'text'
      open.push(token)
    } else if (token.kind === 'entity' && token.text.includes('<')) return 'entities that contain markup'
    else if (parent?.name === 'style') css += token.text
    else if (parent !== undefined && token.text.trim() !== '' && inParent(parent)) return inParent(parent)
  }
  if (hasText && /@font-face/i.test(css) && /url\(\s*["']?data:/i.test(css)) return 'an embedded font'
  return inCss(css, root?.attributes.get('id'))
}

/** Illustrator keeps its own data in a foreignObject with an extension that no browser has. */
function inParent({ name, attributes }: Tag): string | undefined {
  return name === 'foreignObject' && (attributes.get('requiredExtensions') ?? xhtml) === xhtml
    ? 'foreignObject'
    : undefined
}

function inTag({ name, attributes }: Tag, isRoot: boolean, nesting: number): string | undefined {
  if (animations.has(name)) return 'animation'
  if (name === 'textPath') return name
  const isText = name === 'text' || name === 'tspan'
  for (const [key, raw] of attributes) {
    const value = raw.trim()
    let found: string | undefined
    if (key === 'style') found = inCss(value)
    else if (/(?:^|:)href$/.test(key) && /^(?:image|feImage)$/.test(name)) found = inImage(value, nesting)
    else if (isText && /^d?[xy]$/.test(key) && /[\s,]/.test(value)) found = 'positions for single characters'
    else if (key === 'pathLength' || (isText && key === 'textLength')) found = key
    else if (isText && key === 'rotate' && /[1-9]/.test(value)) found = 'rotated characters'
    else if (presentation.test(key) && !(isRoot && /^(?:width|height)$/.test(key)))
      found = inDeclaration(key, value.toLowerCase(), false)
    if (found !== undefined) return found
  }
  return undefined
}

/** Like a browser that shows the SVG as an image, librsvg loads only data URLs. */
function inImage(url: string, nesting: number): string | undefined {
  if (!/^data:/i.test(url)) return undefined
  const comma = url.indexOf(',')
  const label = url.slice(5, Math.max(5, comma)).toLowerCase()
  const data = url.slice(comma + 1)
  const unescaped = data.replace(/%([\da-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  )
  const bytes = Buffer.from(unescaped, label.endsWith('base64') ? 'base64' : 'latin1')
  if (bytes.length === 0) return undefined
  if (label.startsWith('image/svg+xml'))
    return nesting < nestingMax ? findUnsupported(textOf(bytes), nesting + 1) : 'deeply nested images'
  const start = bytes.toString('latin1', 0, 12)
  const format = start.startsWith('\x89PNG') ? 'png' : start.startsWith('\xff\xd8') ? 'jpeg' : undefined
  if (format === undefined)
    return `an embedded image in ${/WEBP|avif|GIF/.exec(start)?.[0].toUpperCase() ?? 'another'} format`
  // A browser goes by the bytes, and librsvg by a type that it knows.
  const declared = /^image\/(png|jpeg|gif|webp|avif)\b/.exec(label)?.[1] ?? format
  return declared === format ? undefined : 'an embedded image with the wrong media type'
}

/** Reads a style sheet or a style attribute. */
function inCss(css: string, rootId?: string): string | undefined {
  // The closing marks are optional, so that no part of the text is searched twice.
  const plain = css.replace(/\/\*[^]*?(?:\*\/|$)|"[^"]*"?|'[^']*'?|(url\()[^)]*/gi, '$1')
  const selectors: string[] = []
  let declared = new Set<string>()
  /** The depth of a block that does not apply to an image on a light page. */
  let skippedAt = Number.POSITIVE_INFINITY
  let isRoot = false
  for (const [, part = '', mark] of plain.matchAll(/([^{};]*)([{};]?)/g)) {
    const text = part.trim()
    const isSkipped = selectors.length >= skippedAt
    if (mark === '{') {
      const found = isSkipped ? undefined : inPrelude(text.toLowerCase(), selectors.length > 0)
      selectors.push(text)
      if (found === 'skip') skippedAt = selectors.length
      else if (found !== undefined) return found
      declared = new Set()
      isRoot = text.split(',').some((each) => ['svg', ':root', `#${rootId}`].includes(each.trim()))
      continue
    }
    const colon = text.indexOf(':')
    if (colon > 0 && !isSkipped) {
      const property = text.slice(0, colon).trim().toLowerCase()
      const value = text
        .slice(colon + 1)
        .toLowerCase()
        .replace('!important', '')
        .trim()
      if (isRoot && /^background(?:-color)?$/.test(property) && !/^(?:none|transparent)$/.test(value))
        return 'a background in a style sheet'
      const found = inDeclaration(property, value, declared.has(property))
      if (found !== undefined) return found
      declared.add(property)
    }
    if (mark !== '}') continue
    selectors.pop()
    if (selectors.length < skippedAt) skippedAt = Number.POSITIVE_INFINITY
  }
  return undefined
}

/** Checks what precedes a block. librsvg drops all at-rules, and a whole rule if it does not know one of its selectors. */
function inPrelude(prelude: string, isNested: boolean): string | undefined {
  if (/^@media (?:print|\(\s*prefers-color-scheme\s*:\s*dark\s*\))$/.test(prelude)) return 'skip'
  const rule = /^@(?:media|supports|layer|container|scope)/.exec(prelude)?.[0]
  if (rule !== undefined) return `the CSS rule ${rule}`
  if (prelude.startsWith('@')) return 'skip'
  if (isNested) return 'nested CSS rules'
  const unknown = /::|:(?:hover|focus|active|target|before|after)/
  if (prelude.split(',').every((selector) => unknown.test(selector))) return 'skip'
  const selector = (unknown.exec(prelude) ?? /:(?:is|where|has)\(/.exec(prelude))?.[0]
  return selector && `the CSS selector ${selector.replace('(', '()')}`
}

/** `hasFallback`: the same block has already set the property, as design tools do before a wide-gamut colour. */
function inDeclaration(property: string, value: string, hasFallback: boolean): string | undefined {
  if (property.startsWith('-')) return undefined
  if (/\bvar\(/.test(value)) return 'CSS variables'
  const name = /\b(?:light-dark|calc|min|max|clamp|env|(?:linear|radial|conic)-gradient)\(/.exec(value)?.[0]
  if (name !== undefined) return `the CSS function ${name})`
  if (paints.test(property) && !hasFallback && (colourFunctions.test(value) || systemColours.test(value)))
    return 'a newer colour syntax of CSS'
  const isUnsupported =
    (ignored.test(property) && !neutral.test(value)) ||
    (property === 'clip-path' && !value.startsWith('url(') && !neutral.test(value)) ||
    (property === 'transform' && /%|3d\(|rotate[xyz]\(|translatez\(|perspective\(/.test(value)) ||
    (/^(?:font|font-size|stroke-width)$/.test(property) && /\d(?:rem|v[wh]|vmin|vmax)\b/.test(value))
  return isUnsupported ? `a value of the CSS property ${property}` : undefined
}
