// Finds out whether this machine has fonts for the text of an SVG. Without them, librsvg draws a numbered box for each character.
import sharp from 'sharp'
import { tokensOf } from './markup.js'

const samplesMax = 32
const cellSide = 96
/** Unassigned code points. Their boxes have four and six digits. */
const missing = [0x378, 0x1fffd]

/** Tries one character from each block of 128, and compares its outline with that of a box. */
export async function lacksFont(xml: string): Promise<boolean> {
  const samples = samplesOf(xml)
  if (samples.length === 0) return false
  const codes = [...missing, ...samples]
  const cells = codes.map((code, row) => `<text x="8" y="${row * cellSide + 68}">&#${code};</text>`)
  const sheet = `<svg xmlns="http://www.w3.org/2000/svg" width="${cellSide}" height="${codes.length * cellSide}" font-size="56">${cells.join('')}</svg>`
  const alpha = await sharp(Buffer.from(sheet)).extractChannel('alpha').raw().toBuffer()
  const outlines = codes.map((_, row) =>
    outlineOf(alpha.subarray(row * cellSide ** 2, (row + 1) * cellSide ** 2)),
  )
  return outlines.slice(missing.length).some((outline) => outlines.indexOf(outline) < missing.length)
}

function samplesOf(xml: string): number[] {
  const byBlock = new Map<number, number>()
  let depth = 0
  for (const token of tokensOf(xml)) {
    if (token.kind === 'tag' && (depth > 0 || token.name === 'text')) depth++
    else if (token.kind === 'end' && depth > 0) depth--
    else if (token.kind === 'text' && depth > 0) {
      for (const [character] of token.text.matchAll(/[\p{L}\p{N}\p{S}]/gu)) {
        const code = character.codePointAt(0) as number
        if (byBlock.size < samplesMax) byBlock.set(code >> 7, code)
      }
    }
  }
  return [...byBlock.values()]
}

/** The first and the last opaque pixel of each row. */
function outlineOf(cell: Buffer): string {
  return Array.from({ length: cellSide }, (_, y) => {
    const row = cell.subarray(y * cellSide, (y + 1) * cellSide)
    return [row.findIndex((alpha) => alpha > 127), row.findLastIndex((alpha) => alpha > 127)]
  }).join()
}
