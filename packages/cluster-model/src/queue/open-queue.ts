// The queue that the cluster's model names. It follows the model to other servers.
import type { ClusterSnapshot, QueueAddresses } from '../cluster-snapshot.js'
import { ClusterError, type HostAndPort, showAddress } from '@backpack/protocol'
import type { QueueLimitOptions, QueueLog } from './queue-limits.js'
import { RedisQueue, type RedisQueueOptions } from './redis/redis-queue.js'
import type {
  Addressed,
  Claim,
  ClaimOptions,
  EventQueue,
  ParkedTask,
  QueueFigures,
  ReplicationQueue,
  Task,
} from './replication-queue.js'
import { eventCodec, eventsKeyOf } from './event-codec.js'
import { type TaskCodec, taskCodec } from './task-codec.js'
import { Listeners } from '../listeners.js'
import { silentLog, sleepUnlessAborted } from '@backpack/system'

const tasksPerBatch = 500
const leaseMs = 30_000
const pollMs = 1_000
/** A server that does not respond for this long is abandoned. Most likely it was removed because it no longer exists. */
const unreachableMsMax = 10 * 60_000

export type OpenQueueOptions = Omit<RedisQueueOptions, 'key' | 'servers'>

/** What openQueue() needs of a ClusterWatch. */
export interface QueueWatch {
  readonly snapshot: Pick<ClusterSnapshot, 'queue'>
  onChange(changed: (snapshot: Pick<ClusterSnapshot, 'queue'>) => void): () => void
}

interface FormerQueueOptions<Item extends Addressed> {
  /** The queue's key and the server. */
  readonly name: string
  /** The FormerQueue closes it. */
  readonly queue: RedisQueue<Item>
  readonly push: (tasks: readonly Item[]) => Promise<void>
  /** Whether the queue still uses the server, under another address. Then its tasks must stay: they are those of the queue. */
  readonly isStillUsed: (queue: RedisQueue<Item>) => Promise<boolean>
  /** Called once, when nothing is left to move or the server was abandoned. Not called after close(). */
  readonly ended: (outcome: FormerOutcome) => void
}

interface FormerOutcome {
  readonly moved: number
  readonly isEmpty: boolean
  readonly isStillUsed: boolean
}

/**
 * A queue that follows the model: the servers and the key may change while it is used. The processes that run at the time of a
 * change move the tasks away from servers that are no longer named. Every call throws QUEUE_AWAY while the model names no server.
 * close() does not close the watch. Throws INVALID_OPTIONS.
 */
export function openQueue(watch: QueueWatch, options: OpenQueueOptions = {}): ReplicationQueue {
  return new FollowingQueue(watch, options, taskCodec)
}

class FollowingQueue<Item extends Addressed = Task> implements ReplicationQueue<Item> {
  readonly #watch: QueueWatch
  readonly #codec: TaskCodec<Item>
  readonly #options: RedisQueueOptions
  readonly #log: QueueLog
  readonly #stopFollowing: () => void
  readonly #former = new Set<FormerQueue<Item>>()
  readonly #listeners = new Listeners()
  /** The queue that notifies the listeners. */
  #subscribed: RedisQueue<Item> | undefined
  #addresses: QueueAddresses | undefined
  #current: RedisQueue<Item> | undefined
  #closed = false

  constructor(watch: QueueWatch, options: OpenQueueOptions, codec: TaskCodec<Item>) {
    this.#watch = watch
    this.#codec = codec
    this.#options = { ...options, key: '', servers: [] }
    this.#log = options.log ?? silentLog
    this.#follow(watch.snapshot.queue)
    this.#stopFollowing = watch.onChange(({ queue }) => this.#follow(queue))
  }

  async openEvents(limits?: QueueLimitOptions): Promise<EventQueue> {
    const watch = this.#watch
    const ofEvents = ({ queue }: QueueWatch['snapshot']) => ({
      queue: queue && { ...queue, key: eventsKeyOf(queue.key) },
    })
    const eventsWatch: QueueWatch = {
      snapshot: ofEvents(watch.snapshot),
      onChange: (changed) => watch.onChange((snapshot) => changed(ofEvents(snapshot))),
    }
    return new FollowingQueue(eventsWatch, { ...this.#options, limits }, eventCodec)
  }

  push(tasks: readonly Item[]): Promise<void> {
    return this.#use((queue) => queue.push(tasks))
  }

  onTask(listener: () => void): () => void {
    const unsubscribe = this.#listeners.add(listener)
    this.#listen()
    return unsubscribe
  }

  claim(options: ClaimOptions): Promise<Claim<Item>[]> {
    return this.#use((queue) => queue.claim(options))
  }

  async renew(ids: readonly string[], leaseMs: number): Promise<void> {
    await this.#useFormer((queue) => queue.renew(ids, leaseMs))
    return this.#use((queue) => queue.renew(ids, leaseMs))
  }

  async complete(ids: readonly string[]): Promise<void> {
    await this.#useFormer((queue) => queue.complete(ids))
    return this.#use((queue) => queue.complete(ids))
  }

  fail(id: string, attempts: number): Promise<void> {
    return this.#use((queue) => queue.fail(id, attempts))
  }

  pauseTarget(to: string, pauseMs: number): Promise<void> {
    return this.#use((queue) => queue.pauseTarget(to, pauseMs))
  }

  markTarget(to: string, state: 'failing' | 'answering'): Promise<void> {
    return this.#use((queue) => queue.markTarget(to, state))
  }

  park(id: string, reason: string): Promise<void> {
    return this.#use((queue) => queue.park(id, reason))
  }

  parked(limit: number): Promise<ParkedTask<Item>[]> {
    return this.#use((queue) => queue.parked(limit))
  }

  retry(ids?: readonly string[]): Promise<number> {
    return this.#use((queue) => queue.retry(ids))
  }

  requireRepair(to: string, sinceMs: number): Promise<void> {
    return this.#use((queue) => queue.requireRepair(to, sinceMs))
  }

  markUsed(): Promise<void> {
    return this.#use((queue) => queue.markUsed())
  }

  purge(): Promise<void> {
    return this.#use((queue) => queue.purge())
  }

  beginRepair(to: string): Promise<number | undefined> {
    return this.#use((queue) => queue.beginRepair(to))
  }

  endRepair(to: string): Promise<void> {
    return this.#use((queue) => queue.endRepair(to))
  }

  figures(): Promise<QueueFigures> {
    return this.#use((queue) => queue.figures())
  }

  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    this.#stopFollowing()
    await Promise.all([...this.#former].map((former) => former.close()))
    await this.#current?.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #use<T>(work: (queue: RedisQueue<Item>) => Promise<T>): Promise<T> {
    if (this.#closed) throw new ClusterError('QUEUE_CLOSED', 'The queue is closed')
    if (this.#current === undefined) {
      throw new ClusterError('QUEUE_AWAY', 'The cluster has no queue: name its Redis servers with queue set')
    }
    return work(this.#current)
  }

  /** The former servers still know the tasks that were claimed before the queue moved. */
  async #useFormer(work: (queue: RedisQueue<Item>) => Promise<void>): Promise<void> {
    await Promise.allSettled([...this.#former].map(({ queue }) => work(queue)))
  }

  #follow(addresses: QueueAddresses | undefined): void {
    const before = this.#addresses
    if (this.#closed || addresses === undefined || isSame(before, addresses)) return
    const current = this.#current
    this.#addresses = addresses
    if (addresses.servers.length === 0) {
      this.#current = undefined
    } else if (current !== undefined && before?.key === addresses.key) {
      current.useServers(addresses.servers)
    } else {
      this.#current = new RedisQueue({ ...this.#options, ...addresses }, this.#codec)
    }
    if (before !== undefined) this.#leave(before, addresses)
    if (this.#current !== current) void current?.close()
    this.#listen()
  }

  #listen(): void {
    const current = this.#current
    if (this.#listeners.size === 0 || current === this.#subscribed) return
    this.#subscribed = current
    current?.onTask(() => this.#listeners.call())
  }

  /** Starts to move tasks away from servers that the queue no longer uses. Stops that for servers that it uses again. */
  #leave(before: QueueAddresses, addresses: QueueAddresses): void {
    const used = new Set(addresses.servers.map((server) => nameOf(addresses.key, server)))
    for (const former of [...this.#former]) {
      if (!used.has(former.name)) continue
      this.#former.delete(former)
      void former.close()
    }
    for (const server of before.servers) {
      const name = nameOf(before.key, server)
      if (used.has(name)) continue
      const former = new FormerQueue({
        name,
        queue: new RedisQueue({ ...this.#options, key: before.key, servers: [server] }, this.#codec),
        push: (tasks) => this.push(tasks),
        isStillUsed: (queue) => this.#use((current) => current.sharesServerWith(queue)),
        ended: ({ isStillUsed, ...outcome }) => {
          this.#former.delete(former)
          if (isStillUsed) this.#log.info({ server: name }, 'the address of a queue server has changed')
          else this.#log.info({ server: name, ...outcome }, 'a server was removed from the queue')
        },
      })
      this.#former.add(former)
      former.start()
    }
  }
}

function nameOf(key: string, server: HostAndPort): string {
  return `${key} on ${showAddress(server)}`
}

function isSame(before: QueueAddresses | undefined, { key, servers }: QueueAddresses): boolean {
  if (before === undefined) return false
  return before.key === key && before.servers.map(showAddress).join() === servers.map(showAddress).join()
}

/**
 * Moves the tasks away from a server that the queue no longer uses. A task is removed there only after it was queued again. Several
 * processes may do this at once.
 */
class FormerQueue<Item extends Addressed> {
  readonly name: string
  readonly queue: RedisQueue<Item>
  readonly #options: FormerQueueOptions<Item>
  readonly #closing = new AbortController()
  #running: Promise<void> = Promise.resolve()

  constructor(options: FormerQueueOptions<Item>) {
    this.name = options.name
    this.queue = options.queue
    this.#options = options
  }

  start(): void {
    this.#running = this.#run()
  }

  async close(): Promise<void> {
    this.#closing.abort()
    await this.#running
  }

  async #run(): Promise<void> {
    const { signal } = this.#closing
    let moved = 0
    let isEmpty = false
    let respondedAtMs = performance.now()
    let isRetried = false
    let isStillUsed = false
    while (!signal.aborted && !isEmpty && performance.now() - respondedAtMs < unreachableMsMax) {
      try {
        isStillUsed = await this.#options.isStillUsed(this.queue)
        if (isStillUsed) break
        if (!isRetried) await this.queue.retry()
        isRetried = true
        const claims = await this.queue.claim({ limit: tasksPerBatch, leaseMs })
        respondedAtMs = performance.now()
        if (claims.length > 0) {
          await this.#options.push(claims.map(({ task }) => task))
          // The queue may use this server again. Then the tasks here are the ones that were just pushed.
          if (signal.aborted) break
          await this.queue.complete(claims.map(({ id }) => id))
          moved += claims.length
          continue
        }
        isEmpty = (await this.queue.figures()).total === 0
      } catch {
        // One of the two sides is unreachable. The claimed tasks are due again when their lease ends.
      }
      if (!isEmpty) await sleepUnlessAborted(pollMs, { signal, ref: false })
    }
    await this.queue.close()
    if (!signal.aborted) this.#options.ended({ moved, isEmpty, isStillUsed })
  }
}
