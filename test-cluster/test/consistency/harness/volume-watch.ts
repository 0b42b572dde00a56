// Follows the volume files of the stores, to know which node held which write at which time. It shares no code with the store:
// docs/design/formats/volume.md describes the bytes.
import { closeSync, existsSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs'
import type { Replica } from '../checker/history.js'

/** Each object carries the id of its write in this header. */
export const writeHeader = 'x-amz-meta-write'

const superblockBytes = 64
const headerBytes = 40
const objectPattern = /^-\/b\/.*\/([^/]+)$/
const partPattern = /^-\/p\/.*\/([^/]+\/[^/]+)$/
const uploadPattern = /x-amz-meta-backpack-parts: (\S+)/
const writePattern = new RegExp(`${writeHeader}: (\\S+)`)

interface Needle {
  readonly key: string
  readonly value: string
  readonly version: string
  readonly details: string
  /** The id with which its data begin. That of a copy is the id of its source. */
  readonly source: string | undefined
}

interface StoredObject {
  readonly uploadId: string | undefined
  /** One for each time that the write was sent, oldest first. */
  versions: string[]
}

interface Volume {
  readonly descriptor: number
  offsetBytes: number
}

export class VolumeWatch {
  readonly replicas: (Replica & { toMs: number })[] = []
  readonly #directories: ReadonlyMap<number, string>
  /** By path. */
  readonly #volumes = new Map<string, Volume>()
  /** By the id of the write. */
  readonly #objects = new Map<string, StoredObject>()
  /** The ids of the writes, by key and source. */
  readonly #copies = new Map<string, Set<string>>()
  /** The nodes that have a part or its tombstone, by upload and id. */
  readonly #partHolders = new Map<string, Set<number>>()

  /** Takes the directory of each node. */
  constructor(directories: ReadonlyMap<number, string>) {
    this.#directories = directories
  }

  /** Records the needles that were written since the last call as held from `nowMs`. */
  scan(nowMs: number): void {
    for (const [node, directory] of this.#directories) {
      const folder = `${directory}/volumes`
      for (const name of existsSync(folder) ? readdirSync(folder) : []) {
        if (!name.endsWith('.volume')) continue
        const path = `${folder}/${name}`
        const volume = this.#volumes.get(path) ?? {
          descriptor: openSync(path, 'r'),
          offsetBytes: superblockBytes,
        }
        this.#volumes.set(path, volume)
        this.#readNeedles(volume, { node, fromMs: nowMs })
      }
    }
  }

  /** Call it between the last scan of a node's disk and the first scan of another one in its place. */
  forget(node: number, nowMs: number): void {
    for (const replica of this.replicas)
      if (replica.node === node) replica.toMs = Math.min(replica.toMs, nowMs)
    for (const nodes of this.#partHolders.values()) nodes.delete(node)
    this.#closeVolumes(`${this.#directories.get(node)}/`)
  }

  /** Responses do not show versions. This is the highest that the write has on any node. */
  versionOf(value: string): string | undefined {
    return this.#objects.get(value)?.versions.at(-1)
  }

  /** The writes that have given this key the body of `source`. */
  copiesOf(key: string, source: string): string[] {
    return [...(this.#copies.get(`${key} ${source}`) ?? [])]
  }

  /** Whether a part of this object was only on disks that were replaced. A part that a daemon deleted does not count. */
  hasLostPart(value: string): boolean {
    const uploadId = this.#objects.get(value)?.uploadId
    return [...this.#partHolders].some(([part, nodes]) => part.startsWith(`${uploadId}/`) && nodes.size === 0)
  }

  hasPartOn(node: number, uploadId: string): boolean {
    return [...this.#partHolders].some(([part, nodes]) => part.startsWith(`${uploadId}/`) && nodes.has(node))
  }

  close(): void {
    this.#closeVolumes('')
  }

  #closeVolumes(prefix: string): void {
    for (const [path, { descriptor }] of this.#volumes) {
      if (!path.startsWith(prefix)) continue
      closeSync(descriptor)
      this.#volumes.delete(path)
    }
  }

  /** Returns the version of the write. Tagging rewrites a needle within the millisecond of that version, and is not a write. */
  #noteObject({ key, value, version, details, source }: Needle): string {
    const object = this.#objects.get(value) ?? { uploadId: uploadPattern.exec(details)?.[1], versions: [] }
    this.#objects.set(value, object)
    const copies = this.#copies.get(`${key} ${source}`) ?? new Set<string>()
    this.#copies.set(`${key} ${source}`, copies.add(value))
    const original = object.versions.find((each) => each.slice(0, 12) === version.slice(0, 12))
    if (original === undefined) object.versions = [...object.versions, version].sort()
    return original ?? version
  }

  #readNeedles(volume: Volume, { node, fromMs }: Pick<Replica, 'node' | 'fromMs'>): void {
    const newBytes = fstatSync(volume.descriptor).size - volume.offsetBytes
    if (newBytes < headerBytes) return
    let rest = Buffer.allocUnsafe(newBytes)
    rest = rest.subarray(0, readSync(volume.descriptor, rest, 0, newBytes, volume.offsetBytes))
    while (rest.length >= headerBytes && rest.toString('latin1', 0, 4) === 'NEDL') {
      const lengthBytes = 8 * rest.readUInt32LE(32)
      if (lengthBytes > rest.length) return
      const nameEnd = headerBytes + rest.readUInt16LE(24)
      const name = rest.toString('utf8', headerBytes, nameEnd)
      const [key, part] = [objectPattern.exec(name)?.[1], partPattern.exec(name)?.[1]]
      if (part !== undefined)
        this.#partHolders.set(part, (this.#partHolders.get(part) ?? new Set<number>()).add(node))
      if (key !== undefined) {
        const detailsEnd = nameEnd + rest.readUInt8(26) + rest.readUInt16LE(30)
        const details = rest.toString('latin1', nameEnd, detailsEnd)
        const stored = rest.readBigUInt64LE(8).toString(16).padStart(16, '0')
        const value = (rest.readUInt8(27) & 1) === 1 ? null : (writePattern.exec(details)?.[1] ?? 'unnamed')
        let version = stored
        if (value !== null) {
          const source = /write-\d+/.exec(
            rest.toString('latin1', detailsEnd, Math.min(lengthBytes, detailsEnd + 64)),
          )
          version = this.#noteObject({ key, value, version, details, source: source?.[0] })
        }
        this.replicas.push({ key, node, version, value, fromMs, toMs: Infinity })
      }
      volume.offsetBytes += lengthBytes
      rest = rest.subarray(lengthBytes)
    }
  }
}
