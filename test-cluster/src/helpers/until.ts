const pollMs = 5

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
  const deadlineS = process.uptime() + limitMs / 1000
  let cause: unknown
  while (true) {
    try {
      if (await holds()) return
    } catch (error) {
      cause = error
    }
    if (process.uptime() > deadlineS) throw new Error(`Waited ${limitMs} ms in vain until ${what}`, { cause })
    await new Promise((resolve) => setTimeout(resolve, pollMs))
  }
}
