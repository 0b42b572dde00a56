// Exports a bucket in the order of its disks, where that saves seeks. A scan copies what it can. The listing then decides what is
// left, and that is copied by name. docs/reference/moves.md#the-order-of-an-export has what users notice.
import { compareCodePoints, crc32 } from '@backpack/protocol'
import { randomInt, randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { copy, type CopyOptions, type CopyResult, type Shortcut } from './copy.js'
import { exportPathOf } from './export-format/export-path.js'
import { partPrefix } from './export-format/own-folder.js'
import { SortedSpool } from './sorted-spool.js'
import type { PhotoProperties } from './sources/photo-service.js'
import type { Source, SourceEntry, SourceItem } from './sources/source.js'
import { DirectoryTarget } from './targets/directory-target.js'
import type { BlobTarget } from './targets/target.js'

/** A disk finds fewer photos within two seconds. */
const photosMin = 200
/** Larger photos take longer to read than to find, and reads by name use all disks at once. */
const meanBytesMax = 1024 * 1024
const sampleSize = 100
const missingShareMin = 0.1
const rivalsMax = 100_000

export interface ScannedPhoto extends PhotoProperties {
  readonly data: Buffer
}

export interface DiskOrderExport {
  /** The listing. Its origins are the names in the bucket. */
  readonly source: Pick<Source, 'entries'>
  /** It may leave photos out, and yield others twice. */
  readonly scan: () => AsyncIterable<ScannedPhoto>
  readonly rename: (name: string) => string
  readonly target: BlobTarget | DirectoryTarget
  /** For temporary files, unless the target is a directory. */
  readonly spoolDirectory: string
}

/** The origin, the version, and the rest of the result. */
type Copied = readonly [string, string, Omit<CopyResult, 'origin' | 'version'>]

export function inDiskOrder(job: DiskOrderExport): Shortcut {
  const { source, target } = job
  const directory = target instanceof DirectoryTarget ? target : undefined
  const spoolPath = () => join(directory?.ownPath ?? job.spoolDirectory, partPrefix + randomUUID())
  return async function* (options) {
    const isCheaper = await isScanCheaper(job)
    const rivals = isCheaper && directory ? await rivalsIn(source, directory, spoolPath()) : new Set()
    if (!isCheaper || rivals.size > rivalsMax) {
      yield* source.entries()
      return
    }
    await using copied = new SortedSpool<Copied>(spoolPath())
    const copyAhead = (items: ReturnType<Source['entries']>) =>
      copy({ unit: 'bytes', entries: () => items }, target, {
        ...options,
        verify: false,
        // The listing tries the others again, and reports them.
        onResult({ origin, version, ...result }) {
          if (result.outcome !== 'failed' && result.outcome !== 'skipped')
            copied.add([origin, `${version}`, result])
        },
      })
    const results = new ScanResults(copied.groups(), options.onResult)
    try {
      await directory?.markScan(true)
      for await (const entry of rivals.size > 0 ? source.entries() : [])
        if (entry.kind === 'item' && rivals.has(entry.origin)) await copyAhead([entry])
      await copyAhead(scannedItems(job, copied))
      if (options.signal.aborted) return
      for await (const entry of source.entries()) if (!(await results.reportUpTo(entry))) yield entry
      if (!options.signal.aborted) await directory?.markScan(false)
    } finally {
      await results.reportUpTo(undefined)
    }
  }
}

/** It looks at the target for a uniform sample of the listing. */
async function isScanCheaper({ source, target }: DiskOrderExport): Promise<boolean> {
  const sample: SourceItem[] = []
  let [photos, bytes] = [0, 0]
  for await (const entry of source.entries()) {
    if (entry.kind !== 'item') continue
    const at = photos < sampleSize ? photos : randomInt(photos + 1)
    if (at < sampleSize) sample[at] = entry
    photos++
    bytes += entry.sizeBytes
  }
  if (photos < photosMin || bytes > photos * meanBytesMax) return false
  if (target instanceof DirectoryTarget && (await target.hasUnfinishedScan())) return true
  const isThere = async (item: SourceItem) =>
    target instanceof DirectoryTarget
      ? target.seemsToHave(item)
      : (await target.head(item.name, item)) !== undefined
  // The copy reports what is wrong with the target.
  const found = await Promise.all(sample.map((item) => isThere(item).catch(() => true)))
  return found.filter((isFound) => !isFound).length >= missingShareMin * sample.length
}

/**
 * The names that compete for a path, such as `a` and `a/b`, or `A.jpg` and `a.jpg` on some file systems. The first name in a folder
 * stands for that folder. Once these are copied in the order of the listing, the order of the others cannot change any path.
 */
async function rivalsIn(
  source: DiskOrderExport['source'],
  { folds }: DirectoryTarget,
  spoolPath: string,
): Promise<ReadonlySet<string>> {
  await using claims = new SortedSpool<[path: string, name: string]>(spoolPath)
  let previous = ''
  for await (const { origin: name } of source.entries()) {
    const { segments } = exportPathOf(name, { folds })
    if (segments === undefined) continue
    let path = ''
    for (const segment of segments) {
      path += `${segment}/`
      if (!previous.startsWith(path)) claims.add([folds ? folded(path) : path, name])
    }
    previous = name
    await claims.spillIfFull()
  }
  const rivals = new Set<string>()
  for await (const group of claims.groups()) {
    if (group.length > 1) for (const [, name] of group) rivals.add(name)
    if (rivals.size > rivalsMax) break
  }
  return rivals
}

/** It may join more names than the file system does. */
function folded(path: string): string {
  const visible = path.normalize('NFKD').replace(/\p{Default_Ignorable_Code_Point}/gu, '')
  return visible.toLowerCase().toUpperCase().normalize('NFKD')
}

async function* scannedItems(
  { scan, rename }: DiskOrderExport,
  copied: SortedSpool<Copied>,
): AsyncGenerator<SourceItem, void, undefined> {
  for await (const photo of scan()) {
    await copied.spillIfFull()
    if (crc32(photo.data) !== photo.checksum) continue
    const item: SourceItem = {
      ...photo,
      kind: 'item',
      origin: photo.name,
      name: rename(photo.name),
      load: () => Promise.resolve(item),
      async *open() {
        yield photo.data
      },
    }
    yield item
  }
}

/** Reports what the scan has copied, once for each name, while the listing passes. */
class ScanResults {
  readonly #groups: ReturnType<SortedSpool<Copied>['groups']>
  readonly #report: CopyOptions['onResult']
  #next: IteratorResult<readonly [Copied, ...Copied[]], void> | undefined

  constructor(groups: ReturnType<SortedSpool<Copied>['groups']>, report: CopyOptions['onResult']) {
    this.#groups = groups
    this.#report = report
  }

  /** Returns whether the entry needs no copy. A name that the listing lacks was deleted after its copy. Undefined reports all the rest. */
  async reportUpTo(entry: SourceEntry | undefined): Promise<boolean> {
    while ((this.#next ??= await this.#groups.next()).done !== true) {
      const group = this.#next.value
      const order = entry === undefined ? -1 : compareCodePoints(group[0][0], entry.origin)
      if (order > 0) break
      this.#next = undefined
      // Copies of two versions can end in any order, so the target may have either.
      const isCurrent = entry?.kind === 'item' && group.every(([, version]) => version === `${entry.version}`)
      if (order === 0 && !isCurrent) break
      const [origin, , result] = group.findLast(([, , { outcome }]) => outcome === 'imported') ?? group[0]
      this.#report({ ...result, origin })
      if (order === 0) return true
    }
    return false
  }
}
