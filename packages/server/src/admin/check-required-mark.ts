// Keeps a bucket from requiring a watermark that its server lacks, because all of its public variants would fail.
import { type ClusterTree, readCluster } from '@backpack/cluster-model'
import { refuseUnknownMark } from '@backpack/coordinator/internal'
import * as z from 'zod'
import { marksIn, parseStartOptions, readStartOptions } from '../options/start-options.js'
import { coordinatorUrls } from './coordinator-urls.js'
import { requestJson } from './request-json.js'

const timeoutMs = 10_000
const responseSchema = z.object({ marks: z.array(z.string()) })

/** Asks the running coordinators, or else goes by the last start. Throws INVALID_OPTIONS. Returns a warning if it cannot tell. */
export async function checkRequiredMark(
  tree: ClusterTree,
  mark: string,
  signal: AbortSignal,
): Promise<string[]> {
  const snapshot = await readCluster(tree)
  const { setup } = snapshot
  const confirms = async (url: string) => {
    const request = { url, path: '/-/cluster', signWith: snapshot, timeoutMs, signal }
    const response = await requestJson(responseSchema, request).catch(() => undefined)
    // Among separate daemons, a coordinator may leave the images to another one.
    if (response === undefined || (setup === 'daemons' && response.marks.length === 0)) return false
    refuseUnknownMark(mark, response.marks, setup === 'server' ? undefined : url)
    return true
  }
  const confirmed = await Promise.all(coordinatorUrls(snapshot).map(confirms))
  signal.throwIfAborted()
  const warning = `The watermark could not be checked everywhere. Public variants fail with 503 unless the image configuration lists ${mark} under marks`
  if (confirmed.includes(true)) return confirmed.includes(false) ? [warning] : []
  const recorded = Object.keys(marksIn(parseStartOptions(await readStartOptions(tree))))
  // A script may prepare its buckets before the first start with watermarks.
  if (recorded.length === 0 || setup === 'daemons') return [warning]
  refuseUnknownMark(mark, recorded)
  return setup === 'server' ? [] : [warning]
}
