// Explains mistakes in a YAML text: the line, the cause and the correction. The parser's messages are never shown, because they quote
// the text, which may contain secrets. Pure.
import {
  type Document,
  type ErrorCode,
  isMap,
  isScalar,
  isSeq,
  type LineCounter,
  visit,
  type YAMLError,
} from 'yaml'
import { showPath } from './schema-problems.js'

export interface YamlSource {
  readonly text: string
  readonly document: Document.Parsed
  readonly lines: LineCounter
}

interface Mistake {
  readonly offset: number
  readonly message: string
}

/** Where a key or list entry is. `hint` explains valid YAML that probably does not mean what its author intended. */
export interface Place {
  readonly line: number
  readonly hint: string | undefined
  /** Set for a value such as `"0.2"`. */
  readonly typeWithoutQuotes: 'number' | 'boolean' | undefined
  /** Whether decodeText() has replaced bytes of the key or the value. */
  readonly isUndecoded: boolean
}

const mistakesMax = 1_000
const otherLinesMax = 5

export const crOnly = 'the lines end with CR only; save the file with LF or CRLF line endings'
const badIndent = 'the indentation is wrong; align the keys of one level, and indent their contents further'
const notAnEntry =
  'this line is not a "key: value" entry; check for a missing colon, or a missing space after it'
const curlyQuotes = 'curly quotes are not quotes in YAML; replace them with straight quotes (")'
const nonBreaking = 'the line contains non-breaking spaces; replace them with ordinary spaces'
/** Where YAML needs an ordinary space, or would ignore one. Text that was copied from a web page often has these. */
const misplacedNonBreaking = /(?:^-?|[\s:,[{])[\u00a0\u202f]|[\u00a0\u202f](?:[\s:]|$)/
const cutByComment = '" #" starts a comment; if it is part of the value, put the value in quotes'
const unexpected = 'unexpected text; put the whole value in quotes, or check the commas and brackets'

const messagesByCode: Partial<Record<ErrorCode, string>> = {
  BAD_DQ_ESCAPE: 'a backslash in double quotes starts an escape sequence; use single quotes, or write \\\\',
  BAD_INDENT: badIndent,
  DUPLICATE_KEY: 'duplicate key; remove or merge one of the two entries',
  MISSING_CHAR: notAnEntry,
  MULTILINE_IMPLICIT_KEY: notAnEntry,
  MULTIPLE_DOCS: 'a second YAML document starts here; remove the "---" or "..." line and merge the two parts',
  TAB_AS_INDENT: 'YAML does not allow tabs for indentation; use spaces',
}

/** Returns the syntax errors, at most one for each line. An error that recurs is reported once, with its other lines. */
export function syntaxProblems(source: YamlSource): string[] {
  const { document, lines } = source
  const { quoteStarts, unknownAliases } = survey(source)
  const errors = [...document.errors, ...document.warnings].slice(0, mistakesMax)
  const mistakes = [...unknownAliases, ...errors.map((error) => explain(error, source, quoteStarts))]
  const seen = new Set<number>()
  const byMessage = new Map<string, { line: number; col: number; others: number[] }>()
  const located = mistakes.map(({ offset, message }) => ({ ...lines.linePos(offset), message }))
  for (const { line, col, message } of located.sort((one, other) => one.line - other.line)) {
    if (seen.has(line)) continue
    seen.add(line)
    const first = byMessage.get(message)
    if (first === undefined) byMessage.set(message, { line, col, others: [] })
    else first.others.push(line)
  }
  return [...byMessage].map(
    ([message, { line, col, others }]) => `line ${line}, column ${col}: ${message}${alsoOn(others)}`,
  )
}

function alsoOn(lines: readonly number[]): string {
  if (lines.length === 0) return ''
  const more = lines.length > otherLinesMax ? ' and others' : ''
  return ` (also on line${lines.length > 1 ? 's' : ''} ${lines.slice(0, otherLinesMax).join(', ')}${more})`
}

/** Finds where each quoted string starts, by its end, and the values that start with `*` but refer to no anchor. */
function survey({ document }: YamlSource) {
  const quoteStarts = new Map<number, number>()
  const unknownAliases: Mistake[] = []
  const anchors = new Set<string>()
  visit(document, {
    Value(_key, node) {
      if (node.anchor !== undefined) anchors.add(node.anchor)
      if (isScalar(node) && node.range && node.type?.startsWith('QUOTE'))
        quoteStarts.set(node.range[1], node.range[0])
    },
    Alias(_key, { source, range }) {
      if (!anchors.has(source)) unknownAliases.push({ offset: range?.[0] ?? 0, message: needsQuotes('*') })
    },
  })
  return { quoteStarts, unknownAliases }
}

function explain(
  { code, pos: [offset, end] }: YAMLError,
  { text, lines }: YamlSource,
  quoteStarts: ReadonlyMap<number, number>,
): Mistake {
  const quoteStart = quoteStarts.get(offset)
  if (code === 'MISSING_CHAR' && quoteStart !== undefined && !isClosed(text.slice(quoteStart, offset)))
    return { offset: quoteStart, message: 'this quote is never closed; add the closing quote' }
  const { line } = lines.linePos(offset)
  const lineText = text.slice(lines.lineStarts[line - 1], lines.lineStarts[line])
  if (code === 'DUPLICATE_KEY' || code === 'TAB_AS_INDENT' || code === 'MULTIPLE_DOCS')
    return { offset, message: messagesByCode[code] ?? unexpected }
  if (/\r(?!\n)/.test(lineText)) return { offset, message: crOnly }
  if (/[“”‘’]/.test(lineText)) return { offset, message: curlyQuotes }
  if (misplacedNonBreaking.test(lineText.replace(/ #.*/, ''))) return { offset, message: nonBreaking }
  if (code === 'BLOCK_AS_IMPLICIT_KEY' || code === 'MULTILINE_IMPLICIT_KEY') {
    // A line that is indented too far continues the value above it, so the parser blames that value.
    const next = lines.lineStarts[line]
    const rest = text.slice(offset, next)
    if (/:\s/.test(rest))
      return { offset, message: 'a value that contains ": " or ends with ":" must be in quotes' }
    const gap = /^(?:[ \t]*(?:#.*)?\r?\n){0,100} */.exec(text.slice(next))?.[0].length ?? 0
    if (next !== undefined && /:\s+$/.test(text.slice(lines.lineStarts[line - 1], offset)))
      return { offset: next + gap, message: badIndent }
  }
  const first = /:\s+([*@%`!&|>,])/.exec(lineText)?.[1] ?? /^[@%`]/.exec(text.slice(offset, end))?.[0]
  if (first !== undefined && code !== 'BAD_INDENT') return { offset, message: needsQuotes(first) }
  return { offset, message: messagesByCode[code] ?? unexpected }
}

function isClosed(quoted: string): boolean {
  return quoted.length > 1 && quoted.at(-1) === quoted[0]
}

function needsQuotes(character: string): string {
  return `a key or value that starts with ${character} must be in quotes, as in "${character}"`
}

/** Returns the place of every key and list entry, by its path as showPath() writes it. */
export function placesOf({ text, document, lines }: YamlSource): ReadonlyMap<string, Place> {
  const places = new Map<string, Place>()
  const add = (path: readonly PropertyKey[], start: unknown, value: unknown): void => {
    const offset = isScalar(start) || isMap(start) || isSeq(start) ? start.range?.[0] : undefined
    const hint = hintFor(start, text) ?? hintFor(value, text)
    if (offset !== undefined && (path.length > 0 || hint !== undefined)) {
      const { line } = lines.linePos(offset)
      const isUndecoded = [start, value].some(
        (node) => isScalar(node) && node.range && text.slice(node.range[0], node.range[1]).includes('\ufffd'),
      )
      places.set(showPath(path), { line, hint, typeWithoutQuotes: typeWithoutQuotes(value), isUndecoded })
    }
    if (isSeq(value)) for (const [index, item] of value.items.entries()) add([...path, index], item, item)
    if (!isMap(value)) return
    for (const pair of value.items)
      if (isScalar(pair.key)) add([...path, String(pair.key.value)], pair.key, pair.value)
  }
  add([], document.contents, document.contents)
  return places
}

function typeWithoutQuotes(node: unknown): Place['typeWithoutQuotes'] {
  if (!isScalar(node) || !node.type?.startsWith('QUOTE')) return undefined
  if (node.value === 'true' || node.value === 'false') return 'boolean'
  return /^(?:\d*\.)?\d+$/.test(String(node.value)) ? 'number' : undefined
}

function hintFor(node: unknown, text: string): string | undefined {
  if (!isScalar(node) || node.type !== 'PLAIN' || !node.range) return undefined
  const [start, end] = node.range
  if (/[“”‘’„]/.test(text.charAt(start))) return curlyQuotes
  if (misplacedNonBreaking.test(text.slice(start, end))) return nonBreaking
  const mayBeCut = typeof node.value === 'string' || node.value === null
  // A space after the # marks an intended comment.
  return mayBeCut && /^[ \t]*#[^\s#]/.test(text.slice(end, end + 80)) ? cutByComment : undefined
}
