// AbortSignal.any() refers to its sources only weakly, and so does the timer of AbortSignal.timeout(). In Node 20, a garbage
// collection therefore removes the deadline from `AbortSignal.any([signal, AbortSignal.timeout(ms)])`, and the wait never ends.

const sourcesBySignal = new WeakMap<AbortSignal, readonly AbortSignal[]>()

/** Like AbortSignal.any(), but the sources live as long as the result. */
export function anySignal(sources: AbortSignal[]): AbortSignal {
  const signal = AbortSignal.any(sources)
  sourcesBySignal.set(signal, sources)
  return signal
}

/** Empty unless anySignal() has made the signal. */
export function sourcesOf(signal: AbortSignal): readonly AbortSignal[] {
  return sourcesBySignal.get(signal) ?? []
}
