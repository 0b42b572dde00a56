// Finds two items of a source that a target would store under one name.
import { randomUUID } from 'node:crypto'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SortedSpool } from '../sorted-spool.js'
import type { Source } from './source.js'

interface ClashOptions {
  readonly nameAtTarget: (name: string) => string
  /** For the names that do not fit in memory. Default: the temporary directory. */
  readonly spoolDirectory?: string | undefined
  readonly signal: AbortSignal
}

/** Returns the different names that the first clash has at the source. Reads all entries, but no data. */
export async function findNameClash(
  source: Pick<Source, 'entries'>,
  { nameAtTarget, spoolDirectory = tmpdir(), signal }: ClashOptions,
): Promise<string[] | undefined> {
  await using spool = new SortedSpool<[string, string]>(join(spoolDirectory, `names-${randomUUID()}`))
  for await (const entry of source.entries()) {
    signal.throwIfAborted()
    if (entry.kind === 'item') spool.add([nameAtTarget(entry.name), entry.name])
    await spool.spillIfFull()
  }
  for await (const group of spool.groups()) {
    const names = new Set(group.map(([, name]) => name))
    if (names.size > 1) return [...names]
  }
  return undefined
}
