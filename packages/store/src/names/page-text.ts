// Writes a page of names as text. The worker does that, so that the store only passes it on.
import { entryOffsets, msOfVersion, numberInEntry, versionInEntry } from '@backpack/protocol'
import { attributesField } from './listed-attributes.js'
import type { NamePage } from './name-page.js'

/** `lines`: a line of JSON for each name. `packed`: one line with a PackedPage. */
export type PageFormat = 'lines' | 'packed'

export interface PageText extends Pick<NamePage, 'unchangedMs'> {
  readonly text: string
}

export function textOfPage({ page, unchangedMs }: NamePage, prefix: string, format: PageFormat): PageText {
  if (format === 'packed') return { text: `${JSON.stringify(page)}\n`, unchangedMs }
  const lines = page.entries.map((entry, at) => lineOf(prefix + (page.names[at] as string), entry))
  return { text: lines.join(''), unchangedMs }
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
