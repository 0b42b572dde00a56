// What the key map writes into Redis. This file does no I/O.
//
//   prefix + name                          volume:offset:length, and :t for a tombstone (options can change both)
//   "\0backpack"                           hash: store id → prefix, of every store in this database
//   prefix + "\0backpack:" + store id      hash, the marker: volume id → how far it is applied; codec → a sample
//   … + ":token"                           what the process that owns the map last set
// No name begins with a zero byte, so the last three keys cannot belong to a blob. Only names in buckets may contain control
// characters, and those begin with `-/`.
import type { RedisOptions } from '../options.js'
import { superblockBytes } from '../volume/superblock.js'
import { volumeIdMax } from '../volume/volume-file.js'
import { isSamePlace, type NeedleLocation } from '../volume/needle-location.js'

export const registryKey = '\0backpack'
const needleBytesMax = 2 ** 31
const plainValue = /^(\d{1,7}):(\d{1,10}):(\d{1,10})(:t)?$/
const sampleName = Buffer.from('photos/1.jpg')
const samples: readonly NeedleLocation[] = [
  { volumeId: 1, offsetBytes: superblockBytes, lengthBytes: 72, tombstone: true },
  { volumeId: volumeIdMax, offsetBytes: 3_000_000_000, lengthBytes: 1_000_000_008, tombstone: false },
]

export type RedisCodecOptions = Pick<RedisOptions, 'prefix' | 'encodeKey' | 'encodeValue' | 'decodeValue'>

export class RedisCodec {
  readonly prefix: string
  readonly markerKey: string
  readonly tokenKey: string
  /** The 2013 store kept its files under this key, in a hash. */
  readonly filesKey: string
  /** If two codecs cannot read each other's keys and values, their samples differ. */
  readonly sample: string
  readonly #prefixBytes: Buffer
  readonly #ownBytes: Buffer
  readonly #encodeKey: (name: Buffer) => Buffer
  readonly #encodeValue: (entry: NeedleLocation) => string | Buffer
  readonly #decodeValue: (value: Buffer) => NeedleLocation | undefined

  constructor(options: RedisCodecOptions, storeId: string) {
    this.prefix = options.prefix
    this.markerKey = `${options.prefix}${registryKey}:${storeId}`
    this.tokenKey = `${this.markerKey}:token`
    this.filesKey = `${options.prefix}files`
    this.#prefixBytes = Buffer.from(options.prefix)
    this.#ownBytes = Buffer.from(options.prefix + registryKey)
    this.#encodeKey = options.encodeKey ?? ((name) => name)
    this.#encodeValue = options.encodeValue ?? encodePlainValue
    this.#decodeValue = options.decodeValue ?? decodePlainValue
    this.sample = [this.#encodeKey(sampleName), ...samples.map((entry) => this.encodeValue(entry))]
      .map((bytes) => bytes.toString('hex'))
      .join(' ')
  }

  /** Whether decoding returns the same values that were encoded. If it did not, blobs would be lost. */
  isSound(): boolean {
    return samples.every((sample) => {
      const entry = this.decode(this.encodeValue(sample))
      return (
        entry !== undefined &&
        isSamePlace(entry, sample) &&
        entry.lengthBytes === sample.lengthBytes &&
        entry.tombstone === sample.tombstone
      )
    })
  }

  keyOf(name: Buffer): Buffer {
    const key = this.#encodeKey(name)
    return this.#prefixBytes.length === 0 ? key : Buffer.concat([this.#prefixBytes, key])
  }

  /** Whether a key with this prefix is one of the map's own records. Such a key does not belong to a blob. */
  isOwn(key: Buffer): boolean {
    return key.subarray(0, this.#ownBytes.length).equals(this.#ownBytes)
  }

  /** The pattern for SCAN. It matches every key that begins with the prefix. */
  get pattern(): string {
    return `${this.prefix.replace(/[\\*?[\]^-]/g, '\\$&')}*`
  }

  encodeValue(entry: NeedleLocation): Buffer {
    const value = this.#encodeValue(entry)
    return typeof value === 'string' ? Buffer.from(value) : value
  }

  /** Undefined when the value cannot be a location. */
  decode(value: Buffer): NeedleLocation | undefined {
    let entry: NeedleLocation | undefined
    try {
      entry = this.#decodeValue(value)
    } catch {
      return undefined
    }
    if (entry === undefined) return undefined
    const { volumeId, offsetBytes, lengthBytes } = entry
    const possible =
      isWithin(volumeId, 1, volumeIdMax) &&
      isWithin(offsetBytes, superblockBytes, 2 ** 32) &&
      offsetBytes % 8 === 0 &&
      isWithin(lengthBytes, 1, needleBytesMax)
    return possible ? entry : undefined
  }
}

function encodePlainValue({ volumeId, offsetBytes, lengthBytes, tombstone }: NeedleLocation): string {
  return `${volumeId}:${offsetBytes}:${lengthBytes}${tombstone ? ':t' : ''}`
}

function decodePlainValue(value: Buffer): NeedleLocation | undefined {
  const [, volumeId, offsetBytes, lengthBytes, tombstone] = plainValue.exec(value.toString('latin1')) ?? []
  if (volumeId === undefined) return undefined
  return {
    volumeId: Number(volumeId),
    offsetBytes: Number(offsetBytes),
    lengthBytes: Number(lengthBytes),
    tombstone: tombstone !== undefined,
  }
}

function isWithin(value: number, least: number, most: number): boolean {
  return Number.isInteger(value) && value >= least && value <= most
}
