// What an import into a bucket and an export from it report: the lines of --map, and one checksum for all photos.
import { formatChecksum } from '@backpack/protocol'
import { countOf, formatBytes, formatCount } from '@backpack/system'
import type { CopyResult, CopySummary, ReportStyle } from '@backpack/transfer'
import { hash } from 'node:crypto'

export class BucketReport implements ReportStyle {
  readonly verb: ReportStyle['verb']
  readonly noun = 'photo'
  readonly option = '--map'
  /** Follows the summary if any photo was transferred. */
  advice: readonly string[] = []
  readonly #bucket: string
  readonly #transferred = new EqualPhotos()
  readonly #readBack = new EqualPhotos()

  constructor(verb: ReportStyle['verb'], bucket: string) {
    this.verb = verb
    this.#bucket = bucket
  }

  note(result: CopyResult): object {
    const { shardId, sizeBytes, checksum, outcome, reason } = result
    const [file = null, name = null] = this.#namesOf(result)
    const crc32 = checksum === undefined ? null : formatChecksum(checksum)
    if (outcome === 'imported' || outcome === 'present') this.#transferred.add(name, result)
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

  noteVerified(result: CopyResult): void {
    this.#readBack.add(this.#namesOf(result)[1] ?? null, result)
  }

  json(summary: CopySummary): object {
    const {
      counts: { imported, ...others },
      importedBytes,
      ...rest
    } = summary
    const { photos, bytes, checksum, unverified } = this.#equalIn(summary)
    return {
      bucket: this.#bucket,
      counts: { [`${this.verb}ed`]: imported, ...others },
      [`${this.verb}edBytes`]: importedBytes,
      equal: { photos, bytes, checksum },
      ...(unverified > 0 && { unverified }),
      ...rest,
    }
  }

  lines(summary: CopySummary): readonly string[] {
    const { photos, bytes, checksum, unverified } = this.#equalIn(summary)
    const equal = `Equal on both sides: ${countOf(photos, this.noun)} (${formatBytes(bytes)}), checksum ${checksum}`
    const advice = summary.counts.imported > 0 ? this.advice : []
    if (unverified === 0) return [equal, ...advice]
    return [
      equal,
      `The source has no usable checksum for ${formatCount(unverified)} of them: only the downloaded bytes were compared. --verify downloads them again.`,
      ...advice,
    ]
  }

  /** After --verify, only what has passed it counts. */
  #equalIn({ verified }: CopySummary): EqualPhotos {
    return verified === undefined ? this.#transferred : this.#readBack
  }

  /** The name on the other side, and the name in the bucket. */
  #namesOf({ origin, name }: CopyResult) {
    return this.verb === 'import' ? [origin, name] : [name, origin]
  }
}

class EqualPhotos {
  photos = 0
  bytes = 0
  unverified = 0
  /** It is a sum, because the photos finish in any order. */
  #sum = 0n

  add(name: string | null, { checksum = 0, sizeBytes = 0, isUnverified }: CopyResult): void {
    this.#sum += hash(
      'sha256',
      `${formatChecksum(checksum)} ${sizeBytes} ${name}`,
      'buffer',
    ).readBigUInt64BE()
    this.photos++
    this.bytes += sizeBytes
    if (isUnverified === true) this.unverified++
  }

  get checksum(): string {
    return BigInt.asUintN(64, this.#sum).toString(16).padStart(16, '0')
  }
}
