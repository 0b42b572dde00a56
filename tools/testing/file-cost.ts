// What one test file costs, with its imports and hooks, and with the processes that it starts.
import type { WorkerWatch } from '../../test-cluster/src/helpers/worker-watch.js'
import { treeCpuMs } from './process-tree.mjs'

export interface Cost {
  readonly wallMs: number
  readonly cpuMs: number
  /** The processes that the test's process has started. Those that they start in turn are not counted. */
  readonly processStarts: number
}

declare module 'vitest' {
  interface TaskMeta {
    cost?: Cost
  }
}

/** Returns a function that gives the cost since this call. Tests replace Date and performance.now(), but not process.uptime(). */
export function measureCost(watch: WorkerWatch): () => Cost {
  const [startS, startCpuMs, startCount] = [process.uptime(), treeCpuMs(), watch.processStarts]
  return () => ({
    wallMs: (process.uptime() - startS) * 1000,
    cpuMs: treeCpuMs() - startCpuMs,
    processStarts: watch.processStarts - startCount,
  })
}
