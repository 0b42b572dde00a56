// A daemon in a process of its own, run from source, so that it can be killed and measured.
import { bundleSource } from '@backpack/test-cluster/bundle-source'
import { LineProcess } from '@backpack/test-cluster/line-process'
import { join } from 'node:path'
import type { StoreOptions } from '../../src/index.js'

/** The options for helpers/daemon-main.ts. */
export interface DaemonOrders {
  readonly store: StoreOptions
}

export class DaemonProcess {
  readonly #process: LineProcess

  constructor(orders: DaemonOrders) {
    const main = (bundle ??= bundleSource(join(import.meta.dirname, 'daemon-main.ts')))
    this.#process = new LineProcess(process.execPath, [main, JSON.stringify(orders)])
  }

  get pid(): number {
    return this.#process.pid
  }

  /** Resolves when the store is about to be opened. */
  async opening(): Promise<void> {
    await this.#process.next('opening')
  }

  /** Resolves with the port once the daemon serves. */
  async listening(): Promise<number> {
    return Number((await this.#process.next('listening ')).split(' ')[1])
  }

  /** Kills the process at once, as the kernel does, and waits until it is gone. */
  async kill(): Promise<void> {
    await this.#process.end('SIGKILL')
  }

  /** Stops the process as an operator does; returns its exit code. */
  stop(): Promise<number | null> {
    return this.#process.end('SIGTERM')
  }
}

let bundle: string | undefined
