// Reads one page of the name index as lines of JSON. With a delimiter, names that continue after it are grouped into one line, like
// the files of a folder. Names are strings here, since that takes half the time. LevelDB compares their UTF-8.
import { hasExpired } from '../engine/volume/blob-metadata.js'
import { attributesField } from './listed-attributes.js'
import { keySpaces, listedFields } from './name-entry.js'
import type { NameDatabase } from './name-table.js'

export interface PageQuery {
  /** Only names that begin with this. */
  readonly prefix: string
  readonly delimiter: string | undefined
  /** The last name or folder of the previous page. */
  readonly after: string
  readonly limit: number
}

/** Consecutive expired names: the keys of the first and the last one, and how many they are. */
export interface ExpiredRun {
  readonly first: Buffer
  readonly last: Buffer
  readonly names: number
}

const space = String.fromCharCode(keySpaces.listed)
const batchBytesMax = 1024 * 1024
const batchNamesMax = 1_000
/** After a folder it is cheaper to read some names too many than to seek to the next one. */
const batchNamesInFolders = 32
/** A shorter run of expired names is cheaper to skip than to remove. */
const runNamesMin = 32

/** Throws the errors of LevelDB, and NameIndexDamaged. */
export async function readPage(
  database: NameDatabase,
  query: PageQuery,
  onExpired?: (run: ExpiredRun) => void,
): Promise<string> {
  const { limit, prefix, delimiter } = query
  const batchNames = delimiter === undefined ? batchNamesMax : batchNamesInFolders
  let [lines, count] = ['', 0]
  let folder: string | undefined
  let [first, last, expired] = ['', '', 0]
  const endRun = () => {
    if (expired >= runNamesMin)
      onExpired?.({ first: Buffer.from(first), last: Buffer.from(last), names: expired })
    expired = 0
  }
  const options = { keyEncoding: 'utf8', highWaterMarkBytes: batchBytesMax } as const
  const iterator = database.iterator<string, Buffer>({ ...rangeOf(query), ...options })
  try {
    while (count < limit) {
      // The batch size doubles while names are expired.
      const wanted = Math.max(Math.min(batchNames, limit - count), Math.min(batchNamesMax, expired))
      const entries = await iterator.nextv(wanted)
      if (entries.length === 0) break
      for (const [key, value] of entries) {
        const name = key.slice(1)
        if (folder !== undefined && name.startsWith(folder)) continue
        const fields = listedFields(key, value)
        if (hasExpired(fields.expirySeconds)) {
          if (expired++ === 0) first = key
          last = key
          continue
        }
        endRun()
        folder = folderOf(name, prefix, delimiter)
        lines += folder === undefined ? photoLine(name, fields) : `{"prefix":${JSON.stringify(folder)}}\n`
        if (++count === limit) break
      }
      if (folder === undefined || entries.at(-1)?.[0].startsWith(folder, 1) !== true) continue
      const next = behind(folder)
      if (next === undefined) break
      iterator.seek(space + next)
    }
    endRun()
    // LevelDB skips a block that it cannot read, and classic-level reports that only when the iterator reaches its end. After an empty
    // page it has, and this seek would abort the process if the database is empty.
    if (count > 0) {
      iterator.seek(String.fromCharCode(keySpaces.listed + 1))
      await iterator.nextv(1)
    }
  } finally {
    await iterator.close()
  }
  return lines
}

function folderOf(name: string, prefix: string, delimiter: string | undefined): string | undefined {
  const at = delimiter === undefined ? -1 : name.indexOf(delimiter, prefix.length)
  return delimiter === undefined || at === -1 ? undefined : name.slice(0, at + delimiter.length)
}

function rangeOf({ prefix, delimiter, after }: PageQuery) {
  const end = behind(prefix)
  const lt = end === undefined ? String.fromCharCode(keySpaces.listed + 1) : space + end
  if (Buffer.compare(Buffer.from(after), Buffer.from(prefix)) < 0) return { gte: space + prefix, lt }
  // It was the line of a folder, so the page continues after everything in that folder.
  const isFolder = after.startsWith(prefix) && folderOf(after, prefix, delimiter) === after
  const next = isFolder ? behind(after) : undefined
  return next === undefined ? { gt: space + after, lt } : { gte: space + next, lt }
}

/** The first string, in UTF-8 order, after all that begin with this one. Undefined if there is none. */
export function behind(text: string): string | undefined {
  const characters = [...text]
  while (characters.length > 0) {
    const code = characters.pop()?.codePointAt(0) as number
    // There are no characters from d800 to dfff.
    if (code < 0x10_ffff)
      return characters.join('') + String.fromCodePoint(code === 0xd7ff ? 0xe000 : code + 1)
  }
  return undefined
}

/** In the form of a BlobInfo. */
function photoLine(name: string, fields: ReturnType<typeof listedFields>): string {
  const { versionHex, checksumHex, versionMs, dataChecksum, dataLength, expirySeconds } = fields
  const expiry = expirySeconds === 0 ? '' : `,"expiresAtMs":${expirySeconds * 1000}`
  const about = `"sizeBytes":${dataLength},"version":"${versionHex}","checksum":${dataChecksum}`
  const etag = `"etag":"\\"${versionHex}-${checksumHex}\\""`
  return `{"name":${JSON.stringify(name)},${about},${etag},"modifiedAtMs":${versionMs}${expiry}${attributesField(name, fields.attributes)}}\n`
}
