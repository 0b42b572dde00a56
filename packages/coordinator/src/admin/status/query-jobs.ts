// Queries every daemon for its background jobs. One that does not respond, or is older than 1.2.0, has none.
import type { ClusterSnapshot } from '@backpack/cluster-model'
import * as z from 'zod'
import { signedRead } from '../sign-from-model.js'

const timeoutMs = 2_000
const paths = { store: '/-/stats', coordinator: '/-/cluster', replicator: '/-/jobs' } as const

const jobSchema = z.object({
  name: z.string(),
  running: z.boolean(),
  failing: z.boolean(),
  lastRunAtMs: z.number().optional(),
  nextRunAtMs: z.number().optional(),
  lastError: z.object({ atMs: z.number(), code: z.string().optional(), message: z.string() }).optional(),
})
const responseSchema = z.object({ jobs: z.array(jobSchema) })

export interface ShownJob extends z.output<typeof jobSchema> {
  readonly daemon: keyof typeof paths
  readonly url: string
}

/** Never rejects. */
export async function queryJobs(snapshot: ClusterSnapshot, signal: AbortSignal): Promise<ShownJob[]> {
  const deadline = AbortSignal.timeout(timeoutMs)
  const queryOne = async (daemon: ShownJob['daemon'], url: string): Promise<ShownJob[]> => {
    try {
      const response = await fetch(url.replace(/\/$/, '') + paths[daemon], {
        redirect: 'error',
        headers: daemon === 'coordinator' ? signedRead(snapshot, paths[daemon]) : {},
        signal: AbortSignal.any([signal, deadline]),
      })
      return responseSchema.parse(await response.json()).jobs.map((job) => ({ daemon, url, ...job }))
    } catch {
      return []
    }
  }
  const found = await Promise.all([
    ...[...snapshot.servers.values()].map(({ url }) => queryOne('store', url)),
    ...snapshot.daemons.flatMap(({ kind, url }) => (url === undefined ? [] : queryOne(kind, url))),
  ])
  return found.flat()
}
