// AbortSignal.any() refers to its sources only weakly, and so does the timer of AbortSignal.timeout(). In Node 20, a garbage
// collection therefore removes the deadline from `AbortSignal.any([signal, AbortSignal.timeout(ms)])`, and the wait never ends.
//
// Node 20 also never removes the weak reference from a source to a combined signal. A source that lives as long as the server would gain
// one with each poll of a store, until its set is full and AbortSignal.any() throws.
import { types } from 'node:util'

type Dependants = Set<WeakRef<AbortSignal>>

const sourcesBySignal = new WeakMap<AbortSignal, readonly AbortSignal[]>()
const awaitingCleanup = new WeakSet<Dependants>()
const cleanups = new FinalizationRegistry<Dependants>((dependants) => {
  awaitingCleanup.delete(dependants)
  for (const reference of dependants) if (reference.deref() === undefined) dependants.delete(reference)
})

/** Like AbortSignal.any(), but the sources live as long as the result, and do not grow with each call. */
export function anySignal(sources: AbortSignal[]): AbortSignal {
  const signal = AbortSignal.any(sources)
  sourcesBySignal.set(signal, sources)
  for (const source of sources) scheduleCleanup(source)
  return signal
}

/** Empty unless anySignal() has made the signal. */
export function sourcesOf(signal: AbortSignal): readonly AbortSignal[] {
  return sourcesBySignal.get(signal) ?? []
}

/** Node has no public way to the set. If a later version renames it, nothing is done. */
function scheduleCleanup(source: AbortSignal): void {
  // A combined source passes its dependants on to its own sources.
  for (const each of sourcesOf(source)) scheduleCleanup(each)
  const key = Object.getOwnPropertySymbols(source).find(
    ({ description }) => description === 'kDependantSignals',
  )
  const dependants = key && (Reflect.get(source, key) as Dependants | undefined)
  if (!types.isSet(dependants) || dependants.size < 2 || awaitingCleanup.has(dependants)) return
  awaitingCleanup.add(dependants)
  // Nothing refers to this object, so the cleanup follows the next full garbage collection.
  cleanups.register({}, dependants)
}
