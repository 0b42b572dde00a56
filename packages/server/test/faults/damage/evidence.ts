// Damages files, and tells what is left of each write. It follows docs/design/formats, and shares no code with the product.
import type { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** 'proven': the needle is lost, but its log or its header shows that it was written. 'torn': it looks like an interrupted last write. */
export type Fate = 'intact' | 'proven' | 'torn' | 'traceless'

export type Harm = 'shorten' | 'flip' | 'zero' | 'remove'

interface Needle {
  readonly name: string
  readonly version: Buffer
  readonly start: number
  readonly dataStart: number
  readonly end: number
}

/** The files below a directory, as they were before the damage. */
export class Files {
  readonly #before = new Map<string, Buffer>()

  constructor(directory: string) {
    for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
      const path = join(directory, name)
      if (statSync(path).isFile()) this.#before.set(path, readFileSync(path))
    }
  }

  /** The largest first, because the names of segments differ between two runs of a seed. */
  paths(isWanted: (path: string, bytes: Buffer) => boolean): string[] {
    return [...this.#before]
      .filter(([path, bytes]) => isWanted(path, bytes))
      .sort(([, one], [, other]) => other.length - one.length)
      .map(([path]) => path)
  }

  /** The fate of the newest write of each name in a folder of volumes. */
  fates(): Map<string, Fate> {
    const writes = this.paths((path) => path.endsWith('.volume')).flatMap((path) => {
      const needles = needlesIn(this.#before.get(path)!)
      const survives = this.#survivalIn(path)
      const log = path.replace(/volume$/, 'index')
      const blocks = this.#intactBlocks(log)
      const fateOf = ({ version, start, dataStart, end }: Needle): Fate => {
        if (survives(start, end)) return 'intact'
        if (blocks.some((block) => block.includes(version))) return 'proven'
        if (!survives(start, dataStart)) return 'traceless'
        // A power cut can tear any needle of the last batch, but it removes no log.
        if (existsSync(log)) return 'torn'
        return needles.some((next) => next.start > start && survives(next.start, next.end))
          ? 'proven'
          : 'torn'
      }
      return needles.map((needle) => ({ ...needle, fate: fateOf(needle) }))
    })
    writes.sort((one, other) => Number(one.version.readBigUInt64LE() - other.version.readBigUInt64LE()))
    return new Map(writes.map(({ name, fate }) => [name, fate]))
  }

  /** The names of which a needle in a segment was damaged. */
  touchedNames(): Set<string> {
    const touched = [...this.#before].flatMap(([path, bytes]) => {
      const survives = this.#survivalIn(path)
      return needlesIn(bytes).filter(({ start, end }) => !survives(start, end))
    })
    return new Set(touched.map(({ name }) => name))
  }

  #survivalIn(path: string): (start: number, end: number) => boolean {
    const [before, now] = [this.#before.get(path)!, bytesOf(path)]
    return (start, end) => before.subarray(start, end).equals(now.subarray(start, end))
  }

  #intactBlocks(path: string): Buffer[] {
    const log = this.#before.get(path)!
    const survives = this.#survivalIn(path)
    const blocks: Buffer[] = []
    for (let start = 40, end = 0; start < log.length; start = end) {
      end = start + 24 + log.readUInt32LE(start + 8)
      if (survives(start, end)) blocks.push(log.subarray(start, end))
    }
    return blocks
  }
}

/** Aims at the start, the header or the data of a needle, if the file has any. Returns a line for the transcript. */
export function harm(path: string, how: Harm, random: SeededRandom): string {
  const bytes = bytesOf(path)
  const needles = needlesIn(bytes)
  const first = path.endsWith('.volume') ? 64 : 0
  if (how === 'remove' || bytes.length <= first) {
    rmSync(path, { force: true })
    return `# remove ${path}`
  }
  const {
    start = first,
    dataStart = first,
    end = bytes.length,
  } = needles.length > 0 ? random.pick(needles) : {}
  const aimed = random.pick([start, random.between(start, dataStart), random.between(dataStart, end)])
  const at = Math.min(aimed, bytes.length - 1)
  if (how === 'flip') bytes[at]! ^= 1 << random.between(0, 7)
  if (how === 'zero') bytes.subarray(at, at + 512).fill(0)
  // A cut in the padding would destroy a needle without changing it.
  writeFileSync(path, how === 'shorten' ? bytes.subarray(0, at - (at % 8)) : bytes)
  return `# ${how} ${path} at ${at}`
}

function bytesOf(path: string): Buffer {
  return existsSync(path) ? readFileSync(path) : Buffer.alloc(0)
}

/** No photo of the test contains the magic. */
function needlesIn(bytes: Buffer): Needle[] {
  const needles: Needle[] = []
  for (
    let start = bytes.indexOf('NEDL');
    start >= 0 && start + 40 <= bytes.length;
    start = bytes.indexOf('NEDL', start + 8)
  ) {
    const dataBytes = bytes.readUInt32LE(start + 16)
    const nameEnd = start + 40 + bytes.readUInt16LE(start + 24)
    const checksumBytes = dataBytes > 2 ** 20 ? 4 * Math.ceil(dataBytes / 2 ** 18) : 0
    const dataStart = nameEnd + bytes[start + 26]! + bytes.readUInt16LE(start + 30) + checksumBytes
    const name = bytes.toString('utf8', start + 40, nameEnd).replace(/^.*\//, '')
    needles.push({
      name,
      version: bytes.subarray(start + 8, start + 16),
      start,
      dataStart,
      end: dataStart + dataBytes,
    })
  }
  return needles
}
