// Notes what a read found out: a node lacks a photo that another one has, or its copy is damaged. The queue then gets a task for a new
// copy. A replicator compares the nodes before it copies, so a redundant task does no harm.
import type { ServerNode, Task } from '@backpack/cluster-model'
import { codeOf, pathOfName } from '@backpack/protocol'
import type { DaemonLog } from '@backpack/system'
import type { QueueLink } from './queue-link.js'

/** How many copies are remembered. Beyond this, the next read or the next repair finds them. */
const copiesMax = 1_000

export interface ReadRepairContext {
  readonly queue: Pick<QueueLink, 'push'>
  /** A repair fills these in the order of the source's disk. A task would cost that disk a seek, outside the refill's share. */
  readonly incompleteNodes: { has(nodeId: string): Promise<boolean> }
  readonly log: DaemonLog
  /** An upload may still be in flight to the node. */
  readonly waitMs: number
}

export interface FoundElsewhere {
  readonly shardId: string
  readonly name: string
  readonly lacking: readonly ServerNode[]
  readonly from: ServerNode
}

export class ReadRepair {
  readonly #context: ReadRepairContext
  /** By node and path. */
  #waiting = new Map<string, Task>()
  /** The tasks of the last round. Each read of a popular photo would queue them again. */
  #queued: ReadonlyMap<string, Task> = new Map()
  #timer: NodeJS.Timeout | undefined

  constructor(context: ReadRepairContext) {
    this.#context = context
  }

  note({ shardId, name, lacking, from }: FoundElsewhere): void {
    const path = pathOfName(name)
    for (const { id: to } of lacking) {
      const key = `${to} ${path}`
      if (this.#queued.has(key) || this.#waiting.size >= copiesMax) continue
      this.#waiting.set(key, { op: 'copy', shard: shardId, path, version: undefined, from: [from.id], to })
    }
    this.#pushLater()
  }

  /** What was not queued yet is left to the repairs. */
  close(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#waiting.clear()
  }

  async #push(): Promise<void> {
    const { queue, incompleteNodes, log } = this.#context
    const tasks = this.#waiting
    this.#waiting = new Map()
    this.#queued = tasks
    try {
      for (const [key, { to }] of tasks) if (await incompleteNodes.has(to)) tasks.delete(key)
      // While the queue is unreachable, the next read or the next repair finds them.
      if (tasks.size > 0 && (await queue.push([...tasks.values()])))
        log.info({ copies: tasks.size }, 'reads found copies missing or damaged, and new ones are queued')
    } catch (err) {
      if (codeOf(err) === undefined) throw err
      log.warn({ err }, 'missing copies that reads found were not queued')
    }
    this.#timer = undefined
    this.#pushLater()
  }

  #pushLater(): void {
    if (this.#waiting.size + this.#queued.size === 0) return
    this.#timer ??= setTimeout(() => void this.#push(), this.#context.waitMs).unref()
  }
}
