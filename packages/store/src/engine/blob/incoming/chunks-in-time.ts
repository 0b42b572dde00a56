// Forwards the chunks of a body, and calls a handler if they take too long.

/** Calls `onLate` once if the body is not complete within `ms`. No chunk is forwarded while it runs, and its error is thrown here. */
export async function* chunksInTime(
  source: AsyncIterable<Uint8Array>,
  { ms, onLate }: { ms: number; onLate: () => Promise<void> },
): AsyncGenerator<Uint8Array, void, undefined> {
  let late: Promise<void> | undefined
  const timer = setTimeout(() => {
    late = onLate()
    // It may reject while no chunk is being awaited.
    late.catch(() => undefined)
  }, ms)
  try {
    for await (const chunk of source) {
      await late
      yield chunk
    }
    await late
  } finally {
    clearTimeout(timer)
    await late?.catch(() => undefined)
  }
}
