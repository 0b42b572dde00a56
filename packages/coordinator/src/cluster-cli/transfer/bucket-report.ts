// What an import into a bucket and an export from it report: the lines of --map, and one checksum for all photos.
import { countOf, formatBytes } from '@backpack/command-line'
import { formatChecksum } from '@backpack/protocol'
import type { ImportResult, ImportSummary, ReportStyle } from '@backpack/transfer'
import { hash } from 'node:crypto'

export class BucketReport implements ReportStyle {
  readonly verb: ReportStyle['verb']
  readonly noun = 'photo'
  readonly option = '--map'
  readonly #bucket: string
  /** Of the photos that are on both sides now. It is a sum, because they end in any order. */
  #sum = 0n
  #photos = 0
  #bytes = 0

  constructor(verb: ReportStyle['verb'], bucket: string) {
    this.verb = verb
    this.#bucket = bucket
  }

  note({ origin, name: target, shardId, sizeBytes, checksum, outcome, reason }: ImportResult): object {
    const [file = null, name = null] = this.verb === 'import' ? [origin, target] : [target, origin]
    const crc32 = checksum === undefined ? null : formatChecksum(checksum)
    if (outcome === 'imported' || outcome === 'present') {
      this.#sum += hash('sha256', `${crc32} ${sizeBytes} ${name}`, 'buffer').readBigUInt64BE()
      this.#photos++
      this.#bytes += sizeBytes ?? 0
    }
    return {
      file,
      bucket: this.#bucket,
      name,
      ...(this.verb === 'import' && { shard: shardId ?? null }),
      sizeBytes: sizeBytes ?? null,
      crc32,
      outcome: outcome.replace('import', this.verb),
      reason: reason ?? null,
    }
  }

  json({ counts: { imported, ...others }, importedBytes, ...rest }: ImportSummary): object {
    return {
      bucket: this.#bucket,
      counts: { [`${this.verb}ed`]: imported, ...others },
      [`${this.verb}edBytes`]: importedBytes,
      equal: { photos: this.#photos, bytes: this.#bytes, checksum: this.#checksum },
      ...rest,
    }
  }

  lines(): readonly string[] {
    return [
      `Equal on both sides: ${countOf(this.#photos, this.noun)} (${formatBytes(this.#bytes)}), checksum ${this.#checksum}`,
    ]
  }

  get #checksum(): string {
    return BigInt.asUintN(64, this.#sum).toString(16).padStart(16, '0')
  }
}
