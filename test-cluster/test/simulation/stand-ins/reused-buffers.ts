// In place of the pools of buffers. Some belong to a module, and would bring their timer from one seed into the next.
import * as real from '../../../../packages/system/src/reused-buffers.js'
import { type Scheduler, scheduler } from '../runtime/scheduler.js'

export class ReusedBuffers {
  readonly #options: real.ReusedBuffersOptions | undefined
  readonly #pools = new WeakMap<Scheduler, real.ReusedBuffers>()

  constructor(options?: real.ReusedBuffersOptions) {
    this.#options = options
  }

  take(bytes: number): Buffer {
    return this.#pool.take(bytes)
  }

  giveBack(buffer: Buffer): void {
    this.#pool.giveBack(buffer)
  }

  get #pool(): real.ReusedBuffers {
    const pool = this.#pools.get(scheduler) ?? new real.ReusedBuffers(this.#options)
    this.#pools.set(scheduler, pool)
    return pool
  }
}
