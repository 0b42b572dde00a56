// Learns from a Redis server of the queue that a task is due there, so that a replicator at rest need not ask all the time. Who pushes a
// task adds an element to a list, and this takes it away.
import type { Redis } from 'ioredis'
import { setTimeout as delay } from 'node:timers/promises'

const waitSeconds = 20
const retryMs = 5_000

export class RedisWakeUp {
  readonly #redis: Redis
  readonly #closed = new AbortController()

  /** It needs a connection of its own, because Redis answers nothing else while it waits. */
  constructor(redis: Redis, key: string, onRing: () => void) {
    this.#redis = redis.duplicate({
      lazyConnect: false,
      enableOfflineQueue: true,
      commandTimeout: waitSeconds * 1_000 + retryMs,
    })
    this.#redis.on('error', () => undefined)
    void this.#run(`${key}:bell`, onRing)
  }

  async #run(key: string, onRing: () => void): Promise<void> {
    const { signal } = this.#closed
    while (!signal.aborted) {
      try {
        if ((await this.#redis.blpop(key, waitSeconds)) !== null) onRing()
      } catch {
        // Replicators also ask the queue from time to time. So nothing is lost if this server cannot be waited for.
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
