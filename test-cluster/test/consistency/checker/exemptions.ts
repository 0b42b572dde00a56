// The one exception for separate daemons: a request cannot see an acknowledged write that no reachable node holds. What it observed is
// then not checked. What it wrote still must take effect. safeguards.ts has the cases in which it must fail instead. Pure.
import { faultsDuring, type History, type Operation, type Replica, versionBefore } from './history.js'
import { mustNotMiss } from './safeguards.js'

interface Acknowledgement {
  readonly version: string
  /** When a response first revealed the write. */
  readonly atMs: number
  /** When a write that began after that was acknowledged. */
  readonly replacedAtMs: number
}

/** A needle is in its file before it is synced, and a store serves it only afterwards. */
const syncMs = 1_000

/** Takes the history of one key. Returns the exempt operations, each with the version that was out of its reach. */
export function findExempt(history: History): Map<Operation, string> {
  const { operations, replicas, faults } = history
  const acknowledgements = acknowledgementsIn(history)
  const acknowledgedAtMs = new Map(acknowledgements.map(({ version, atMs }) => [version, atMs]))
  const servedFromMs = ({ version, fromMs }: Replica): number => {
    const atMs = acknowledgedAtMs.get(version) ?? Infinity
    return Math.min(atMs >= fromMs ? atMs : Infinity, fromMs + syncMs)
  }
  const exempt = new Map<Operation, string>()
  for (const operation of operations) {
    const { startMs, expects, writes } = operation
    // A delete that finds nothing to delete has only read.
    if (expects === undefined && (writes !== null || hasWritten(operation, replicas))) continue
    const endMs = Math.max(operation.endMs, storedAtMs(operation, replicas))
    const during = faultsDuring({ ...operation, endMs }, faults)
    const hidden = acknowledgements.find(({ version, atMs, replacedAtMs }) => {
      if (atMs > endMs || replacedAtMs <= startMs || !replicas.some((each) => each.version === version))
        return false
      const isWithinReach = replicas.some(
        (replica) =>
          replica.version >= version &&
          servedFromMs(replica) <= Math.max(startMs, atMs) &&
          replica.toMs >= endMs &&
          !during.some(({ nodes }) => nodes?.includes(replica.node)),
      )
      return !isWithinReach && !mustNotMiss(operation, version, history)
    })
    if (hidden !== undefined) exempt.set(operation, hidden.version)
  }
  return exempt
}

function acknowledgementsIn(history: History): Acknowledgement[] {
  const certain = history.operations.filter(({ isIndeterminate }) => isIndeterminate !== true)
  const firstMs = new Map<string, number>()
  for (const operation of certain) {
    const version = operation.version ?? impliedVersion(operation, history)
    if (version !== undefined)
      firstMs.set(version, Math.min(operation.endMs, firstMs.get(version) ?? Infinity))
  }
  const writes = certain
    .filter((operation) => hasWritten(operation, history.replicas))
    .sort((one, other) => one.endMs - other.endMs)
  return [...firstMs].map(([version, atMs]) => {
    return { version, atMs, replacedAtMs: writes.find(({ startMs }) => startMs >= atMs)?.endMs ?? Infinity }
  })
}

/** Deletes, misses and failed conditions return no version. They reveal the newest needle of their kind that they could reach. */
function impliedVersion(operation: Operation, { replicas, faults }: History): string | undefined {
  const { startMs, endMs, expects, writes } = operation
  const isAbsent = writes === null || (expects !== undefined && 'is' in expects && expects.is === null)
  const throughout = faultsDuring(operation, faults).filter(
    (fault) => fault.startMs <= startMs && fault.endMs >= endMs,
  )
  let newest: string | undefined
  for (const { node, version, value, fromMs, toMs } of replicas) {
    if (fromMs > endMs || toMs < startMs || (isAbsent && value !== null) || version <= (newest ?? ''))
      continue
    // A coordinator that has not read a restored configuration yet still writes to the shards that it lacks.
    const isOwn = writes === null && fromMs > startMs && hasWritten(operation, replicas)
    if (isOwn || !throughout.some(({ nodes }) => nodes?.includes(node))) newest = version
  }
  // An object that moves to another shard leaves a tombstone just below its version. Whoever sees only that has missed the object.
  const moved = replicas.find(
    ({ version, value, fromMs }) =>
      isAbsent && value !== null && fromMs <= endMs && versionBefore(version) === newest,
  )
  return moved?.version ?? newest
}

/** False for a read, and for a delete that left no tombstone. */
export function hasWritten({ writes, startMs, endMs }: Operation, replicas: readonly Replica[]): boolean {
  if (writes !== null) return writes !== undefined
  const tombstones = replicas.filter(({ value, fromMs }) => value === null && fromMs <= endMs)
  // The copy of an earlier tombstone is not this delete's work.
  const earlier = new Set(tombstones.flatMap(({ version, fromMs }) => (fromMs <= startMs ? version : [])))
  return tombstones.some(({ version }) => !earlier.has(version))
}

/** An indeterminate write may check its condition after its client has given up, but not after it is stored. */
function storedAtMs({ isIndeterminate, writes }: Operation, replicas: readonly Replica[]): number {
  if (isIndeterminate !== true || writes === null) return 0
  return Math.min(...replicas.flatMap(({ value, fromMs }) => (value === writes ? fromMs : [])))
}
