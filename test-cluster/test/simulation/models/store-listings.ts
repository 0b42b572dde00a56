// The pages of names and the digests of a simulated store. The formats are in packed-page.ts and digest-lines.ts.
import {
  attributeHeaders,
  crc32,
  formatChecksum,
  formatVersion,
  headersInLines,
} from '../../../../packages/protocol/src/index.js'
import type { IndexCursor } from '../../../../packages/store/src/engine/volume/index-format.js'
import {
  parseBucket,
  partOf,
  passes,
  slotOf,
  toBucket,
} from '../../../../packages/store/src/replication/digest/bucket.js'
import { DigestSums } from '../../../../packages/store/src/replication/digest/digest-sums.js'
import { checksumOf, detailsOf, type Needle, type StoreModel } from './store-model.js'

const hourMs = 3_600_000

/** Only packed pages without a delimiter. */
export async function listNames(store: StoreModel, query: URLSearchParams): Promise<string> {
  await store.fences.olderWrites
  const sum = query.has('sum') ? store.leases.totalSum() : undefined
  if (String(sum) === query.get('sum')) return linesOf([{ sum }])
  await store.disk.use('read')
  const [prefix, after] = [query.get('prefix') ?? '', query.get('after') ?? '']
  const all = [...store.files.needles]
    .filter(([name]) => name.startsWith(prefix) && name > after)
    .map(([name, needle]) => ({ ...needle, name: name.slice(prefix.length) }))
    .sort((one, other) => (one.name < other.name ? -1 : 1))
  const limit = Number(query.get('limit'))
  const live = all.filter(({ data }) => data !== undefined).slice(0, limit)
  const last = live[limit - 1]?.name
  const hidden = all
    .filter(({ name, data }) => data === undefined && (last === undefined || name < last))
    .map(({ name, version }) => [name, formatVersion(version)])
  return linesOf([
    {
      sum: sum === store.leases.totalSum() ? sum : undefined,
      unchangedMs: Math.floor(performance.now() - store.deletedAtMs),
    },
    {
      names: live.map(({ name }) => name),
      entries: live.map(entryOf),
      hidden: query.has('hidden') ? hidden : undefined,
    },
  ])
}

export async function digestOf(store: StoreModel, query: URLSearchParams): Promise<string> {
  const sums = new DigestSums()
  for (const { name, needle, nameHash, versionMs, hour } of await scan(store, query)) {
    const deleted = needle.data === undefined
    if (deleted && versionMs < Number(query.get('tombstonesFrom'))) continue
    const bytes = Buffer.from(name)
    const cursor = {
      view: new DataView(bytes.buffer, bytes.byteOffset),
      nameStart: 0,
      nameEnd: bytes.length,
      versionHigh: Number(needle.version >> 32n),
      versionLow: Number(BigInt.asUintN(32, needle.version)),
      dataChecksum: checksumOf(needle),
      detailsChecksum: detailsOf(needle),
    }
    sums.add(cursor as IndexCursor, { hour, nameHash, deleted })
  }
  return linesOf(
    query.has('total') ? [sums.total()] : [...sums.buckets(query.has('by') ? 'name' : undefined)],
  )
}

export async function listGroups(store: StoreModel, first: string, query: URLSearchParams): Promise<string> {
  const [from = 0, to = 0] = [first, query.get('to') ?? first].map(parseBucket)
  const filterOf = (name: string) =>
    query.has(name) ? Buffer.from(query.get(name) ?? '', 'base64url') : undefined
  const entries = (await scan(store, query)).flatMap(({ name, needle, nameHash, hour }) => {
    const group = toBucket(hour, slotOf(nameHash))
    const isInPart = partOf(nameHash, Number(query.get('parts') ?? 1)) === Number(query.get('part'))
    const isWanted = passes(filterOf('names'), nameHash) && passes(filterOf('buckets'), group)
    if (group < from || group > to || !isInPart || !isWanted) return []
    const [version, checksum] = [formatVersion(needle.version), formatChecksum(checksumOf(needle))]
    const details = needle.metadata.length === 0 ? undefined : formatChecksum(detailsOf(needle))
    return { name, version, checksum, tombstone: needle.data === undefined, details }
  })
  return linesOf(entries)
}

async function scan(store: StoreModel, query: URLSearchParams) {
  await store.disk.use('read')
  return [...store.files.needles].flatMap(([name, needle]) => {
    const versionMs = Number(needle.version >> 16n)
    if (versionMs >= Number(query.get('before'))) return []
    return {
      name,
      needle,
      versionMs,
      hour: Math.floor(versionMs / hourMs),
      nameHash: crc32(Buffer.from(name)),
    }
  })
}

function entryOf(needle: Needle): string {
  const fields = [checksumOf(needle), detailsOf(needle), needle.data?.length ?? 0, 0].map(formatChecksum)
  const headers = headersInLines(needle.metadata)
  const attributes = [attributeHeaders.etag, attributeHeaders.modifiedAtMs].map(
    (name) => headers?.[name] ?? '',
  )
  return (
    formatVersion(needle.version) + fields.join('') + (attributes.some(Boolean) ? attributes.join('\n') : '')
  )
}

function linesOf(lines: readonly object[]): string {
  return lines.map((line) => `${JSON.stringify(line)}\n`).join('')
}
