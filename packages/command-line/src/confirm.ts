import { createInterface } from 'node:readline/promises'

/** Asks the person at the terminal. Undefined in a script, where nobody can answer. Rejects when `signal` is aborted. */
export async function confirm(question: string, signal: AbortSignal): Promise<boolean | undefined> {
  const { stdin: input, stderr: output } = process
  if (!input.isTTY || !output.isTTY) return undefined
  // The terminal keeps its own line editing, so Ctrl-C remains a signal.
  const lines = createInterface({ input, output, terminal: false })
  try {
    const closed = new Promise<string>((resolve) => lines.once('close', () => resolve('')))
    return /^y(?:es)?$/i.test(
      (await Promise.race([lines.question(`${question} [y/N] `, { signal }), closed])).trim(),
    )
  } finally {
    lines.close()
  }
}
