// Schedules large responses fairly. Otherwise a chunk of every download would be passed on before the next small request.

/** Smaller chunks take less time than scheduling them costs. */
const largeBytes = 16 * 1024
/** For all large chunks in one iteration of the event loop. Passing on this much takes about a quarter of a millisecond. */
const roundBytesMax = 256 * 1024

const waiting: { readonly chunkBytes: number; readonly resume: () => void }[] = []
let roundBytes = 0
let isRoundCounted = false

/** Whether a response must pause after this chunk. If so, `resume` is called when it may continue. */
export function yieldsAfter(chunkBytes: number, resume: () => void): boolean {
  if (chunkBytes < largeBytes) return false
  roundBytes += chunkBytes
  countRound()
  if (roundBytes <= roundBytesMax) return false
  waiting.push({ chunkBytes, resume })
  return true
}

function countRound(): void {
  if (isRoundCounted) return
  isRoundCounted = true
  setImmediate(() => {
    isRoundCounted = false
    roundBytes = 0
    // The next chunk of a response is probably as large as its last one.
    let count = 0
    for (let bytes = 0; bytes < roundBytesMax && count < waiting.length; count++)
      bytes += waiting[count]?.chunkBytes ?? 0
    for (const { resume } of waiting.splice(0, count)) resume()
    if (waiting.length > 0) countRound()
  })
}
