// Queries every daemon for its background jobs. One that does not respond has none.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import { jobStatusSchema, type ReportedJob } from '@backpack/system'
import * as z from 'zod'
import { requestJson } from '../request-json.js'

const timeoutMs = 3_000
const paths = { store: '/-/stats', coordinator: '/-/cluster', replicator: '/-/jobs' } as const

const responseSchema = z.object({
  jobs: z.array(jobStatusSchema),
  orphanedUploads: z.record(z.string(), z.number()).default({}),
})

export interface ShownJob extends ReportedJob {
  readonly daemon: keyof typeof paths
  readonly url: string
}

export interface JobReports {
  readonly jobs: readonly ShownJob[]
  /** How many multipart uploads the last sweep found orphaned, by bucket. */
  readonly orphanedUploads: Readonly<Record<string, number>>
}

/** Never rejects. */
export async function queryJobs(snapshot: ClusterSnapshot, signal: AbortSignal): Promise<JobReports> {
  const orphanedUploads: Record<string, number> = {}
  const queryOne = async (daemon: ShownJob['daemon'], url: string): Promise<ShownJob[]> => {
    try {
      const signWith = daemon === 'coordinator' ? snapshot : undefined
      const report = await requestJson(responseSchema, {
        url,
        path: paths[daemon],
        signWith,
        timeoutMs,
        signal,
      })
      Object.assign(orphanedUploads, report.orphanedUploads)
      return report.jobs.map((job) => ({ daemon, url, ...job }))
    } catch {
      return []
    }
  }
  const found = await Promise.all([
    ...[...snapshot.servers.values()].map(({ url }) => queryOne('store', url)),
    ...snapshot.daemons.flatMap(({ kind, url }) => (url === undefined ? [] : queryOne(kind, url))),
  ])
  return { jobs: found.flat(), orphanedUploads }
}
