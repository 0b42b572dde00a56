// In place of node:timers/promises.
import * as timers from './globals.js'

export function setTimeout<Value>(
  delayMs: number,
  value: Value,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<Value> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted()
    const onAbort = () => {
      timer.clear()
      reject(signal?.reason as Error)
    }
    const timer = timers.setTimeout(() => {
      signal?.removeEventListener('abort', onAbort)
      resolve(value)
    }, delayMs)
    signal?.addEventListener('abort', onAbort, { once: true })
  })
}

export function setImmediate(): Promise<unknown> {
  return new Promise((resolve) => timers.setImmediate(resolve))
}
