/** The pause grows with the time waited, so that a long wait leaves the CPU to other tests. */
const pauseMsPerS = 10
const pauseMsMin = 5
const pauseMsMax = 25

/**
 * Resolves when `holds` is true. Rejects after `limitMs`, with the last error of `holds` as its cause. The limit only guards
 * against hangs.
 */
export async function until(
  holds: () => boolean | Promise<boolean>,
  what: string,
  limitMs = 60_000,
): Promise<void> {
  // Tests may freeze or advance Date and performance.now(), but not this clock.
  const startS = process.uptime()
  let cause: unknown
  while (true) {
    try {
      if (await holds()) return
    } catch (error) {
      cause = error
    }
    const waitedS = process.uptime() - startS
    if (waitedS > limitMs / 1000) throw new Error(`Waited ${limitMs} ms in vain until ${what}`, { cause })
    const pauseMs = Math.min(pauseMsMax, pauseMsMin + Math.floor(waitedS * pauseMsPerS))
    await new Promise((resolve) => setTimeout(resolve, pauseMs))
  }
}
