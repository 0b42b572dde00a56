// Finds where a text stops being JSON. The parser reports that only sometimes, and quotes the text, which may have tokens. A pure
// function.

const space = /[ \t\n\r]*/y
const scalar =
  /"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[\da-fA-F]{4}))*"|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y

type Expected = 'value' | 'value or ]' | 'key' | 'key or }' | 'colon' | 'comma or end'

/** Returns the position as `line 3, column 5`. For a text that ends too early, this is its end. */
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
