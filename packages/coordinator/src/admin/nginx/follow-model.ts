// Calls a function at each change of the model, one call at a time.
import type { ClusterSnapshot, ClusterWatch } from '@backpack/cluster-model'
import { setTimeout as sleep } from 'node:timers/promises'

/** Changes that come closer together than this lead to one call. */
const settleMs = 300
/** How long to wait after a failed call. A change of the model ends the wait. */
const retryMs = 30_000

/**
 * Calls `work` with the current model, then after each change. If `work` resolves to false, it is called again after 30 s.
 * Resolves when the signal is aborted and no call is in flight.
 */
export async function followModel(
  watch: ClusterWatch,
  work: (snapshot: ClusterSnapshot) => Promise<boolean>,
  { signal }: { signal: AbortSignal },
): Promise<void> {
  while (!signal.aborted) {
    const { snapshot } = watch
    const succeeded = await work(snapshot)
    if (watch.snapshot === snapshot) await change(watch, { signal, limitMs: succeeded ? undefined : retryMs })
    await pause(settleMs, signal)
  }
}

/** Resolves at the next change, when the signal is aborted, or after `limitMs`. */
async function change(
  watch: ClusterWatch,
  { signal, limitMs }: { signal: AbortSignal; limitMs: number | undefined },
): Promise<void> {
  const changed = new AbortController()
  const stop = watch.onChange(() => changed.abort())
  const either = AbortSignal.any([changed.signal, signal])
  try {
    if (limitMs !== undefined) await pause(limitMs, either)
    else if (!either.aborted) await new Promise((resolve) => either.addEventListener('abort', resolve))
  } finally {
    stop()
  }
}

async function pause(ms: number, signal: AbortSignal): Promise<void> {
  await sleep(ms, undefined, { signal }).catch(() => undefined)
}
