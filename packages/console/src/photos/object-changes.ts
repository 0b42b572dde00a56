// Deletes and restores objects, and tells the open folder about such changes.
import { notify } from '../components/notices.js'
import { postJson, send } from '../server/requests.js'
import { pathOf } from '../server/signing.js'

/** A very large store has to search for the deleted version. */
const restoreTimeoutMs = 300_000

export const objectChanges = new EventTarget()

export function announceChange(): void {
  objectChanges.dispatchEvent(new Event('change'))
}

export async function deleteObject(bucket: string, key: string): Promise<void> {
  await send('DELETE', pathOf(bucket, key))
  notify(`Deleted ${key}`, { undo: () => restoreObject(bucket, key) })
  announceChange()
}

export async function restoreObject(bucket: string, key: string): Promise<void> {
  await postJson('undelete', {}, { query: { bucket, key }, timeoutMs: restoreTimeoutMs })
  notify(`Restored ${key}`)
  announceChange()
}
