// The estimated sizes of buckets, for the commands that show them.
import type { BucketSize } from '@backpack/coordinator/core'
import { codeOf } from '@backpack/protocol'
import { countOf, formatBytes } from '@backpack/system'
import type { Server } from './with-server.js'

/** For withServer(). A store that hangs must not delay the command for long. */
export const sizeOptions = { limits: { connectMs: 2_000, probeAnswerMs: 2_000, statsAnswerMs: 2_000 } }

/** By name. A bucket whose size is unknown has no entry. A stopped server is not opened for this. */
export async function querySizes(server: Server, names: readonly string[]): Promise<Map<string, BucketSize>> {
  const sizes = new Map<string, BucketSize>()
  if (names.length === 0 || (await server.stoppedDirectory()) !== undefined) return sizes
  const core = await server.core().catch(ignoreCoded)
  if (core === undefined) return sizes
  for (const name of names) {
    const size = await core.bucket(name).size().catch(ignoreCoded)
    if (size !== undefined) sizes.set(name, size)
  }
  return sizes
}

/** A sentence without a full stop. */
export function describeSize(size: BucketSize | undefined): string {
  if (size === undefined)
    return 'The size of the bucket is unknown now, because its stores do not run, cannot be reached, or keep their key maps in Redis. A quota refuses nothing meanwhile'
  const unfinished = size.unfinishedUploads === 0 ? '' : `, including ${describeUnfinished(size)}`
  return `It holds ${formatBytes(size.bytes)} in ${countOf(size.objects, 'object')}${unfinished}`
}

export function describeUnfinished({ unfinishedUploads, unfinishedBytes }: BucketSize): string {
  const uploads = countOf(unfinishedUploads, 'unfinished upload')
  return unfinishedBytes === null ? uploads : `${formatBytes(unfinishedBytes)} in ${uploads}`
}

function ignoreCoded(error: unknown): undefined {
  if (codeOf(error) === undefined) throw error
  return undefined
}
