// Updates Redis from the volumes after it was unreachable, restarted, emptied or restored.
import { type IndexRecord, isErased } from '../volume/index-format.js'
import type { LocationSource } from './key-map.js'
import { replacesNeedle } from './newest-needle.js'
import type { RedisCodec } from './redis-codec.js'
import { checkCodec, checkEviction, type RedisConnection } from './redis-connection.js'
import { type Binding, type FoundKey, keysPerCommandMax, type RedisLedger } from './redis-ledger.js'
import { lastNeedleOf, type Marker, planReplay, type VolumeMarker } from './redis-marker.js'
import { isSamePlace, type NeedleLocation } from '../volume/needle-location.js'
import type { DaemonLog } from '@backpack/system'

/** A Redis that refuses writes lacks at most a few keys, unless it was restored. Each takes about 200 bytes of memory. */
const missingMax = 10_000

export interface ReplayContext {
  readonly connection: RedisConnection
  readonly ledger: RedisLedger
  readonly codec: RedisCodec
  readonly source: LocationSource
  readonly log: DaemonLog
}

export interface Synchronising {
  /** Whether this process still owns the map and Redis has only refused writes. Then lookups may go on meanwhile. */
  readonly resumes: boolean
  readonly onEqual: () => void
}

/**
 * Makes Redis equal to the source and calls `onEqual` directly after that. Nothing may be published during this time. Needles
 * that are committed during this time are included. Throws KEY_MAP_AWAY and KEY_MAP_REFUSED.
 */
export async function synchronise(
  context: ReplayContext,
  { resumes, onEqual }: Synchronising,
): Promise<void> {
  const { connection, ledger, codec, source, log } = context
  await checkEviction(connection)
  await connection.loadScripts()
  const marker = resumes ? await ledger.resume() : await ledger.claim()
  checkCodec(connection, codec, marker.codec)
  const plan = planReplay({ marker, ends: source.ends(), genuine: await genuineVolumes(source, marker) })
  if (plan.kind === 'everything') {
    await ledger.resetMarker({ filling: false })
    const removed = await forgetDangling(context)
    await ledger.resetMarker({ filling: true })
    log.info({ removed }, 'filling Redis from the volumes')
  }
  const progress = new Map<number, VolumeMarker>(plan.kind === 'gaps' ? marker.volumes : [])
  const positions = plan.kind === 'gaps' ? plan.from : new Map<number, number>()
  let replayed = 0
  while (true) {
    const behind = [...source.ends()].filter(([id, endBytes]) => (positions.get(id) ?? 0) < endBytes)
    if (behind.length === 0) break
    for (const [volumeId, toBytes] of behind) {
      const range = { volumeId, fromBytes: positions.get(volumeId) ?? 0, toBytes }
      replayed += await replayRange(context, range, progress)
      positions.set(volumeId, toBytes)
    }
  }
  ledger.settle()
  onEqual()
  if (replayed > 0) log.info({ replayed }, 'Redis caught up')
}

/** Keyed by name, with one character per byte. */
export type MissingKeys = ReadonlyMap<string, NeedleLocation>

/**
 * Returns the keys that Redis lacks and cannot accept at present. Undefined if that is too much to keep in memory, or if Redis is not
 * the one that this store filled. Throws KEY_MAP_AWAY and KEY_MAP_REFUSED.
 */
export async function findMissing(context: ReplayContext): Promise<MissingKeys | undefined> {
  const { connection, ledger, codec, source } = context
  const marker = await ledger.takeAsIs()
  checkCodec(connection, codec, marker.codec)
  const ends = source.ends()
  const plan = planReplay({ marker, ends, genuine: await genuineVolumes(source, marker) })
  if (plan.kind === 'everything') return undefined
  const missing = new Map<string, NeedleLocation>()
  for (const [volumeId, toBytes] of ends) {
    const fromBytes = plan.from.get(volumeId) ?? 0
    if (fromBytes >= toBytes) continue
    for await (const records of source.pages({ volumeId, fromBytes, toBytes }, keysPerCommandMax)) {
      for (const { name, entry } of await newestOf(context, volumeId, records, missing))
        missing.set(name.toString('latin1'), entry)
      if (missing.size > missingMax) return undefined
    }
  }
  return missing
}

/** Returns the volumes whose last applied needle is still at its location. */
async function genuineVolumes(source: LocationSource, marker: Marker): Promise<Set<number>> {
  const genuine = new Set<number>()
  for (const [volumeId, volume] of marker.volumes) {
    const last = lastNeedleOf(volumeId, volume)
    if (last !== undefined) {
      const needle = (await source.needleAt(last)) ?? (await source.recordAt(last))
      if (needle?.version !== volume.lastVersion) continue
    }
    genuine.add(volumeId)
  }
  return genuine
}

/** Deletes the keys that point to a location without a needle of their name. Returns their number. */
async function forgetDangling({ ledger, codec, source }: ReplayContext): Promise<number> {
  let removed = 0
  for await (const page of ledger.locations()) {
    const dangling: FoundKey[] = []
    await Promise.all(
      page.map(async (found) => {
        const needle = await source.needleAt(found.entry)
        const isThere =
          needle !== undefined && !isErased(needle) && codec.keyOf(needle.name).equals(found.key)
        if (!isThere) dangling.push(found)
      }),
    )
    await ledger.forget(dangling)
    removed += dangling.length
  }
  return removed
}

/** Publishes the needles in the range and the marker. Returns the number of records. */
async function replayRange(
  context: ReplayContext,
  range: { volumeId: number; fromBytes: number; toBytes: number },
  progress: Map<number, VolumeMarker>,
): Promise<number> {
  const { ledger, source } = context
  const { volumeId, toBytes } = range
  let marker = progress.get(volumeId) ?? { endBytes: 0, lastOffsetBytes: 0, lastVersion: 0n }
  let replayed = 0
  for await (const records of source.pages(range, keysPerCommandMax)) {
    for (const { offsetBytes, lengthBytes, version } of records) {
      if (offsetBytes < marker.lastOffsetBytes) continue
      marker = {
        endBytes: offsetBytes + lengthBytes,
        lastOffsetBytes: offsetBytes,
        lastVersion: version,
      }
    }
    await ledger.publish(await newestOf(context, volumeId, records), volumeId, marker)
    replayed += records.length
  }
  if (marker.endBytes !== toBytes) {
    marker = { ...marker, endBytes: toBytes }
    await ledger.publish([], volumeId, marker)
  }
  progress.set(volumeId, marker)
  return replayed
}

/** Returns the records that are newer than what Redis, or `known`, has for their names. */
async function newestOf(
  { ledger, source }: ReplayContext,
  volumeId: number,
  records: readonly IndexRecord[],
  known?: MissingKeys,
): Promise<Binding[]> {
  const newest = new Map<string, IndexRecord>()
  for (const record of records) {
    if (isErased(record)) continue
    const key = record.name.toString('latin1')
    const other = newest.get(key)
    const wins =
      other === undefined || replacesNeedle(source, { ...record, volumeId }, { ...other, volumeId })
    if (wins) newest.set(key, record)
  }
  const candidates = [...newest.values()]
  const present = await ledger.findMany(candidates.map(({ name }) => name))
  const wins = await Promise.all(
    candidates.map((record, at) => {
      const other = known?.get(record.name.toString('latin1')) ?? present[at]
      return isNewer(source, { ...record, volumeId }, other)
    }),
  )
  return candidates
    .filter((_, at) => wins[at])
    .map(({ name, offsetBytes, lengthBytes, tombstone }) => ({
      name,
      entry: { volumeId, offsetBytes, lengthBytes, tombstone },
    }))
}

async function isNewer(
  source: LocationSource,
  record: IndexRecord & NeedleLocation,
  present: NeedleLocation | undefined,
): Promise<boolean> {
  if (present === undefined) return true
  if (isSamePlace(present, record)) return false
  const needle = (await source.needleAt(present)) ?? (await source.recordAt(present))
  if (needle === undefined || isErased(needle) || !needle.name.equals(record.name)) return true
  const { volumeId, offsetBytes } = present
  return replacesNeedle(source, record, { ...needle, volumeId, offsetBytes })
}
