import type { AcknowledgedUploads } from './acknowledged-uploads.js'

/** The latency of the slowest acknowledged upload. */
export function slowestMs({ acknowledged }: AcknowledgedUploads): number {
  return acknowledged.reduce((most, each) => Math.max(most, each.respondedAtMs - each.sentAtMs), 0)
}
