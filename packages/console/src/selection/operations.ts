// Deletes, restores, moves, publishes, withdraws and downloads a selection. The server takes one batch at a time.
import { listPage } from '../server/objects.js'
import type { Entry } from '../server/page.js'
import { linkTo, longTimeoutMs, postJson, postSearch } from '../server/requests.js'
import type { DeletedBatch, LeftPrivate, Move, MovedBatch, Restored, Selection } from '../server/responses.js'
import { hashOf } from '../server/signing.js'
import { offerToPublish, sendAcls } from './access.js'
import { startTask, type Task } from './tasks.js'

/** A selection whose objects are known with their sizes. */
export interface Target {
  readonly bucket: string
  readonly folder: string
  /** Entries without an `object` stand for everything that begins with their key. */
  readonly entries: readonly Entry[]
}

/** Small enough for progress and cancellation within seconds. */
const batchObjectsMax = 200
const batchBytesMax = 256 * 1024 ** 2
const formSeconds = 60

export function selectionOf({ folder, entries }: Target): Selection {
  const names = (isObject: boolean) =>
    entries.flatMap(({ key, object }) => (Boolean(object) === isObject ? key.slice(folder.length) : []))
  return { folder, keys: names(true), prefixes: names(false) }
}

export function deleteAll(target: Target): void {
  const query = { bucket: target.bucket }
  startTask('delete', async (task) => {
    let fromMs: number | undefined
    for await (const batch of batchesOf(target, task, Number.POSITIVE_INFINITY)) {
      const { count, problems, ...period } = await postJson<DeletedBatch>(
        'delete',
        { keys: batch },
        { query },
      )
      const whole = { fromMs: (fromMs ??= period.fromMs), untilMs: period.untilMs }
      task.advance(count, problems)
      if (task.done > 0) task.undo = () => restoreAll(target, whole)
    }
  })
}

/** Restores what was deleted within the period. Without an end, it restores whatever is deleted now. */
export function restoreAll(target: Target, period: { fromMs: number; untilMs?: number }): void {
  const body = { selection: selectionOf(target), ...period }
  startTask('restore', async (task) => {
    const left = new Map<string, LeftPrivate>()
    let unnamed = 0
    for (let isComplete = false; !isComplete && !task.isCancelled;) {
      const result = await postSearch<Restored>('restore', target.bucket, body)
      Object.assign(task, { problems: result.problems, problemCount: result.problemCount })
      task.total = task.done + result.total
      task.advance(result.count)
      const { leftPrivate = [], keptPrivate = 0 } = result
      for (const each of leftPrivate) left.set(each.key, left.get(each.key) ?? each)
      unnamed += keptPrivate - leftPrivate.length
      // Without progress, what remains can no longer be restored.
      isComplete = result.isComplete || result.count === 0
    }
    offerToPublish(target.bucket, [...left.values()], left.size + unnamed)
  })
}

export function setAllAcls(target: Target, isPublic: boolean): void {
  startTask(isPublic ? 'publish' : 'withdraw', async (task) => {
    for await (const batch of batchesOf(target, task, batchBytesMax)) {
      const objects = batch.map((key) => ({ key }))
      await sendAcls(target.bucket, objects, task)
    }
  })
}

/** Replaces the start `from` of every key by `to`. */
export function moveAll(target: Target, from: string, to: string): void {
  const { bucket } = target
  startTask('move', async (task) => {
    const reversals: Move[][] = []
    const written = new Set<string>()
    for await (const batch of batchesOf(target, task, batchBytesMax)) {
      // When a/a/ moves up, a/a/a/x becomes a/a/x, which the listing may still reach.
      const moves = batch.flatMap((key) => (written.has(key) ? [] : { key, to: to + key.slice(from.length) }))
      const moved = await sendMoves(bucket, moves, task)
      for (const { key } of moved) written.add(key)
      reversals.unshift([...moved])
      if (task.done > 0) task.undo = () => moveBack(bucket, reversals)
    }
  })
}

function moveBack(bucket: string, batches: readonly (readonly Move[])[]): void {
  startTask('move', async (task) => {
    task.total = batches.reduce((sum, { length }) => sum + length, 0)
    for (const moves of batches) if (!task.isCancelled) await sendMoves(bucket, moves, task)
  })
}

async function sendMoves(bucket: string, moves: readonly Move[], task: Task): Promise<readonly Move[]> {
  const sent = { query: { bucket }, timeoutMs: longTimeoutMs }
  const { reversals, problems } = await postJson<MovedBatch>('move', { moves }, sent)
  task.advance(reversals.length, problems)
  return reversals
}

/** The browser shows the progress, and can cancel it. An error appears in a new tab. */
export function downloadAll(target: Target): void {
  const value = JSON.stringify(selectionOf(target))
  const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone
  const query = { bucket: target.bucket, sha256: hashOf(value), zone }
  const action = linkTo(`${location.pathname}/archive`, query, formSeconds, 'POST')
  const form = Object.assign(document.createElement('form'), { method: 'POST', target: '_blank', action })
  form.append(Object.assign(document.createElement('input'), { type: 'hidden', name: 'selection', value }))
  document.body.appendChild(form).submit()
  form.remove()
}

/** Counts the objects, and then yields their keys until the task is cancelled. */
async function* batchesOf(target: Target, task: Task, bytesMax: number): AsyncGenerator<string[]> {
  let total = 0
  for await (const _ of objectsOf(target, task)) total++
  task.total = total
  task.advance(0)
  let batch = [] as string[]
  let bytes = 0
  for await (const { key, object } of objectsOf(target, task)) {
    bytes += object?.sizeBytes ?? 0
    if (batch.push(key) < batchObjectsMax && bytes < bytesMax) continue
    yield batch
    ;[batch, bytes] = [[], 0]
  }
  if (batch.length > 0 && !task.isCancelled) yield batch
}

async function* objectsOf({ bucket, entries }: Target, task: Task): AsyncGenerator<Entry> {
  for (const entry of entries) {
    let token: string | undefined
    do {
      const page = entry.object
        ? { entries: [entry] }
        : await listPage(bucket, entry.key, token, { isDeep: true })
      for (const object of page.entries) {
        if (task.isCancelled) return
        yield object
      }
      token = 'next' in page ? page.next : undefined
    } while (token !== undefined)
  }
}
