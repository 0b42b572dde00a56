// The option --workers.
import { usableCores, usableMemoryBytes } from '@backpack/system'
import * as z from 'zod'

const workersMax = 64
/** What a worker may need under load. Together they get a quarter of the memory: the stores and the page cache need the rest. */
const workerBytes = 200 * 1024 ** 2
const memoryRatio = 1 / 4

export const workersOption = {
  workers: {
    type: 'string',
    describe: `The number of processes that serve S3 and images, from 1 to ${workersMax}, or auto for the cores and memory that may be used; default: 1`,
  },
} as const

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
