// The file that tells other processes how busy a store's disk is. docs/design/formats/store-directory.md is the specification.
import { constants } from 'node:fs'
import { readFile, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { privateFileMode, sleep } from '@backpack/system'

const renewMs = 1_000
const validMs = 5_000
/** The file has a fixed length and is overwritten in place, because ext4 flushes a file that was truncated. */
const writeOptions = { flag: constants.O_WRONLY | constants.O_CREAT, mode: privateFileMode }

export interface DiskLoad {
  /** The fraction of the last second in which neither clients nor a refill have used the disk. */
  readonly idleRatio: number
  /** How long a read waits at the disk for the reads of clients. */
  readonly queueMs: number
}

export class LoadFile {
  readonly #path: string
  readonly #measure: () => DiskLoad | undefined
  readonly #closing = new AbortController()
  #renewing: Promise<void> | undefined

  constructor(storePath: string, measure: () => DiskLoad | undefined) {
    this.#path = pathIn(storePath)
    this.#measure = measure
  }

  /** Renews the file until `measure` returns undefined, and then removes it. */
  keepFresh(): void {
    if (!this.#closing.signal.aborted) this.#renewing ??= this.#renew()
  }

  async close(): Promise<void> {
    this.#closing.abort()
    await this.#renewing
  }

  /** Never rejects. Without the file, a backup only runs at its full speed. */
  async #renew(): Promise<void> {
    const { signal } = this.#closing
    for (let load = this.#measure(); load !== undefined && !signal.aborted; load = this.#measure()) {
      await writeFile(this.#path, encodeLoad(load), writeOptions).catch(() => undefined)
      await sleep(renewMs, { signal, ref: false }).catch(() => undefined)
    }
    await rm(this.#path, { force: true }).catch(() => undefined)
    this.#renewing = undefined
  }
}

/** Undefined if nobody waits for the disk. Never rejects. */
export async function readLoad(storePath: string): Promise<DiskLoad | undefined> {
  const { mtimeMs = 0 } = (await stat(pathIn(storePath)).catch(() => undefined)) ?? {}
  if (Math.abs(Date.now() - mtimeMs) >= validMs) return undefined
  return decodeLoad(await readFile(pathIn(storePath), 'latin1').catch(() => ''))
}

export function encodeLoad({ idleRatio, queueMs }: DiskLoad): string {
  const field = (value: number) => String(Math.min(999, Math.round(value))).padStart(3, '0')
  return `1 ${field(1000 * idleRatio)} ${field(queueMs)}\n`
}

/** Any other text, also an empty one, stands for a disk that is never idle. */
export function decodeLoad(text: string): DiskLoad {
  const [, idle = 0, queue = 0] = /^1 (\d{3}) (\d{3})\n$/.exec(text) ?? []
  return { idleRatio: Number(idle) / 1000, queueMs: Number(queue) }
}

function pathIn(storePath: string): string {
  return join(storePath, 'incoming', 'clients-waiting')
}
