// Sorts more records than fit in memory. Sorted runs go to one temporary file, and are merged when they are read.
import { compareCodePoints } from '@backpack/protocol'
import { makeDirectory, privateDirectoryMode, privateFileMode } from '@backpack/system'
import fs from 'node:fs/promises'
import { dirname } from 'node:path'
import { StringDecoder } from 'node:string_decoder'

/** A hundred million records make some thousand runs, and the merge holds one block of each. */
const runCharactersMax = 16 * 1024 * 1024
const blockBytes = 32 * 1024

/** The key, and any values of JSON. */
type Row = readonly [string, ...unknown[]]
type Run<Each> = AsyncIterator<Each, void> | Iterator<Each, void>

export class SortedSpool<Each extends Row> implements AsyncDisposable {
  readonly #path: string
  readonly #runCharactersMax: number
  /** The offset of each run, and the end of the last one. */
  readonly #bounds = [0]
  #file: fs.FileHandle | undefined
  #held: { key: string; line: string }[] = []
  #heldCharacters = 0

  /** The file is created only when it is needed. */
  constructor(path: string, charactersMax = runCharactersMax) {
    this.#path = path
    this.#runCharactersMax = charactersMax
  }

  add(row: Each): void {
    const line = `${JSON.stringify(row)}\n`
    this.#held.push({ key: row[0], line })
    this.#heldCharacters += line.length
  }

  /** Call it regularly, and wait for it. Rows may be added meanwhile. A failure loses no row. */
  async spillIfFull(): Promise<void> {
    if (this.#heldCharacters < this.#runCharactersMax) return
    const { length } = this.#sortHeld()
    const text = this.#held.map(({ line }) => line).join('')
    if (this.#file === undefined) {
      await makeDirectory(dirname(this.#path), privateDirectoryMode)
      this.#file = await fs.open(this.#path, 'wx+', privateFileMode)
      // So a kill leaves nothing behind, where the file system allows this.
      await fs.rm(this.#path).catch(() => undefined)
    }
    await this.#file.writeFile(text)
    this.#bounds.push((this.#bounds.at(-1) as number) + Buffer.byteLength(text))
    this.#held = this.#held.slice(length)
    this.#heldCharacters -= text.length
  }

  /** Yields the rows of each key together, in the order of a listing. */
  async *groups(): AsyncGenerator<readonly [Each, ...Each[]], void, undefined> {
    /** In descending order. */
    const heads: { row: Each; run: Run<Each> }[] = []
    const advance = async (run: Run<Each>) => {
      const { done, value: row } = await run.next()
      if (done === true) return
      let low = 0
      for (let high = heads.length; low < high;) {
        const middle = (low + high) >> 1
        if (compareCodePoints(heads[middle]?.row[0] as string, row[0]) > 0) low = middle + 1
        else high = middle
      }
      heads.splice(low, 0, { row, run })
    }
    for (const [at, endBytes] of this.#bounds.slice(1).entries())
      await advance(this.#read(this.#bounds[at] as number, endBytes))
    const held = this.#sortHeld().map(({ line }) => JSON.parse(line) as Each)
    await advance(held.values())
    let group: Each[] = []
    for (let head = heads.pop(); head !== undefined; head = heads.pop()) {
      group.push(head.row)
      await advance(head.run)
      if (heads.at(-1)?.row[0] === head.row[0]) continue
      yield group as [Each, ...Each[]]
      group = []
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#file === undefined) return
    await this.#file.close()
    await fs.rm(this.#path, { force: true })
  }

  #sortHeld() {
    return this.#held.sort((one, other) => compareCodePoints(one.key, other.key))
  }

  async *#read(startBytes: number, endBytes: number): AsyncGenerator<Each, void, undefined> {
    const [block, decoder] = [Buffer.allocUnsafe(blockBytes), new StringDecoder()]
    let rest = ''
    for (let at = startBytes; at < endBytes;) {
      const { bytesRead = 0 } =
        (await this.#file?.read(block, 0, Math.min(blockBytes, endBytes - at), at)) ?? {}
      if (bytesRead === 0) throw new Error(`The temporary file ${this.#path} was shortened`)
      at += bytesRead
      const lines = (rest + decoder.write(block.subarray(0, bytesRead))).split('\n')
      rest = lines.pop() as string
      for (const line of lines) yield JSON.parse(line) as Each
    }
  }
}
