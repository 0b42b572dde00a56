// Learns from a Redis server of the queue that a task is due there, so that an idle replicator need not poll constantly. Pushing a
// task adds an element to a list, and this class pops it.
import type { Redis } from 'ioredis'
import { setTimeout as delay } from 'node:timers/promises'

const waitSeconds = 20
const retryMs = 5_000

export class RedisWakeUp {
  readonly #redis: Redis
  readonly #closed = new AbortController()

  /** It needs a connection of its own, because Redis serves no other command on a blocked connection. */
  constructor(redis: Redis, key: string, onWakeUp: () => void) {
    this.#redis = redis.duplicate({
      lazyConnect: false,
      enableOfflineQueue: true,
      commandTimeout: waitSeconds * 1_000 + retryMs,
    })
    this.#redis.on('error', () => undefined)
    void this.#run(`${key}:bell`, onWakeUp)
  }

  async #run(key: string, onWakeUp: () => void): Promise<void> {
    const { signal } = this.#closed
    while (!signal.aborted) {
      try {
        if ((await this.#redis.blpop(key, waitSeconds)) !== null) onWakeUp()
      } catch {
        // Replicators also poll the queue from time to time. So nothing is lost if this server cannot be waited for.
        if (!signal.aborted) this.#redis.disconnect(true)
        await delay(retryMs, undefined, { signal, ref: false }).catch(() => undefined)
      }
    }
  }

  /** Idempotent. */
  close(): void {
    this.#closed.abort()
    this.#redis.disconnect()
  }
}
