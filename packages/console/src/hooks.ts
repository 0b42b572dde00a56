// Connects components to data that comes from the server, or lives outside of them.
import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import { messageOf } from './format.js'

export interface Loaded<Value> {
  /** After an error, it is that of the last success. */
  readonly value?: Value | undefined
  readonly error?: string | undefined
  readonly isLoading: boolean
  readonly reload: () => void
}

/** Loads again when `inputs` change, and every `everyMs` while the tab is visible. */
export function useLoad<Value>(
  load: (signal: AbortSignal) => Promise<Value>,
  inputs: readonly unknown[],
  everyMs?: number,
): Loaded<Value> {
  const [state, setState] = useState<Omit<Loaded<Value>, 'reload'>>({ isLoading: true })
  const [round, setRound] = useState(0)
  useEffect(() => {
    const controller = new AbortController()
    let timer: number | undefined
    async function run(isRepeat: boolean): Promise<void> {
      if (!isRepeat || !document.hidden) {
        const result = await load(controller.signal).then(
          (value) => ({ value, error: undefined }),
          (error: unknown) => ({ error: messageOf(error) }),
        )
        if (controller.signal.aborted) return
        setState((before) => ({ ...before, ...result, isLoading: false }))
      }
      if (everyMs !== undefined) timer = setTimeout(() => void run(true), everyMs)
    }
    void run(false)
    return () => {
      controller.abort()
      clearTimeout(timer)
    }
  }, [...inputs, everyMs, round])
  return { ...state, reload: () => setRound((before) => before + 1) }
}

/** Renders the component again whenever the target dispatches `change`. */
export function useChanges(target: EventTarget): void {
  const [, setCount] = useState(0)
  useLayoutEffect(() => {
    const update = () => setCount((before) => before + 1)
    target.addEventListener('change', update)
    return () => target.removeEventListener('change', update)
  }, [target])
}
