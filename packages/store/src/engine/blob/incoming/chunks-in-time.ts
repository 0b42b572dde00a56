// Passes the parts of a body on, and does something else if they take too long.

/** Calls `onLate` once if the end does not come within `ms`. No part is passed on while it works, and its error is thrown here. */
export async function* chunksInTime(
  source: AsyncIterable<Uint8Array>,
  { ms, onLate }: { ms: number; onLate: () => Promise<void> },
): AsyncGenerator<Uint8Array, void, undefined> {
  let late: Promise<void> | undefined
  const timer = setTimeout(() => {
    late = onLate()
    // It may fail while nobody waits for a part.
    late.catch(() => undefined)
  }, ms)
  try {
    for await (const part of source) {
      await late
      yield part
    }
    await late
  } finally {
    clearTimeout(timer)
    await late?.catch(() => undefined)
  }
}
