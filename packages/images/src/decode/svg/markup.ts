// Splits XML into start tags and text in linear time. It checks nothing, because the renderer validates the document. sax would need
// several hundred megabytes for an embedded photo, and does not expand the entities that Illustrator declares.

export interface Tag {
  /** Without its prefix. */
  readonly name: string
  /** By qualified name, with references expanded. */
  readonly attributes: ReadonlyMap<string, string>
  /** The offsets of `<`, and of what follows `>`. */
  readonly start: number
  readonly end: number
}

export type Token =
  | ({ readonly kind: 'tag' } & Tag)
  | { readonly kind: 'text' | 'entity'; readonly text: string }
  | { readonly kind: 'end' }

/** How many characters the entities of a document may add to it. */
const expansionMax = 16 * 1024 * 1024
const predefined = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }

/** Stops at a construct that is not closed. Throws RangeError if entities expand too far. */
export function* tokensOf(xml: string): Generator<Token> {
  const entities = new Map(Object.entries(predefined))
  let expanded = 0
  const expand = (text: string) =>
    text.replace(/&(#?[\w.:-]+);/g, (whole, name: string) => {
      const code = name.startsWith('#') ? Number(`0${name.slice(1)}`) : Number.NaN
      const value = code <= 0x10ffff ? String.fromCodePoint(code) : (entities.get(name) ?? whole)
      expanded += value.length - whole.length
      if (expanded > expansionMax) throw new RangeError('its entities expand too far')
      return value
    })
  let at = 0
  const take = (pattern: RegExp) => {
    pattern.lastIndex = at
    const match = pattern.exec(xml)
    if (match !== null) at = pattern.lastIndex
    return match
  }
  const takeUntil = (closer: string) => {
    const from = at
    const to = xml.indexOf(closer, at)
    at = to < 0 ? xml.length : to + closer.length
    return xml.slice(from, to < 0 ? undefined : to)
  }
  while (at < xml.length) {
    const text = takeUntil('<')
    if (text !== '') yield { kind: 'text', text: expand(text) }
    const start = at - 1
    if (take(/!--/y)) takeUntil('-->')
    else if (take(/\?/y)) takeUntil('?>')
    else if (take(/!\[CDATA\[/y)) yield { kind: 'text', text: takeUntil(']]>') }
    else if (take(/!/y)) {
      const [, name, quote] = take(/ENTITY\s+([^\s<>"']+)\s+(["'])/y) ?? []
      if (name === undefined || quote === undefined) continue
      const value = takeUntil(quote)
      if (!entities.has(name)) entities.set(name, value)
      yield { kind: 'entity', text: value }
    } else if (take(/\//y)) {
      takeUntil('>')
      yield { kind: 'end' }
    } else {
      const name = take(/[^\s<>/]+/y)?.[0]
      if (name === undefined) return
      const attributes = new Map<string, string>()
      for (let next; (next = take(/\s+([^\s<>=/]+)\s*=\s*(["'])/y));)
        attributes.set(next[1] as string, expand(takeUntil(next[2] as string)))
      const closer = take(/\s*(\/?)>/y)
      if (closer === null) return
      yield { kind: 'tag', name: name.slice(name.indexOf(':') + 1), attributes, start, end: at }
      if (closer[1] === '/') yield { kind: 'end' }
    }
  }
}

/** Decodes by the byte order mark or the XML declaration. Throws for an unknown encoding. */
export function textOf(bytes: Buffer): string {
  const start = bytes.toString('latin1', 0, 200)
  const declared = /^<\?xml[^>]*\sencoding\s*=\s*["']([\w.-]+)/.exec(start)?.[1] ?? 'utf-8'
  // Programs declare UTF-16 in files that they then write as UTF-8.
  let encoding = /^utf-?(8|16)/i.test(declared) ? 'utf-8' : declared
  if (start.startsWith('\xff\xfe') || start.startsWith('<\0')) encoding = 'utf-16le'
  if (start.startsWith('\xfe\xff') || start.startsWith('\0<')) encoding = 'utf-16be'
  return new TextDecoder(encoding).decode(bytes)
}
