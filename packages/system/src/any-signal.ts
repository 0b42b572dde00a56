const sourcesBySignal = new WeakMap<AbortSignal, readonly AbortSignal[]>()

/** Like AbortSignal.any(), but it remembers the sources, so that progress can be noted for each. They live as long as the result. */
export function anySignal(sources: AbortSignal[]): AbortSignal {
  const signal = AbortSignal.any(sources)
  sourcesBySignal.set(signal, sources)
  return signal
}

/** Empty unless anySignal() has made the signal. */
export function sourcesOf(signal: AbortSignal): readonly AbortSignal[] {
  return sourcesBySignal.get(signal) ?? []
}
