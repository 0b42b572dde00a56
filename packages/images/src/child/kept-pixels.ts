// The decoded pixels that a child process keeps for a few seconds, so that the next variant of a photo needs no decoder.
import { collectGarbage } from '@backpack/system'
import type { PixelKeeper } from '../decode/source.js'
import type { Job } from '../job.js'
import type { KeptReport } from '../pool/messages.js'

/** Counted from the last use. */
const keptMs = 10_000
/** The share of the memory limit of the process. */
const keptMemoryRatio = 1 / 8

interface Entry {
  /** Undefined for an upload, until the first variant of the stored photo uses the entry. */
  version: string | undefined
  /** A copy. A rejected upload has the name of an object too, so only the bytes prove whose pixels these are. */
  readonly original: Buffer
  readonly pixels: unknown
  readonly sizeBytes: number
  readonly decodeMs: number
  readonly expiry: NodeJS.Timeout
}

export class KeptPixels {
  /** By photo, the least recently used first. */
  readonly #entries = new Map<string, Entry>()
  readonly #send: (report: KeptReport) => void

  constructor(send: (report: KeptReport) => void) {
    this.#send = send
  }

  /** Undefined if the job names no photo. */
  keeperFor({ photo, original, limits }: Job): PixelKeeper | undefined {
    if (photo === undefined) return undefined
    const { id, version } = photo
    const bytesMax = limits.memoryBytesMax * keptMemoryRatio
    const begunAtMs = performance.now()
    const entry = this.#entries.get(id)
    const isOwn = version !== undefined && (entry?.version ?? version) === version
    if (isOwn && entry?.original.equals(original) === true) {
      entry.version = version
      entry.expiry.refresh()
      this.#entries.delete(id)
      this.#entries.set(id, entry)
    } else this.#drop(id)
    let isReused = false
    return {
      // With three bytes each, they take a little more than a third of what may be kept.
      pixelsMax: bytesMax / 8,
      find: <Pixels>(suffices: (pixels: Pixels) => boolean) => {
        const pixels = this.#entries.get(id)?.pixels as Pixels | undefined
        isReused = pixels !== undefined && suffices(pixels)
        return isReused ? pixels : undefined
      },
      keep: (pixels, pixelBytes) => {
        const sizeBytes = pixelBytes + original.length
        if (sizeBytes > bytesMax) return
        this.#drop(id)
        this.#shrinkTo(bytesMax - sizeBytes)
        const decodeMs = performance.now() - begunAtMs
        const expiry = setTimeout(() => this.#expire(id), keptMs)
        this.#entries.set(id, {
          version,
          original: Buffer.from(original),
          pixels,
          sizeBytes,
          decodeMs,
          expiry,
        })
      },
      reportDecoded: () => this.#report(isReused ? 'reused' : 'decoded'),
    }
  }

  #shrinkTo(bytesMax: number): void {
    let bytes = [...this.#entries.values()].reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
    for (const [id, { sizeBytes }] of this.#entries) {
      if (bytes <= bytesMax) return
      bytes -= sizeBytes
      this.#drop(id)
    }
  }

  #expire(id: string): void {
    this.#drop(id)
    this.#report('expired')
    // An idle process collects no garbage by itself.
    if (this.#entries.size === 0) void collectGarbage()
  }

  #drop(id: string): void {
    clearTimeout(this.#entries.get(id)?.expiry)
    this.#entries.delete(id)
  }

  #report(cause: KeptReport['cause']): void {
    this.#send({ kept: [...this.#entries].map(([id, { decodeMs }]) => [id, decodeMs]), cause })
  }
}
