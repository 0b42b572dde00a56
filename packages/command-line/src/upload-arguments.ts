// The timeouts of a daemon for uploads: validates the options, and returns the corresponding limits.
import { sizeArgument } from './arguments.js'
import { durationArgument } from './duration-argument.js'

/** The minimum window over which the rate is measured. */
const windowMsMin = 300_000

export const uploadArguments = {
  uploadSilence: durationArgument.refine((ms) => ms > 0, 'must be more than 0').optional(),
  uploadRate: sizeArgument.optional(),
}

export interface UploadLimits {
  bodySilenceMs?: number
  bodyWindowMs?: number
  bodyBytesPerSecondMin?: number
}

/** Returns only the limits that were specified. */
export function uploadLimitsOf({
  uploadSilence: silenceMs,
  uploadRate: bytesPerSecond,
}: {
  readonly uploadSilence?: number | undefined
  readonly uploadRate?: number | undefined
}): UploadLimits {
  return {
    // In a shorter window a permitted idle period would count as a rate that is too low.
    ...(silenceMs !== undefined && {
      bodySilenceMs: silenceMs,
      bodyWindowMs: Math.max(windowMsMin, 2 * silenceMs),
    }),
    ...(bytesPerSecond !== undefined && { bodyBytesPerSecondMin: bytesPerSecond }),
  }
}
