// The value of --workers. The option itself is in shared-options.ts, which does not load zod.
import { usableCores, usableMemoryBytes } from '@backpack/system'
import * as z from 'zod'
import { workersMax } from './shared-options.js'

/** What a worker may need under load. Together they get a quarter of the memory: the stores and the page cache need the rest. */
export const workerBytes = 200 * 1024 ** 2
const memoryRatio = 1 / 4

export const workersArgument = z
  .string()
  .refine(
    (text) => text === 'auto' || (/^[1-9]\d*$/.test(text) && Number(text) <= workersMax),
    `must be auto, or a whole number from 1 to ${workersMax}`,
  )
  .optional()

/** The parent needs a core for the stores. So two cores get no workers, which would only add the cost of their connections to the stores. */
export function workerCountOf(
  given = '1',
  { cores = usableCores(), memoryBytes = usableMemoryBytes() } = {},
): number {
  if (given !== 'auto') return Number(given)
  return Math.max(1, Math.min(cores - 1, Math.floor((memoryBytes * memoryRatio) / workerBytes), workersMax))
}
