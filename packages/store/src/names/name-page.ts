// Reads one page of the name index. With a delimiter, names that continue after it are grouped into one, like the files of a folder.
// Names are strings here, since that takes half the time. LevelDB compares their UTF-8.
import { entryOffsets, numberInEntry, type PackedPage, versionInEntry } from '@backpack/protocol'
import { hasExpired } from '../engine/volume/blob-metadata.js'
import { keySpaces, verifiedEntry } from './name-entry.js'
import type { NameDatabase, NameTable } from './name-table.js'

export interface PageQuery {
  /** Only names that begin with this. */
  readonly prefix: string
  readonly delimiter: string | undefined
  /** The last name or folder of the previous page. */
  readonly after: string
  readonly limit: number
  /** Whether the page has `hidden`. */
  readonly withHidden?: boolean | undefined
}

export interface NamePage {
  readonly page: PackedPage
  /** See PackedHead. */
  readonly unchangedMs: number
}

/** Consecutive expired names: the keys of the first and the last one, and how many they are. */
export interface ExpiredRun {
  readonly first: Buffer
  readonly last: Buffer
  readonly names: number
}

interface Source {
  readonly database: NameDatabase
  readonly snapshot: ReturnType<NameDatabase['snapshot']>
  readonly query: PageQuery
}

/** Names. `to` is excluded, and undefined for the end of the index. */
interface NameRange {
  readonly from: string
  readonly to: string | undefined
}

interface Visitor {
  /** How many entries to read next. 0 ends the scan. */
  wanted(): number
  /** Returns true to skip the rest of the folder. */
  visit(key: string, entry: string, folder: string | undefined): boolean
}

/** More than any batch has, so that only its number of names ends it. */
const batchBytesMax = 2 ** 30
const batchNamesMax = 2_000
const expiredBatchNamesMax = 1_000
/** After a folder it is cheaper to read some names too many than to seek to the next one. */
const batchNamesInFolders = 32
/** While folders have at most so many names, the batches grow as they do without folders. */
const smallFolderNamesMax = 8
/** A shorter run of expired names is cheaper to skip than to remove. */
const runNamesMin = 32

/** Throws the errors of LevelDB, and IndexDamaged. */
export async function readPage(
  table: NameTable,
  query: PageQuery,
  onExpired?: (run: ExpiredRun) => void,
): Promise<NamePage> {
  const { database } = table
  // A name that is deleted or uploaded again meanwhile must be either listed or hidden.
  const source = { database, snapshot: database.snapshot(), query }
  try {
    const range = rangeOf(query)
    const hidden = new HiddenNames(query)
    const { names, entries, expiredToSeconds } = await readListed(source, range, hidden, onExpired)
    const covered = names.length < query.limit ? range : { ...range, to: endOf(query, names, entries) }
    if (hidden.wanted() > 0 && table.mayHaveHidden) await scan(source, keySpaces.hidden, covered, hidden)
    if (hidden.wanted() > 0 && table.expiredToSeconds !== 0)
      await scan(source, keySpaces.expired, covered, hidden)
    const unchangedMs = Math.min(
      table.recentDeletes.msSinceLast(covered),
      Date.now() - 1000 * Math.max(expiredToSeconds, table.expiredToSeconds),
    )
    return { page: { names, entries, hidden: hidden.all }, unchangedMs: Math.max(0, Math.floor(unchangedMs)) }
  } finally {
    await source.snapshot.close()
  }
}

async function readListed(
  source: Source,
  range: NameRange,
  hidden: HiddenNames,
  onExpired: ((run: ExpiredRun) => void) | undefined,
) {
  const { limit, prefix } = source.query
  const names: string[] = []
  const entries: string[] = []
  let first = ''
  let last = ''
  let expired = 0
  let expiredToSeconds = 0
  const endRun = () => {
    if (expired >= runNamesMin)
      onExpired?.({ first: Buffer.from(first), last: Buffer.from(last), names: expired })
    expired = 0
  }
  await scan(source, keySpaces.listed, range, {
    // The batch size doubles while names are expired.
    wanted: () =>
      names.length === limit ? 0 : Math.max(limit - names.length, Math.min(expiredBatchNamesMax, expired)),
    visit(key, entry, folder) {
      const expirySeconds = numberInEntry(entry, entryOffsets.expiry)
      if (hasExpired(expirySeconds)) {
        if (expired++ === 0) first = key
        last = key
        expiredToSeconds = Math.max(expiredToSeconds, expirySeconds)
        if (folder === undefined) hidden.visit(key, entry, folder)
        return false
      }
      endRun()
      names.push(folder === undefined ? key.slice(1 + prefix.length) : folder.slice(prefix.length))
      entries.push(folder === undefined ? entry : '')
      return true
    },
  })
  endRun()
  return { names, entries, expiredToSeconds }
}

/** Collects `hidden`, and gives up when a lookup of each listed name would be cheaper. */
class HiddenNames implements Visitor {
  readonly #prefixLength: number
  readonly #names: [string, string][] = []
  #left: number

  constructor({ prefix, limit, withHidden }: PageQuery) {
    this.#prefixLength = prefix.length
    this.#left = withHidden === true ? 8 * limit + 64 : 0
  }

  get all(): PackedPage['hidden'] {
    return this.#left > 0 ? this.#names : undefined
  }

  wanted(): number {
    return Math.max(0, this.#left)
  }

  visit(key: string, entry: string, folder: string | undefined): boolean {
    this.#left -= folder === undefined ? 1 : batchNamesInFolders
    if (folder === undefined && this.#left > 0)
      this.#names.push([key.slice(1 + this.#prefixLength), versionInEntry(entry)])
    return true
  }
}

async function scan(
  source: Source,
  keySpace: number,
  { from, to }: NameRange,
  visitor: Visitor,
): Promise<void> {
  const { prefix, delimiter } = source.query
  const space = String.fromCharCode(keySpace)
  const lt = to === undefined ? String.fromCharCode(keySpace + 1) : space + to
  let batchNames = delimiter === undefined ? batchNamesMax : batchNamesInFolders
  for (let next: string | undefined = from; next !== undefined && visitor.wanted() > 0;) {
    const limit = Math.min(batchNames, visitor.wanted())
    const batch = await readBatch(source, { gte: space + next, lt, limit })
    let skipped: string | undefined
    let visits = 0
    for (const { 0: key, 1: value } of batch) {
      if (skipped !== undefined && key.startsWith(skipped, 1)) continue
      visits++
      const folder = delimiter === undefined ? undefined : folderOf(key.slice(1), prefix, delimiter)
      skipped = visitor.visit(key, verifiedEntry(key, value), folder) ? folder : undefined
      if (visitor.wanted() === 0) return
    }
    const lastKey = batch[limit - 1]?.[0]
    if (lastKey === undefined) return
    const mayGrow = skipped === undefined || visits * smallFolderNamesMax >= limit
    batchNames = mayGrow ? Math.min(batchNamesMax, 16 * batchNames) : batchNamesInFolders
    next = skipped === undefined ? `${lastKey.slice(1)}\0` : behind(skipped)
  }
}

/** Each batch has its own iterator, because seek() would read the disk on the main thread. */
async function readBatch(
  { database, snapshot }: Source,
  { gte, lt, limit }: { gte: string; lt: string; limit: number },
): Promise<[string, string][]> {
  const iterator = database.iterator<string, string>({
    gte,
    lt,
    limit,
    keyEncoding: 'utf8',
    valueEncoding: 'utf8',
    highWaterMarkBytes: batchBytesMax,
    snapshot,
  })
  // LevelDB skips a block that it cannot read. classic-level reports that only if it is asked for an entry beyond the limit, which
  // nextv() never does by itself. _nextv() is the method that abstract-level specifies for its implementations.
  const inner = iterator as unknown as { _nextv(size: number): Promise<unknown> }
  inner._nextv = inner._nextv.bind(inner, limit + 1)
  try {
    return await iterator.nextv(limit)
  } finally {
    await iterator.close()
  }
}

function folderOf(name: string, prefix: string, delimiter: string | undefined): string | undefined {
  const at = delimiter === undefined ? -1 : name.indexOf(delimiter, prefix.length)
  return delimiter === undefined || at === -1 ? undefined : name.slice(0, at + delimiter.length)
}

function rangeOf({ prefix, delimiter, after }: PageQuery): NameRange {
  const to = behind(prefix)
  if (Buffer.compare(Buffer.from(after), Buffer.from(prefix)) < 0) return { from: prefix, to }
  // It was the line of a folder, so the page continues after everything in that folder.
  const isFolder = after.startsWith(prefix) && folderOf(after, prefix, delimiter) === after
  return { from: (isFolder ? behind(after) : undefined) ?? `${after}\0`, to }
}

/** The first name after a full page. */
function endOf(
  { prefix }: PageQuery,
  names: readonly string[],
  entries: readonly string[],
): string | undefined {
  const last = prefix + (names.at(-1) as string)
  return entries.at(-1) === '' ? behind(last) : `${last}\0`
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
