// Reads the objects of a backup, and tells a damaged object from a failing service. A service that finds a damaged block on its disk
// does not say so: MinIO responds with 503, or breaks off every response at that block.
import { detailOf } from '@backpack/protocol'
import { Backoff } from '@backpack/system'
import { type FoundPhoto, hasCode, type Retries, type S3Photos } from '@backpack/transfer'
import { finished } from 'node:stream/promises'

const failuresMin = 3

export interface ObjectReaderOptions {
  readonly folder: string
  /** The URL of the folder, with a slash. */
  readonly name: string
  readonly signal: AbortSignal
  /** Objects that every backup has. Reading one shows that the service works. */
  readonly probedPaths: readonly string[]
  /** How long a request is retried. */
  readonly retryMs: number
  /** How long an object must keep failing while another one can be read, before it counts as damaged. */
  readonly damagedAfterMs: number
}

export class DamagedObject extends Error {}

export class ObjectReader {
  readonly #objects: S3Photos
  readonly #options: ObjectReaderOptions
  /** The path of the last damaged object. Further reads of it do not wait as long again. */
  #lastDamaged: string | undefined

  constructor(objects: S3Photos, options: ObjectReaderOptions) {
    this.#objects = objects
    this.#options = options
  }

  /** Like S3Photos.get(), for a path in the folder. The call and the body may also throw DamagedObject. */
  get(path: string, options: Parameters<S3Photos['get']>[1]): Promise<FoundPhoto | undefined> {
    return this.#objects.get(this.#options.folder + path, {
      ...options,
      retries: () => this.#retriesOf(path),
    })
  }

  /**
   * After each failure, it reads another object. If that fails too, the count begins anew. So an outage of the service never looks like
   * damage, even if it ends between the two requests.
   */
  #retriesOf(path: string): Retries {
    const { name, signal, retryMs, damagedAfterMs } = this.#options
    const backoff = new Backoff({ withinMs: retryMs, signal })
    let failures = 0
    let sinceMs = 0
    return {
      pause: async (askedMs, error) => {
        // A service may throttle only some of its keys.
        const isThrottled = hasCode(error, 'SlowDown') || detailOf(error, 'status') === 429
        failures = !isThrottled && (await this.#canReadOtherThan(path)) ? failures + 1 : 0
        if (failures === 0) return backoff.pause(askedMs)
        if (failures === 1) sinceMs = performance.now()
        const isLasting = path === this.#lastDamaged || performance.now() - sinceMs >= damagedAfterMs
        // The service is not busy, so the wait that it asks for does not apply. Requests that time out may use up `retryMs`.
        if (failures < failuresMin || !isLasting) return (await backoff.pause()) || failures < failuresMin
        this.#lastDamaged = path
        throw new DamagedObject(`${name}${path} cannot be read, although other objects can`, { cause: error })
      },
    }
  }

  async #canReadOtherThan(path: string): Promise<boolean> {
    const { folder, probedPaths, signal } = this.#options
    const retries = () => ({ pause: () => Promise.resolve(false) })
    for (const other of probedPaths.filter((each) => each !== path)) {
      try {
        const found = await this.#objects.get(folder + other, { range: { start: 0, end: 1_023 }, retries })
        if (found === undefined) continue
        await finished(found.body.resume())
        return true
      } catch {
        signal.throwIfAborted()
      }
    }
    return false
  }
}
