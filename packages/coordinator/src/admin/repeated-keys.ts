// Finds keys that occur twice in one object of a JSON text. JSON.parse takes the last one without an error. The yaml
// package finds them too, but takes seconds for each megabyte. Pure functions.

/** Matches a key with its colon, any other string, or one of the characters `{}[],`. */
const lexeme = /("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}[\],]/g
const messagesMax = 20

/** An object or list that is open at the current position in the text. */
interface Level {
  readonly isList: boolean
  readonly keys: Set<string>
  /** The key or index of the current value. */
  at: string | number
}

/** Returns a sentence without a full stop for each of the first 20 repeated keys. The text must be valid JSON. */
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
        messages.push(`line ${lineOf(text, index)}: ${path} stands there twice`)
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
