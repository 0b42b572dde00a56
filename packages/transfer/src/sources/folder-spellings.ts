// Finds the entries of a folder that a name may stand for. Legacy encodings cannot be reversed, because some have several spellings of a
// character. So a folder is read once, and its decoded names are kept until it changes.
import { isUtf8 } from 'node:buffer'
import fs from 'node:fs/promises'
import { setImmediate } from 'node:timers/promises'
import { timeStepMs } from '../export-format/listed-photo.js'
import type { NameDecoder } from './name-encoding.js'

const namesMax = 500_000
/** How many names a folder counts as. The upper limit keeps a huge folder and the folders above it from displacing each other. */
const weights = { min: 10, max: namesMax / 2 }
const namesPerTurn = 2_048

interface Index {
  readonly stamp: string
  /** On the clock of performance.now(). */
  readonly validUntilMs: number
  /** Each character of a spelling is one byte. */
  readonly spellings: Promise<Map<string, string[]>>
  /** 0 until the folder has been read. */
  readonly weight: number
}

export class FolderSpellings {
  readonly #nameOf: NameDecoder
  /** The least recently used is first. */
  readonly #indexes = new Map<string, Index>()
  #weight = 0

  /** Only the entries for which `nameOf` returns a name are kept. */
  private constructor(nameOf: NameDecoder) {
    this.#nameOf = nameOf
  }

  static inEncoding(decode: NameDecoder): FolderSpellings {
    return new FolderSpellings((bytes) => (isUtf8(bytes) ? undefined : decode(bytes)))
  }

  static inUtf8(): FolderSpellings {
    return new FolderSpellings((bytes) => (isUtf8(bytes) ? bytes.toString() : undefined))
  }

  /** In byte order. */
  async find(folder: Buffer, name: string): Promise<Buffer[]> {
    const key = folder.toString('latin1')
    const stamp = await stampOf(folder)
    let index = this.#remove(key)
    if (index?.stamp !== stamp || index.validUntilMs < performance.now()) {
      // A second change within one step of the file system's clock keeps the stamp. So a new stamp is checked once more.
      const validUntilMs = index?.stamp === stamp ? Infinity : performance.now() + timeStepMs
      index = { stamp, validUntilMs, spellings: this.#read(folder), weight: 0 }
    }
    this.#add(key, index)
    const spellings = await index.spellings.catch((error: unknown) => {
      this.#remove(key)
      throw error
    })
    if (index.weight === 0 && this.#indexes.get(key) === index) {
      this.#remove(key)
      this.#add(key, { ...index, weight: Math.min(spellings.size + weights.min, weights.max) })
    }
    return (spellings.get(name) ?? []).map((spelling) => Buffer.from(spelling, 'latin1'))
  }

  #add(key: string, index: Index): void {
    for (const oldest of this.#indexes.keys()) {
      if (this.#weight <= namesMax) break
      this.#remove(oldest)
    }
    this.#indexes.set(key, index)
    this.#weight += index.weight
  }

  #remove(key: string): Index | undefined {
    const index = this.#indexes.get(key)
    this.#indexes.delete(key)
    this.#weight -= index?.weight ?? 0
    return index
  }

  async #read(folder: Buffer): Promise<Map<string, string[]>> {
    const spellings = new Map<string, string[]>()
    for (const [at, spelling] of (await readNames(folder)).entries()) {
      const name = this.#nameOf(Buffer.from(spelling, 'latin1'))
      if (name !== undefined) spellings.set(name, [...(spellings.get(name) ?? []), spelling])
      if (at % namesPerTurn === 0) await setImmediate()
    }
    return spellings
  }
}

/** In byte order. Each character is one byte, because a million buffers would keep the thread busy for much longer. */
export async function readNames(folder: Buffer): Promise<string[]> {
  return (await fs.readdir(folder, { encoding: 'latin1' })).sort()
}

/** It differs once the file or folder has been changed or replaced. */
export async function stampOf(path: Buffer | string): Promise<string> {
  const { dev, ino, size, mtimeNs, ctimeNs } = await fs.stat(path, { bigint: true })
  return [dev, ino, size, mtimeNs, ctimeNs].join()
}
