// A killable child process with a local queue open, run from the source.
import { bundleSource } from '@backpack/test-cluster/bundle-source'
import { LineProcess } from '@backpack/test-cluster/line-process'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { Order, Reply } from './queue-child.js'

let main: string | undefined

export class QueueProcess {
  readonly #process: LineProcess

  private constructor(process: LineProcess) {
    this.#process = process
  }

  /**
   * Resolves once its queue is open. `fileBytesMax`: size limit of the files it writes. Killed when the test ends, if it still runs.
   */
  static async start(
    directory: string,
    { fileBytesMax }: { fileBytesMax?: number } = {},
  ): Promise<QueueProcess> {
    const limit = fileBytesMax === undefined ? '' : `ulimit -S -f ${Math.ceil(fileBytesMax / 1024)}; `
    main ??= bundleSource(join(import.meta.dirname, 'queue-child.ts'))
    const args = ['-c', `${limit}exec "$@"`, 'bash', process.execPath, main]
    const child = new QueueProcess(new LineProcess('bash', args))
    onTestFinished(() => child.kill())
    await child.ask({ what: 'open', directory })
    return child
  }

  get pid(): number {
    return this.#process.pid
  }

  /** Its output other than replies. */
  get lines(): readonly string[] {
    return this.#process.lines
  }

  /** The code it failed with. */
  async ask(order: Order): Promise<string | undefined> {
    return (await this.#process.call<Reply>(order)).error
  }

  tell(order: Order): void {
    this.#process.send(order)
  }

  /** Resolves once all its output has been read. */
  async kill(): Promise<void> {
    await this.#process.end()
  }
}
