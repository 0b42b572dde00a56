// Splits the long responses of a store into lines.
import { ThreadSlices } from '@backpack/system'
import type { Readable } from 'node:stream'

export interface LineRules {
  readonly lineBytesMax: number
  readonly linesAtOnce: number
  /** Returns the error for a response that has this fault. */
  readonly damaged: (fault: string) => Error
}

/**
 * The lines as they arrive, without their line feeds. Empty lines are skipped: a store sends them while it is busy reading. A store of
 * this process can send a whole response without any wait, so the reads of clients get their turns here.
 */
export async function* linesIn(
  body: Readable,
  { lineBytesMax, linesAtOnce, damaged }: LineRules,
): AsyncGenerator<string[], void, undefined> {
  const slices = new ThreadSlices()
  let rest: Buffer = Buffer.alloc(0)
  for await (const chunk of body as AsyncIterable<Buffer>) {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk])
    const lines: string[] = []
    let at = 0
    // Each line is decoded by itself. Otherwise one name that the caller keeps would keep the text of the whole chunk in memory.
    for (let end = bytes.indexOf(10); end !== -1; end = bytes.indexOf(10, at)) {
      if (end > at) lines.push(bytes.toString('utf8', at, end))
      at = end + 1
    }
    do {
      if (slices.isOver) await slices.next()
      yield lines.splice(0, linesAtOnce)
    } while (lines.length > 0)
    rest = bytes.subarray(at)
    if (rest.length > lineBytesMax) throw damaged('a line without an end')
  }
  if (rest.length > 0) throw damaged('a last line without an end')
}
