// Finds the problems of a JSON text that JSON.parse does not report, or reports with a quotation, which may have tokens. Pure.
import { type JSONPath, type JSONVisitor, visit } from 'jsonc-parser'

const messagesMax = 20

/**
 * Returns a sentence without a full stop for each of the first 20 keys that occur twice in one object. With `refusesReplaced`, it also
 * names each key and value in which decodeText() has replaced bytes. The text must be valid JSON.
 */
export function problemsOfJson(text: string, { refusesReplaced = false } = {}): string[] {
  const messages: string[] = []
  const levels: Set<string>[] = []
  const note = (line: number, path: () => JSONPath, problem: string) => {
    if (messages.length < messagesMax) messages.push(`line ${line + 1}: ${path().join('.')} ${problem}`)
  }
  const checkText = (offset: number, length: number, line: number, path: () => JSONPath) => {
    if (refusesReplaced && text.slice(offset, offset + length).includes('\ufffd'))
      note(line, path, 'is not UTF-8 text; save the file as UTF-8')
  }
  const isComplete = walk(text, {
    onObjectBegin: () => void levels.push(new Set()),
    onObjectEnd: () => void levels.pop(),
    onObjectProperty(key, offset, length, line, _column, parent) {
      const path = () => [...parent(), key]
      if (levels.at(-1)?.has(key) === true) note(line, path, 'appears twice')
      levels.at(-1)?.add(key)
      checkText(offset, length, line, path)
    },
    onLiteralValue: (_value, offset, length, line, _column, path) => checkText(offset, length, line, path),
  })
  return isComplete ? messages : [...messages, 'the brackets are nested too deeply']
}

/** Where a text stops being JSON, as `line 3, column 5`. For a text that ends too early, this is its end. */
export function placeOfFault(text: string): string {
  let place: string | undefined
  walk(text, {
    onError(_error, _offset, _length, line, column) {
      place ??= `line ${line + 1}, column ${column + 1}`
    },
  })
  return place ?? 'the unclosed brackets'
}

/** Returns false if the nesting has exhausted the stack. */
function walk(text: string, visitor: JSONVisitor): boolean {
  try {
    visit(text, visitor, { disallowComments: true })
    return true
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    return false
  }
}
