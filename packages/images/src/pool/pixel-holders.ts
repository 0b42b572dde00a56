// Sends the variants of a photo to the worker that has its pixels, or is decoding them. Pure.
//
// A job waits for a busy worker about as long as a decode of its own would take. So it loses at most that time again, even if that
// worker is occupied with a slow image.
import { isUrgent, type Priority } from './priority.js'
import type { Worker } from './worker.js'

/** A worker that is generating the variants of the same photo is soon ready for the next one. */
const siblingsMs = 2_000
const patienceMsMax = 10_000

/** Of one client's jobs, the one with the lowest rank begins first. */
const ranks = { upload: 0, keptInFreeWorker: 1, other: 2, keptInBusyWorker: 3, notNow: Infinity }

export interface BusyWorker {
  readonly worker: Pick<Worker, 'kept' | 'decodedAtMs'>
  readonly priority: Priority
  readonly begunAtMs: number
}

/** Returns the function that ranks a job which has been waiting since `sinceMs`. */
export function rankByPixels(
  free: readonly Pick<Worker, 'kept'>[],
  busy: readonly BusyWorker[],
  nowMs: number,
): (priority: Priority, sinceMs: number) => number {
  const inFree = new Set(free.flatMap(({ kept }) => [...kept.keys()]))
  const decoding = new Set<string | undefined>()
  const inBusy = new Map<string, { readonly keptAtMs: number; readonly patienceMs: number }>()
  for (const { worker, priority, begunAtMs } of busy) {
    if (worker.decodedAtMs < begunAtMs && nowMs - begunAtMs < patienceMsMax) decoding.add(priority.photoId)
    for (const [id, { keptAtMs, decodeMs }] of worker.kept) {
      const isSibling = id === priority.photoId && isUrgent(priority)
      inBusy.set(id, {
        keptAtMs,
        patienceMs: Math.min(Math.max(decodeMs, isSibling ? siblingsMs : 0), patienceMsMax),
      })
    }
  }
  return ({ photoId, kind }, sinceMs) => {
    if (kind === 'upload') return ranks.upload
    if (photoId === undefined) return ranks.other
    if (inFree.has(photoId)) return ranks.keptInFreeWorker
    if (decoding.has(photoId)) return ranks.notNow
    const held = inBusy.get(photoId)
    if (held === undefined) return ranks.other
    const isPatient = kind !== 'read' || nowMs < Math.max(sinceMs, held.keptAtMs) + held.patienceMs
    return isPatient ? ranks.notNow : ranks.keptInBusyWorker
  }
}
