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

interface Volume {
  readonly descriptor: number
  offsetBytes: number
}

export class VolumeWatch {
  readonly replicas: (Replica & { toMs: number })[] = []
  readonly #directories: ReadonlyMap<number, string>
  /** By path. */
  readonly #volumes = new Map<string, Volume>()
  /** By key and version. */
  readonly #objects = new Map<string, { readonly value: string; readonly uploadId: string | undefined }>()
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

  /** A listing shows versions, but not the header that names the write. */
  valueOf(key: string, version: string): string {
    return this.#objects.get(`${key} ${version}`)?.value ?? `unknown version ${version}`
  }

  /** Whether a part of this object was only on disks that were replaced. A part that a daemon deleted does not count. */
  hasLostPart(key: string, version: string): boolean {
    const uploadId = this.#objects.get(`${key} ${version}`)?.uploadId
    return [...this.#partHolders].some(([part, nodes]) => part.startsWith(`${uploadId}/`) && nodes.size === 0)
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
        const details = rest.toString('latin1', nameEnd, nameEnd + rest.readUInt8(26) + rest.readUInt16LE(30))
        const version = rest.readBigUInt64LE(8).toString(16).padStart(16, '0')
        const value = (rest.readUInt8(27) & 1) === 1 ? null : (writePattern.exec(details)?.[1] ?? 'unnamed')
        this.replicas.push({ key, node, version, value, fromMs, toMs: Infinity })
        if (value !== null)
          this.#objects.set(`${key} ${version}`, { value, uploadId: uploadPattern.exec(details)?.[1] })
      }
      volume.offsetBytes += lengthBytes
      rest = rest.subarray(lengthBytes)
    }
  }
}
