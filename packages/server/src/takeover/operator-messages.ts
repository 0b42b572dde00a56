// What `backpack takeover` and `backpack migrate` tell the operator.
import { CliError } from '@backpack/command-line'

export function refuse(problem: string, advice: string): never {
  throw new CliError(`${problem}. Nothing was changed.`, { advice })
}

/** What the owner accepts by serving from a copy that has missed writes. It follows a sentence that says since when. */
export const costOfMissedWrites =
  'Uploads since then will be missing, and deleted photos will be served. A conditional write can replace a photo that this copy has not seen'
