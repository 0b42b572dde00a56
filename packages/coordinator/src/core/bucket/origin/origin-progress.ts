// How far the copy from an origin has come. It is kept in the tree, so that the next leader continues there. See
// docs/design/formats/origin.md.
import { type ClusterTree, type NamedBucket, treePaths, writeNode } from '@backpack/cluster-model'
import { parseJson } from '@backpack/system'
import type { SourceEntry } from '@backpack/transfer'
import * as z from 'zod'
import { type LeftBehindCause, leftBehindCauses, type Verdict } from './left-behind.js'

const examplesMax = 3
const exampleLengthMax = 300

export interface Tally {
  count: number
  readonly examples: string[]
}

export type TalliesByCause = Partial<Record<LeftBehindCause, Tally>>

/** What one pass over the origin has found. */
export interface Tallies {
  /** How many entries the pass has finished, and the bytes of their objects. The order is fixed, so `done` is also the position. */
  done: number
  doneBytes: number
  hiddenCount: number
  readonly causes: TalliesByCause
  /** These three divide the hidden and left-behind entries in another way. Hidden files and links are skipped. */
  readonly skipped: Tally
  /** Entries that wait for the owner. */
  readonly refused: Tally
  /** Entries whose reads fail, and which the next pass tries again. */
  readonly failed: Tally
}

/** What a pass takes over from the earlier ones. */
interface Basis {
  /** The JSON of `source` and `versionMs`. If they are not those of the bucket, the copy begins again. */
  readonly of: string
  /** The last change of the setting with which the pass was made. An old record lacks these two. */
  readonly changedAtMs?: number | undefined
  readonly options?: string | undefined
  /** What the previous pass has found. */
  readonly total: number
  readonly totalBytes: number
  /** The most entries that a pass has found, without hidden files. With fewer, a part of the origin may be unmounted. */
  entriesMax: number
  readonly causesBefore: TalliesByCause
  /** Why the last pass could not end the copy. */
  readonly problemBefore?: string | undefined
}

export interface OriginProgress extends Tallies, Basis {
  readonly format: 1
  /** Each phase is one pass over the origin. */
  readonly phase: 'counting' | 'copying' | 'verifying'
  /** The last finished entry. */
  lastPath?: string | undefined
  endsAtMs?: number | undefined
  /** Why the copy is not moving. */
  problem?: string | undefined
  /** Set if the copy has ended, but the record of its result is missing or unreadable. It is never saved. */
  readonly isUnknown?: true
}

const tallySchema = z.object({ count: z.int(), examples: z.array(z.string()) })
const causesSchema = z.partialRecord(z.enum(leftBehindCauses), tallySchema).default(() => ({}))

/** A record of 1.4.0 lacks the fields with a default, and the optional ones except `endsAtMs` and `problem`. */
const progressSchema = z.object({
  format: z.literal(1),
  of: z.string(),
  changedAtMs: z.number().optional(),
  options: z.string().optional(),
  phase: z.enum(['counting', 'copying', 'verifying']),
  done: z.int(),
  doneBytes: z.number(),
  lastPath: z.string().optional(),
  total: z.int(),
  totalBytes: z.number(),
  entriesMax: z.int().default(0),
  hiddenCount: z.int().default(0),
  causes: causesSchema,
  causesBefore: causesSchema,
  skipped: tallySchema,
  refused: tallySchema,
  failed: tallySchema,
  endsAtMs: z.number().optional(),
  problem: z.string().optional(),
  problemBefore: z.string().optional(),
})

/** What a restore or a takeover keeps of the record. */
const countSchema = progressSchema.pick({ format: true, of: true, entriesMax: true })

export function addTo(tally: Tally, example: string): void {
  if (tally.count++ < examplesMax) tally.examples.push(example.slice(0, exampleLengthMax))
}

/** `verdict` is undefined for an object that is only counted. */
export function countEntry(tallies: Tallies, entry: SourceEntry, verdict: Verdict | undefined): void {
  tallies.done++
  tallies.doneBytes += entry.kind === 'item' ? entry.sizeBytes : 0
  if (verdict === undefined || !('cause' in verdict)) return
  const { cause, reason } = verdict
  const example = `${entry.origin.slice(0, exampleLengthMax / 2)}${entry.origin.length > exampleLengthMax / 2 ? '…' : ''}: ${reason}`
  if (cause === 'hidden') tallies.hiddenCount++
  else addTo((tallies.causes[cause] ??= { count: 0, examples: [] }), example)
  if (cause === 'unreadable' || cause === 'too-large') addTo(tallies.failed, example)
  else
    addTo(
      entry.kind === 'rejection' && entry.outcome === 'skipped' ? tallies.skipped : tallies.refused,
      example,
    )
}

export function noTallies(): Tallies {
  const none = () => ({ count: 0, examples: [] })
  return {
    done: 0,
    doneBytes: 0,
    hiddenCount: 0,
    causes: {},
    skipped: none(),
    refused: none(),
    failed: none(),
  }
}

export function beginPass(basis: Basis, phase: OriginProgress['phase']): OriginProgress {
  return {
    ...basis,
    ...noTallies(),
    format: 1,
    phase,
    lastPath: undefined,
    endsAtMs: undefined,
    problem: undefined,
  }
}

/**
 * After a repeated command, the verification begins again. Another source or other source options begin the count again. The highest count
 * stays for the whole move, unless the command has given another one. Throws the errors of the tree.
 */
export async function readProgress(
  tree: ClusterTree,
  { namespace, origin }: NamedBucket,
): Promise<OriginProgress> {
  const of = JSON.stringify([origin?.source, origin?.versionMs])
  const optionsOf = (options: object | undefined) => JSON.stringify([origin?.endpoint, options])
  const setting = {
    of,
    changedAtMs: origin?.changedAtMs,
    options: optionsOf(origin?.options),
  }
  const node = await tree.get(`${treePaths.originProgress}/${namespace}`)
  const json = node && parseJson(node.data.toString())
  const saved = progressSchema.safeParse(json).data
  const count = countSchema.safeParse(json).data
  // A move keeps its version when it gets another source.
  const isSameMove = count !== undefined && count.of.endsWith(`,${origin?.versionMs}]`)
  const entriesMax = origin?.expectedFiles ?? (isSameMove ? count.entriesMax : 0)
  const fresh = { ...setting, total: 0, totalBytes: 0, entriesMax, causesBefore: {} }
  if (saved?.of !== of)
    return origin?.copiedAtMs === undefined
      ? beginPass(fresh, 'counting')
      : { ...beginPass(fresh, 'verifying'), isUnknown: true }
  if (origin?.copiedAtMs !== undefined || saved.changedAtMs === setting.changedAtMs) return saved
  if ((saved.options ?? optionsOf(undefined)) !== setting.options) return beginPass(fresh, 'counting')
  if (saved.phase !== 'verifying') return { ...saved, ...setting, entriesMax }
  return beginPass({ ...fresh, total: saved.total, totalBytes: saved.totalBytes }, 'verifying')
}

export function saveProgress(
  tree: ClusterTree,
  { namespace }: NamedBucket,
  progress: OriginProgress,
): Promise<void> {
  const data = Buffer.from(JSON.stringify(progressSchema.parse(progress)))
  return writeNode(tree, `${treePaths.originProgress}/${namespace}`, data)
}
