// Lets large answers take turns. Otherwise a piece of every download would be passed on before the next small request.

/** Smaller pieces take less time than a turn costs. */
const largeBytes = 16 * 1024
/** Of all large pieces in one round of the event loop. To pass on so much takes about a quarter of a millisecond. */
const roundBytesMax = 256 * 1024
const resumedPerRound = 4

const waiting: (() => void)[] = []
let roundBytes = 0
let isRoundCounted = false

/** Whether an answer must pause after this piece. Then `resume` is called when it may go on. */
export function endsTurn(pieceBytes: number, resume: () => void): boolean {
  if (pieceBytes < largeBytes) return false
  roundBytes += pieceBytes
  countRound()
  if (roundBytes <= roundBytesMax) return false
  waiting.push(resume)
  return true
}

function countRound(): void {
  if (isRoundCounted) return
  isRoundCounted = true
  setImmediate(() => {
    isRoundCounted = false
    roundBytes = 0
    for (const resume of waiting.splice(0, resumedPerRound)) resume()
    if (waiting.length > 0) countRound()
  })
}
