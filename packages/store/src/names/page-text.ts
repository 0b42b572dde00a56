// Writes a page of names as text. The worker does that, so that the store only passes it on.
import {
  entryOffsets,
  msOfVersion,
  numberInEntry,
  type PackedHead,
  isPendingEntry,
  versionInEntry,
} from '@backpack/protocol'
import { attributesField } from './listed-attributes.js'
import type { NamePage } from './name-page.js'

/** `lines`: a line of JSON for each name. `packed`: a PackedHead with this sum, and a PackedPage. */
export type PageFormat =
  { readonly kind: 'lines' } | { readonly kind: 'packed'; readonly sum: number | undefined }

export function textOfPage({ page, unchangedMs }: NamePage, prefix: string, format: PageFormat): string {
  if (format.kind === 'lines')
    return page.entries.map((entry, at) => lineOf(prefix + (page.names[at] as string), entry)).join('')
  // Without the sum, the siblings send their pages too, which may have the attributes.
  const sum = page.entries.some(isPendingEntry) ? undefined : format.sum
  return `${headLine({ sum, unchangedMs })}${JSON.stringify(page)}\n`
}

export function headLine(head: PackedHead): string {
  return `${JSON.stringify(head)}\n`
}

/** Takes a packed page. */
export function withoutSum(page: string): string {
  const end = page.indexOf('\n') + 1
  const { unchangedMs } = JSON.parse(page.slice(0, end)) as PackedHead
  return headLine({ unchangedMs }) + page.slice(end)
}

/** A photo is in the form of a BlobInfo. */
function lineOf(name: string, entry: string): string {
  if (entry === '') return `{"prefix":${JSON.stringify(name)}}\n`
  const version = versionInEntry(entry)
  const expirySeconds = numberInEntry(entry, entryOffsets.expiry)
  const expiry = expirySeconds === 0 ? '' : `,"expiresAtMs":${expirySeconds * 1000}`
  const checksum = numberInEntry(entry, entryOffsets.checksum)
  const about = `"sizeBytes":${numberInEntry(entry, entryOffsets.size)},"version":"${version}","checksum":${checksum}`
  const etag = `"etag":"\\"${version}-${entry.slice(entryOffsets.checksum, entryOffsets.details)}\\""`
  const attributes = attributesField(name, entry.slice(entryOffsets.attributes))
  return `{"name":${JSON.stringify(name)},${about},${etag},"modifiedAtMs":${msOfVersion(version)}${expiry}${attributes}}\n`
}
