import { findShortage } from './descriptors.js'

/**
 * For what a daemon loads at its first use. The function returned shares one successful call of `load`, and tries again after a failure.
 * Node remembers a failed import() until the process ends, so during a shortage it rejects with OUT_OF_RESOURCES without calling `load`.
 */
export function lazily<Loaded, Arguments extends unknown[] = []>(
  load: (...args: Arguments) => Promise<Loaded>,
): (...args: Arguments) => Promise<Loaded> {
  let loading: Promise<Loaded> | undefined
  return (...args) => {
    const shortage = loading === undefined ? findShortage() : undefined
    if (shortage !== undefined) return Promise.reject(shortage)
    loading ??= load(...args).catch((error: unknown) => {
      loading = undefined
      throw error
    })
    return loading
  }
}
