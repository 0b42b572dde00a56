/** Escapes the characters that could control a terminal, or end a line. */
export function escapeControls(text: string): string {
  return text.replace(/[\u0000-\u001f\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
  })
}

/** One line of a log that is safe to print. JSON.stringify() escapes only some of the control characters. */
export function jsonLine(value: object): string {
  return `${escapeControls(JSON.stringify(value))}\n`
}
