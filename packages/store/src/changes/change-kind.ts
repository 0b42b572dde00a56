// The change index as the index process sees it, and its queries.
import type { HistoryQuery } from '@backpack/store-client'
import { Checkpoints } from '../indexes/checkpoints.js'
import type { IndexKind } from '../indexes/index-kind.js'
import {
  type ChangeEntry,
  changesFormat,
  encodeEntry,
  entryIn,
  hasHistory,
  keySpaces,
  nameInKey,
} from './change-entry.js'
import { ChangeReader, keysFrom } from './change-reader.js'
import { ChangeWriter } from './change-writer.js'
import { checkChanges } from './check-changes.js'
import { expiredKeys, findChanges } from './find-changes.js'
import type { KnownNeedle } from './known-needle.js'
import type { ChangedName, Changes } from './name-records.js'
import { findNewest } from './newest-blobs.js'

const writeBufferBytesMax = 16 * 1024 * 1024
/** A query gives up before its process counts as stuck. The store then scans its index logs. */
const queryMsMax = 45_000
const checkStepMs = 50
const replacedNamesAtOnce = 1_000

/** `nowMs` is the store's clock, by which blobs expire. */
export type ChangeQuery =
  | { readonly kind: 'changes'; readonly query: HistoryQuery; readonly nowMs: number }
  | { readonly kind: 'needles'; readonly names: readonly string[] }
  /** The names that have a tombstone, a replaced needle or an expired blob. `from` is the `next` of the previous result. */
  | { readonly kind: 'replaced'; readonly from: string | undefined; readonly nowMs: number }
  /** Does one step of checkChanges(). */
  | { readonly kind: 'check' }

/** The needles are encoded as an entry. */
export type SentName = Omit<ChangedName, 'needles'> & { readonly needles: string }

/** By the kind of the query. */
export interface ChangeResults {
  readonly changes: Omit<Changes, 'names'> & {
    readonly names: readonly SentName[]
    readonly visitedKeys: number
  }
  readonly needles: readonly string[]
  readonly replaced: { readonly names: readonly SentName[]; readonly next: string | undefined }
  readonly check: { readonly isDone: boolean }
}

export type ChangeResult = ChangeResults[keyof ChangeResults]

export const changeKind: IndexKind<ChangeQuery, ChangeResult> = {
  format: changesFormat,
  isEssential: false,
  async open(options) {
    const checkpoints = await Checkpoints.open(options, { encoding: 'utf8', writeBufferBytesMax, state: {} })
    const writer = new ChangeWriter(checkpoints, options.volumesPath)
    let check: ReturnType<typeof checkChanges> | undefined
    // An unfinished check may have a log open.
    checkpoints.database.once('closed', () => void check?.return().catch(() => undefined))
    const stepCheck = async (): Promise<ChangeResults['check']> => {
      const steps = check ?? checkChanges(checkpoints, options.volumesPath)
      check = undefined
      for (const untilMs = performance.now() + checkStepMs; performance.now() < untilMs;) {
        const { done } = await steps.next()
        if (done === true) return { isDone: true }
      }
      check = steps
      return { isDone: false }
    }
    return {
      checkpoints,
      apply: (piece, volumeId, mark) => writer.apply(piece, volumeId, mark),
      forget: (piece, volumeId) => writer.forget(piece, volumeId),
      query: (query) => (query.kind === 'check' ? stepCheck() : read(checkpoints, query)),
    }
  },
}

async function read(
  checkpoints: Checkpoints,
  query: Exclude<ChangeQuery, { kind: 'check' }>,
): Promise<ChangeResult> {
  const snapshot = checkpoints.database.snapshot()
  const reader = new ChangeReader(checkpoints, { snapshot, untilMs: performance.now() + queryMsMax })
  try {
    if (query.kind === 'needles') return await readNeedles(reader, query.names)
    if (query.kind === 'replaced') return await readReplaced(reader, query.nowMs, query.from)
    const { newest } = query.query
    const changes = await (newest === undefined
      ? findChanges(reader, query.query, query.nowMs)
      : findNewest(reader, { ...query.query, newest }, query.nowMs))
    return {
      ...changes,
      visitedKeys: reader.visitedKeys,
      names: changes.names.map((each) => ({ ...each, needles: encode(each.needles) })),
    }
  } finally {
    await snapshot.close()
  }
}

async function readNeedles(reader: ChangeReader, names: readonly string[]): Promise<string[]> {
  const entries = await reader.entriesOf(names)
  const found: string[] = []
  for (const [at, name] of names.entries())
    found.push(encode(await reader.allNeedles(name, entries[at] as ChangeEntry)))
  return found
}

/** First the names with a history, and then the other expired ones. */
async function readReplaced(
  reader: ChangeReader,
  nowMs: number,
  from: string = keySpaces.history,
): Promise<ChangeResults['replaced']> {
  const isHistory = from.startsWith(keySpaces.history)
  const range = isHistory ? keysFrom(keySpaces.history) : expiredKeys(nowMs)
  const names: SentName[] = []
  let next = isHistory ? (keySpaces.expiring as string) : undefined
  for await (const pairs of reader.pairs({ ...range, gte: from, limit: replacedNamesAtOnce })) {
    for (const [key, value] of pairs) {
      const name = nameInKey(key)
      const entry = entryIn(key, value)
      if (isHistory || !hasHistory(entry))
        names.push({ name, needles: encode(await reader.allNeedles(name, entry)) })
      next = `${key}\0`
    }
  }
  return { names, next }
}

function encode(needles: readonly KnownNeedle[]): string {
  return encodeEntry({ needles, hasOverflow: false })
}
