// Hashes large bodies on other threads. MD5 and SHA-256 are half of the work of an upload, and the main thread would limit the rate.
// WebCrypto has no MD5, and shares its threads with disks that may hang.
import { Sequence } from '@backpack/system'
import { once } from 'node:events'
import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'

/** A body is copied to a thread in pieces of this size, so no thread ever refers to memory that is reused. */
const pieceBytes = 4 * 1024 * 1024
/** A thread takes about 10 MB, so it ends when it is not used. */
const idleMs = 10_000
/** The default is 512 MB of address space, and Node aborts the process if `ulimit -v` forbids that. */
const resourceLimits = { codeRangeSizeMb: 16 }

const program = `
const { createHash } = process.getBuiltinModule('node:crypto')
const { parentPort, workerData } = process.getBuiltinModule('node:worker_threads')
let hashes
parentPort.on('message', ({ algorithms, length, isLast }) => {
  if (algorithms) hashes = algorithms.map((name) => createHash(name))
  for (const hash of hashes) hash.update(workerData.subarray(0, length))
  parentPort.postMessage(isLast && hashes.map((hash) => hash.digest('hex')))
})`

class HashThread {
  /** How many bodies it is hashing, or has waiting. */
  bodies = 0
  readonly #sequence = new Sequence()
  #running: { readonly worker: Worker; readonly piece: Uint8Array } | undefined
  #idle: NodeJS.Timeout | undefined

  async hash(bytes: Buffer, algorithms: readonly string[]): Promise<string[]> {
    clearTimeout(this.#idle)
    this.bodies++
    try {
      return await this.#sequence.run(() => this.#hash(bytes, algorithms))
    } finally {
      if (--this.bodies === 0) this.#idle = setTimeout(() => this.#stop(), idleMs).unref()
    }
  }

  async #hash(bytes: Buffer, algorithms: readonly string[]): Promise<string[]> {
    const { worker, piece } = (this.#running ??= start())
    worker.ref()
    try {
      for (let at = 0; ; at += pieceBytes) {
        const length = bytes.copy(piece, 0, at)
        const isLast = at + length === bytes.length
        worker.postMessage({ algorithms: at === 0 && algorithms, length, isLast })
        const [digests] = (await once(worker, 'message')) as [string[]]
        if (isLast) return digests
      }
    } catch (error) {
      this.#stop()
      throw error
    } finally {
      worker.unref()
    }
  }

  #stop(): void {
    void this.#running?.worker.terminate()
    this.#running = undefined
  }
}

function start() {
  const piece = new Uint8Array(new SharedArrayBuffer(pieceBytes))
  const options = { eval: true, workerData: piece, execArgv: [], env: {}, resourceLimits }
  return { piece, worker: new Worker(program, options) }
}

/** Three threads hash faster than the main thread can receive and store. */
const threads = Array.from({ length: Math.min(3, availableParallelism()) }, () => new HashThread())

/** Returns a digest in hex for each algorithm of node:crypto. The bytes must not change meanwhile. Throws if no thread can start. */
export function hashInThread(bytes: Buffer, algorithms: readonly string[]): Promise<string[]> {
  return threads.reduce((best, each) => (each.bodies < best.bodies ? each : best)).hash(bytes, algorithms)
}
