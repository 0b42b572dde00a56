// Real files behind disks without a page cache, which count the reads of needles, and can be made slow or hang.
import { setTimeout } from 'node:timers/promises'
import { onTestFinished } from 'vitest'
import {
  type DiskFile,
  type DiskFiles,
  nodeDiskFiles,
} from '../../../packages/store/src/engine/disk/disk-files.js'
import { DiskHead, type DiskSpeed, spinningDisk } from './disk-head.mjs'

export { DiskHead, spinningDisk }

export class SimulatedDisk {
  /** Of volumes, with photos or with variants. */
  reads = 0
  /** The most reads and writes that were in flight at once. */
  inFlightMax = 0
  /** The disk serves one read at a time, and each takes this long. */
  readMs = 0
  /** Counts the seeks and the time that the reads would cost a spinning disk. */
  readonly head = new DiskHead()
  /** If it is set, the reads really take that time. */
  speed: DiskSpeed | undefined
  #files = 0
  #inFlight = 0
  #lastRead: Promise<unknown> = Promise.resolve()
  #hang: { readonly over: Promise<void>; readonly end: () => void; readonly hasReads: boolean } | undefined

  /** With 'writes', the disk is like a frozen file system. */
  hang(what: 'everything' | 'writes' = 'everything'): void {
    let end = () => undefined as void
    const over = new Promise<void>((resolve) => (end = resolve))
    this.#hang = { over, end, hasReads: what === 'everything' }
  }

  recover(): void {
    this.readMs = 0
    this.speed = undefined
    this.#hang?.end()
    this.#hang = undefined
  }

  wrap(file: DiskFile, isVolume: boolean): DiskFile {
    const id = this.#files++
    return {
      read: (buffer, position) =>
        this.run('read', async () => {
          if (this.readMs > 0) await (this.#lastRead = this.#lastRead.then(() => setTimeout(this.readMs)))
          const readBytes = await file.read(buffer, position)
          // Lengths in memory are rounded up, so the last needle is followed by a call that finds the end of the file.
          if (isVolume && readBytes > 0) this.reads++
          const read = { file: id, position, bytes: readBytes, nowMs: performance.now() }
          const waitMs = this.head.charge(read, this.speed ?? spinningDisk)
          if (this.speed === undefined) this.head.freeAtMs = 0
          else await setTimeout(waitMs)
          return readBytes
        }),
      // The store then reads through the thread pool.
      readSync: () => 0,
      write: (buffers, position) => this.run('write', () => file.write(buffers, position)),
      truncate: (sizeBytes) => this.run('write', () => file.truncate(sizeBytes)),
      dataSync: () => this.run('write', () => file.dataSync()),
      size: () => file.size(),
      close: () => file.close(),
    }
  }

  async run<Result>(kind: 'read' | 'write', operation: () => Promise<Result>): Promise<Result> {
    this.inFlightMax = Math.max(this.inFlightMax, ++this.#inFlight)
    try {
      if (kind === 'write' || this.#hang?.hasReads === true) await this.#hang?.over
      return await operation()
    } finally {
      this.#inFlight--
    }
  }
}

export class SimulatedDisks {
  readonly #disks = new Map<string, SimulatedDisk>()
  /** For the option `files` of all stores. */
  readonly files: DiskFiles = {
    ...nodeDiskFiles,
    open: async (path, flags) => {
      const disk = this.at(path.replace(/(?:\/(?:volumes|sizes|incoming))?\/[^/]+$/, ''))
      return disk.wrap(await nodeDiskFiles.open(path, flags), path.endsWith('.volume'))
    },
  }

  /** Call it after the stores have started, so that their disks recover before they close. */
  recoverAtEnd(): void {
    onTestFinished(() => {
      for (const disk of this.#disks.values()) disk.recover()
    })
  }

  /** The disk of the store in this directory. */
  at(directory: string): SimulatedDisk {
    const disk = this.#disks.get(directory) ?? new SimulatedDisk()
    this.#disks.set(directory, disk)
    return disk
  }

  /** How many reads of volumes the work takes on all disks together. */
  async readsOf(work: () => Promise<unknown>): Promise<number> {
    const sum = () => [...this.#disks.values()].reduce((total, { reads }) => total + reads, 0)
    const before = sum()
    await work()
    return sum() - before
  }
}
