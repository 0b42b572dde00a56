import type { BlobHeaders } from './blob-metadata.js'

/** The headers in which a measured image has its dimensions, its type and its placeholder. They are true only of its bytes. */
export const measurementHeaders: readonly string[] = [
  'x-amz-meta-image-width',
  'x-amz-meta-image-height',
  'x-amz-meta-image-type',
  'x-amz-meta-image-thumbhash',
]

export function withoutMeasurements(headers: BlobHeaders): BlobHeaders {
  return Object.fromEntries(
    Object.entries(headers).filter(([name]) => !measurementHeaders.includes(name.toLowerCase())),
  )
}
