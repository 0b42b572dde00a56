// Checks JSON before it is parsed. From a few megabytes of brackets a parser would make some hundred megabytes of objects,
// and block the process meanwhile. Pure functions.

const quote = 0x22
const backslash = 0x5c
const comma = 0x2c
const openingBrace = 0x7b
const openingBracket = 0x5b

/** Whether the text has at most one object with one list of `elementsMax` elements. The parser finds all other errors. */
export function isSmallList(json: Uint8Array, elementsMax: number): boolean {
  let isInString = false
  let commas = 0
  let openings = 0
  for (let at = 0; at < json.length; at++) {
    const byte = json[at]
    if (isInString) {
      if (byte === backslash) at++
      else if (byte === quote) isInString = false
    } else if (byte === quote) isInString = true
    else if (byte === comma) commas++
    else if (byte === openingBrace || byte === openingBracket) openings++
    if (commas >= elementsMax || openings > 2) return false
  }
  return true
}
