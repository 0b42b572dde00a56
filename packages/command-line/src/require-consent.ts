import { createInterface } from 'node:readline/promises'
import { CliError } from './cli-error.js'
import { showName } from './output.js'

/** The options of a command that may have to ask. */
export interface ConsentArguments {
  readonly yes?: boolean | undefined
  readonly dryRun?: boolean | undefined
  readonly json?: boolean | undefined
}

/**
 * Resolves only if the owner agrees to what the sentences describe, on a terminal or with `--yes`. A dry run needs no consent.
 * Returns the sentences that the owner has not seen yet. Throws CliError for a no, and in a script, where nobody can answer.
 */
export async function requireConsent(
  sentences: readonly string[],
  { yes = false, dryRun = false, json = false }: ConsentArguments,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (yes || dryRun || sentences.length === 0) return sentences
  const text = sentences.map((each) => `${showName(each)}.`).join('\n')
  if (json || !process.stdin.isTTY || !process.stderr.isTTY)
    throw new CliError(`${text}\nNothing was changed.`, { advice: 'To go ahead, add --yes.' })
  if (!(await confirm(`${text}\nContinue?`, signal))) throw new CliError('Nothing was changed.')
  return []
}

/** Asks the person at the terminal. Rejects when `signal` is aborted. */
async function confirm(question: string, signal: AbortSignal): Promise<boolean> {
  // The terminal keeps its own line editing, so Ctrl-C remains a signal.
  const lines = createInterface({ input: process.stdin, output: process.stderr, terminal: false })
  try {
    const closed = new Promise<string>((resolve) => lines.once('close', () => resolve('')))
    return /^y(?:es)?$/i.test(
      (await Promise.race([lines.question(`${question} [y/N] `, { signal }), closed])).trim(),
    )
  } finally {
    lines.close()
  }
}
