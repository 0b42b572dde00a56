// Keeps a response alive if its next chunk takes long. An empty line every second shows that the work continues.
import { withinHeartbeat } from '@backpack/http-server'

const heartbeat = Buffer.from('\n')

/** Yields what `make` yields. The signal is aborted when nobody wants the rest. */
export async function* withHeartbeat(
  make: (signal: AbortSignal) => AsyncGenerator<Buffer, void, undefined>,
): AsyncGenerator<Buffer, void, undefined> {
  const abort = new AbortController()
  const chunks = make(abort.signal)
  let next: Promise<IteratorResult<Buffer, void>> | undefined
  try {
    while (true) {
      next ??= chunks.next()
      const result = await withinHeartbeat(next)
      if (result === undefined) {
        yield heartbeat
        continue
      }
      next = undefined
      if (result.done === true) return
      yield result.value
    }
  } finally {
    abort.abort(new Error('Nobody reads the answer any more'))
    next?.catch(() => undefined)
    await chunks.return().catch(() => undefined)
  }
}
