// A process that has missed a change of the configuration, for example during a pause, learns of it from the stores in the middle of a
// request. It then goes on with the new configuration, so it must check the sender's right again: before a write is sent, and before the
// result of a read is returned. See docs/design/protocol.md#configuration-versions.
import { Readable } from 'node:stream'
import type { Core } from '../../core/index.js'
import type { ApiResponse } from '../common/messages.js'

/** Call it right after `check` has passed. The result repeats the check if the configuration has changed since. */
export function checkedAgain(core: Pick<Core, 'snapshot'>, check: () => unknown): () => void {
  let checked = core.snapshot()
  return () => {
    const snapshot = core.snapshot()
    if (snapshot === checked) return
    check()
    checked = snapshot
  }
}

/** Returns the response of a read, or discards it and throws what `authorize` throws. */
export function ifAuthorized<Response extends ApiResponse>(
  response: Response,
  authorize: () => void,
): Response {
  try {
    authorize()
    return response
  } catch (error) {
    if (response.body instanceof Readable) response.body.on('error', () => undefined).destroy()
    throw error
  }
}
