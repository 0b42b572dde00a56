// The process of the greedy clients. In the process of the honest one, their own work would count as that of the daemons.
import { join } from 'node:path'
import { bundleSource } from '../../src/helpers/bundle-source.js'
import { LineProcess } from '../../src/helpers/line-process.js'
import type { ListenerPlace } from './listener.js'

/** Starts a greedy client, or stops the running one. */
export type GreedyOrder = { readonly begin: string; readonly at: ListenerPlace } | { readonly begin?: never }

export interface GreedyReply {
  readonly error?: string
}

export class GreedyProcess {
  readonly #process: LineProcess

  constructor() {
    const main = bundleSource(join(import.meta.dirname, 'greedy-child.ts'))
    this.#process = new LineProcess(process.execPath, [main])
  }

  /** Resolves when the client of this name misbehaves. Only one does at a time. */
  async begin(name: string, at: ListenerPlace): Promise<void> {
    await this.#request({ begin: name, at })
  }

  /** Resolves when all connections of the greedy client are closed. */
  async stop(): Promise<void> {
    await this.#request({})
  }

  async close(): Promise<void> {
    await this.#process.end()
  }

  async #request(order: GreedyOrder): Promise<void> {
    const { error } = await this.#process.call<GreedyReply>(order)
    if (error !== undefined) throw new Error(error)
  }
}
