// How the `doctor` commands of a store and of a cluster report their findings.
import { exitCodes } from './cli-error.js'
import { formatTable, printLine, showName } from './output.js'

/** The result of one check. */
export interface Finding {
  /** A short, stable name, such as `sync` or `open files`. */
  readonly check: string
  readonly state: 'ok' | 'warn' | 'fail'
  /** Tells apart the findings of one check that need different remedies. */
  readonly code?: 'DISK_TOO_SMALL' | undefined
  readonly says: string
  /** What to do about it. */
  readonly remedy?: string | undefined
}

/** Each remedy is printed below its finding. */
export function printFindings(findings: readonly Finding[]): void {
  const rows = findings.flatMap(({ state, check, says, remedy }) => [
    [state, check, showName(says)],
    ...(remedy === undefined ? [] : [['', '', `  ${showName(remedy)}`]]),
  ])
  for (const line of formatTable(['state', 'check', ''], rows)) printLine(line)
}

export function hasFailed(findings: readonly Finding[]): boolean {
  return findings.some(({ state }) => state === 'fail')
}

export function exitCodeOf(findings: readonly Finding[]): number {
  return hasFailed(findings) ? exitCodes.failed : exitCodes.done
}
