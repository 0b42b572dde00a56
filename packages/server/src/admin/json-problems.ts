// Finds the problems of a JSON text that JSON.parse does not report, or reports with a quotation, which may have tokens. Pure.

/** Matches a key with its colon, any other string, or one of the characters `{}[],`. */
const lexeme = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}[\],]/g
const messagesMax = 20

const space = /[ \t\n\r]*/y
const scalar =
  /"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[\da-fA-F]{4}))*"|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y

/** An object or list that is open at the current position in the text. */
interface Level {
  readonly isList: boolean
  readonly keys: Set<string>
  /** The key or index of the current value. */
  at: string | number
}

type Expected = 'value' | 'value or ]' | 'key' | 'key or }' | 'colon' | 'comma or end'

/**
 * Returns a sentence without a full stop for each of the first 20 keys that occur twice in one object. The text must be valid JSON.
 * The yaml package finds them too, but takes seconds for each megabyte.
 */
export function repeatedKeys(text: string): string[] {
  const messages: string[] = []
  const levels: Level[] = []
  for (const { 0: mark, 1: string, 2: colon, index } of text.matchAll(lexeme)) {
    const level = levels.at(-1)
    if (mark === '{' || mark === '[') {
      levels.push({ isList: mark === '[', keys: new Set(), at: 0 })
    } else if (mark === '}' || mark === ']') {
      levels.pop()
    } else if (level?.isList === true && mark === ',') {
      level.at = Number(level.at) + 1
    } else if (level !== undefined && string !== undefined && colon !== undefined) {
      const key = JSON.parse(string) as string
      level.at = key
      if (level.keys.has(key)) {
        const path = levels.map(({ at }) => at).join('.')
        messages.push(`line ${lineOf(text, index)}: ${path} appears twice`)
        if (messages.length === messagesMax) return messages
      }
      level.keys.add(key)
    }
  }
  return messages
}

function lineOf(text: string, index: number): number {
  return text.slice(0, index).split('\n').length
}

/** Where a text stops being JSON, as `line 3, column 5`. For a text that ends too early, this is its end. */
export function placeOfFault(text: string): string {
  const open: ('{' | '[')[] = []
  let expected: Expected = 'value'
  let at = 0
  while (true) {
    at += lengthOf(space, text, at)
    const mark: string | undefined = text[at]
    const level = open.at(-1)
    const closing = level === '{' ? '}' : ']'
    const wantsKey: boolean = expected === 'key' || expected === 'key or }'
    const wantsValue = expected === 'value' || expected === 'value or ]'
    const mayClose = expected === 'comma or end' || expected === 'value or ]' || expected === 'key or }'
    if (wantsValue && (mark === '{' || mark === '[')) {
      open.push(mark)
      expected = mark === '{' ? 'key or }' : 'value or ]'
    } else if (level !== undefined && mayClose && mark === closing) {
      open.pop()
      expected = 'comma or end'
    } else if (level !== undefined && expected === 'comma or end' && mark === ',') {
      expected = level === '{' ? 'key' : 'value'
    } else if (expected === 'colon' && mark === ':') {
      expected = 'value'
    } else if (wantsValue || (wantsKey && mark === '"')) {
      const length = lengthOf(scalar, text, at)
      if (length === 0) return placeOf(text, at)
      at += length
      expected = wantsKey ? 'colon' : 'comma or end'
      continue
    } else return placeOf(text, at)
    at++
  }
}

function lengthOf(pattern: RegExp, text: string, at: number): number {
  pattern.lastIndex = at
  return pattern.exec(text)?.[0].length ?? 0
}

function placeOf(text: string, at: number): string {
  const lines = text.slice(0, at).split('\n')
  return `line ${lines.length}, column ${(lines.at(-1) ?? '').length + 1}`
}
