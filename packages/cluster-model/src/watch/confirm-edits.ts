// Lets an admin command wait until the running daemons use what it has written. Each daemon holds an ephemeral child of
// /model-readers. The command creates `<that name>.<random>` beside it, and the daemon removes this request once its snapshot has
// every earlier change. That needs no route to the daemon, and a command that is killed leaves nothing behind.
import { pollUntil, within } from '@backpack/system'
import { randomBytes } from 'node:crypto'
import { hostname } from 'node:os'
import { isClusterError } from '@backpack/protocol'
import type { ClusterTree } from '../tree/cluster-tree.js'
import { keepNode } from '../tree/keep-node.js'
import type { LiveClusterWatch } from './watch-cluster.js'
import { describeOwnProcess } from '../running-processes.js'
import { treePaths } from '../znode-paths.js'

const folder = treePaths.modelReaders
const defaultTimeoutMs = 5_000
const pollMs = 25
const noData = Buffer.alloc(0)

export interface ConfirmOptions {
  /** Default: 5 s. */
  readonly timeoutMs?: number | undefined
  /** Ends the wait early, as the timeout does. */
  readonly signal?: AbortSignal | undefined
}

/** Returns a warning if a daemon did not confirm. Errors of the tree become a warning too, because the edit itself has succeeded. */
export async function confirmEdits(
  tree: ClusterTree,
  { timeoutMs = defaultTimeoutMs, signal }: ConfirmOptions = {},
): Promise<string[]> {
  const suffix = `.${randomBytes(4).toString('hex')}`
  try {
    let waiting = ((await tree.children(folder)) ?? []).filter((name) => !name.includes('.'))
    await Promise.all(
      waiting.map((name) => tree.create(`${folder}/${name}${suffix}`, noData, { ephemeral: true })),
    )
    const isConfirmed = async () => {
      const names = new Set(await tree.children(folder))
      waiting = waiting.filter((name) => names.has(name) && names.has(`${name}${suffix}`))
      return waiting.length === 0 || signal?.aborted === true
    }
    if (waiting.length > 0) await pollUntil(isConfirmed, { everyMs: pollMs, withinMs: timeoutMs })
    const processes = new Set(waiting.map((name) => name.replace(/^(.*)-(\d+)-\w+$/, 'process $2 on $1')))
    return [...processes].map(
      (daemon) =>
        `The change is saved, but ${daemon} did not confirm it, and may use the previous configuration until it responds again`,
    )
  } catch (error) {
    if (!isClusterError(error)) throw error
    return [`The change is saved, but the daemons could not confirm it: ${error.message}`]
  }
}

/** The daemon's side. Returns a function that stops it. Never throws: while the tree is unreachable, nothing is confirmed. */
export async function serveConfirmations(
  tree: ClusterTree,
  watch: LiveClusterWatch,
): Promise<() => Promise<void>> {
  const own = [hostname().replace(/[^\w-]/g, '-'), process.pid, randomBytes(3).toString('hex')].join('-')
  const confirm = async () => {
    const requests = ((await tree.children(folder)) ?? []).filter((name) => name.startsWith(`${own}.`))
    if (requests.length === 0) return
    await watch.catchUp()
    await Promise.all(requests.map((name) => tree.remove(`${folder}/${name}`)))
  }
  const stopWatching = tree.watchChildren(folder, () => {
    // The request is gone already, or the tree is unreachable and calls again when it is back.
    confirm().catch(() => undefined)
  })
  const node = keepNode(tree, `${folder}/${own}`, describeOwnProcess())
  await node.tried()
  // An edit that ended before the node existed did not wait for this daemon.
  if (node.held()) await within(defaultTimeoutMs, watch.catchUp())
  return () => {
    stopWatching()
    return node.release()
  }
}
