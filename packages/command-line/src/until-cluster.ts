// A daemon may start before its cluster is made. It is not ready until then, and perhaps its root is wrong.
import { setTimeout as delay } from 'node:timers/promises'
import { printNote } from './output.js'

const pollIntervalMs = 200

export interface ClusterRoot {
  readonly zkServers: string
  readonly zkRoot: string
}

/** Resolves when there is a cluster, or when `signal` is aborted. Meanwhile it tells the user what is missing. */
export async function untilCluster(
  daemon: { readonly hasCluster: boolean },
  { zkServers, zkRoot }: ClusterRoot,
  signal: AbortSignal,
): Promise<void> {
  if (daemon.hasCluster) return
  printNote(`There is no cluster at ${zkRoot} on ${zkServers}: is the root right? Waiting for it.`)
  printNote(
    `A new one is made with: backpack-cluster init <redis servers> --zookeeper ${zkServers} --root ${zkRoot}`,
  )
  while (!daemon.hasCluster && !signal.aborted)
    await delay(pollIntervalMs, undefined, { signal }).catch(() => undefined)
}
