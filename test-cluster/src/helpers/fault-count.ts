/** Whether the long counts are used: `npm run test:faults`. */
export const fullFaults = process.env['BACKPACK_FAULTS_FULL'] === '1'

interface Counts {
  /** For continuous integration. */
  readonly short: number
  /** For `npm run test:release`. Default: the short count. */
  readonly release?: number
  /** For `npm run test:faults`. */
  readonly full: number
}

/** The number of rounds for this run. It is printed, so that a report can name it. */
export function faultCount(purpose: string, counts: Counts): number {
  const form = fullFaults ? 'full' : process.env['BACKPACK_FAULTS_RELEASE'] === '1' ? 'release' : 'short'
  const count = counts[form] ?? counts.short
  console.log(`${purpose}: ${count} (${form} count)`)
  return count
}
