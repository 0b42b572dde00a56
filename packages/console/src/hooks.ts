// Connects components to data that comes from the server, or lives outside of them.
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { messageOf } from './format.js'

export interface Loaded<Value> {
  /** After an error, it is that of the last success. */
  readonly value?: Value | undefined
  readonly error?: string | undefined
  readonly isLoading: boolean
  readonly reload: () => void
}

/** The pauses before a failed request is repeated. */
export const retryAfterMs = [1_000, 5_000, 30_000]

/** Loads once, or every `everyMs` while the tab is visible. */
export function useLoad<Value>(
  load: (signal: AbortSignal) => Promise<Value>,
  everyMs?: number,
): Loaded<Value> {
  const [state, setState] = useState<Omit<Loaded<Value>, 'reload'>>({ isLoading: true })
  const [round, setRound] = useState(0)
  useEffect(() => {
    const controller = new AbortController()
    let timer: number | undefined
    async function run(attempt: number): Promise<void> {
      if (attempt > 0 && everyMs !== undefined && document.hidden) return repeat(attempt, everyMs)
      const result = await load(controller.signal).then(
        (value) => ({ value, error: undefined }),
        (error: unknown) => ({ error: messageOf(error) }),
      )
      if (controller.signal.aborted) return
      setState((before) => ({ ...before, ...result, isLoading: false }))
      repeat(attempt, everyMs ?? (result.error === undefined ? undefined : retryAfterMs[attempt]))
    }
    function repeat(attempt: number, afterMs: number | undefined): void {
      if (afterMs !== undefined) timer = setTimeout(() => void run(attempt + 1), afterMs)
    }
    void run(0)
    return () => {
      controller.abort()
      clearTimeout(timer)
    }
  }, [everyMs, round])
  return { ...state, reload: () => setRound((before) => before + 1) }
}

export function useEvent<Type extends Event>(
  target: EventTarget,
  type: string,
  handle: (event: Type) => void,
): void {
  const latest = useRef(handle)
  latest.current = handle
  useLayoutEffect(() => {
    const listener = (event: Event) => latest.current(event as Type)
    target.addEventListener(type, listener)
    return () => target.removeEventListener(type, listener)
  }, [target])
}

/** Renders the component again after each such event. */
export function useChanges(target: EventTarget, type = 'change'): void {
  const [, setCount] = useState(0)
  useEvent(target, type, () => setCount((before) => before + 1))
}

export function isTyping({ target }: Event): boolean {
  return (target as Element).matches('input:not([type=checkbox]), textarea, select')
}

const unfinished = new Set<object>()

export function hasUnfinishedWork(): boolean {
  return unfinished.size > 0
}

/** The browser asks before it closes the page while any work is running. */
export function warnOfLeaving(work: object, isRunning: boolean): void {
  if (isRunning) unfinished.add(work)
  else unfinished.delete(work)
  onbeforeunload = unfinished.size > 0 ? (event) => event.preventDefault() : null
}

/** A value that outlives the views. Dispatches `change`. */
export class Shared<Value> extends EventTarget {
  value: Value

  constructor(value: Value) {
    super()
    this.value = value
  }

  set(value: Value): void {
    this.value = value
    this.dispatchEvent(new Event('change'))
  }
}
