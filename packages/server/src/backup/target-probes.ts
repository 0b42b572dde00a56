// Tells a backup that hangs from one that takes long. The server asks its child process again and again to probe the target, whatever
// step the run is at. There is no response while the target hangs, or while a call has blocked the main thread of the child.
import type { ChildProcess } from 'node:child_process'
import type { Target } from './open-target.js'

const messages = { request: 'probe-target', responded: 'target-responded', failed: 'target-failed' }

/** The side of the server. One probe is in flight at a time, because one that hangs keeps a thread. */
export function requestProbes(child: ChildProcess, everyMs: number, onResponse: () => void): Disposable {
  const timer = setTimeout(() => child.connected && child.send(messages.request, () => undefined), everyMs)
  const onMessage = (message: unknown) => {
    if (message === messages.responded) onResponse()
    timer.refresh()
  }
  child.on('message', onMessage)
  return {
    [Symbol.dispose]() {
      child.off('message', onMessage)
      clearTimeout(timer)
    },
  }
}

/** The side of `backpack backup`. */
export function serveProbes({ responds }: Target): Disposable {
  const probe = async () => {
    const message = (await responds()) ? messages.responded : messages.failed
    process.send?.(message, undefined, undefined, () => undefined)
  }
  const onMessage = (message: unknown) => {
    if (message === messages.request) void probe()
  }
  process.on('message', onMessage)
  return { [Symbol.dispose]: () => void process.off('message', onMessage) }
}
