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
  /** What the entries stand for, but is not selected. */
  readonly except?: readonly Entry[]
}

interface Period {
  readonly fromMs: number
  readonly untilMs?: number
}

/** Small enough for progress and cancellation within seconds. */
const batchObjectsMax = 200
const batchBytesMax = 256 * 1024 ** 2
const formSeconds = 60
const clockMarginMs = 100

export function selectionOf({ folder, entries, except = [] }: Target): Selection {
  function split(all: readonly Entry[]): Pick<Selection, 'keys' | 'prefixes'> {
    const names = (isObject: boolean) =>
      all.flatMap(({ key, object }) => (Boolean(object) === isObject ? key.slice(folder.length) : []))
    return { keys: names(true), prefixes: names(false) }
  }
  return { folder, ...split(entries), except: split(except) }
}

export function deleteAll(target: Target): void {
  const send = (keys: string[]) =>
    postJson<DeletedBatch>('delete', { keys }, { query: { bucket: target.bucket } })
  startTask('delete', async (task) => {
    let fromMs: number | undefined
    for await (const batch of batchesOf(target, task, Number.POSITIVE_INFINITY)) {
      const sentAtMs = Date.now() - clockMarginMs
      // Without a response, the period is that since the request. An empty batch tells the server's time.
      async function sinceSent(): Promise<Period> {
        const { untilMs } = await send([])
        return { fromMs: fromMs ?? untilMs - (Date.now() - sentAtMs), untilMs }
      }
      const cover = () => (task.undo = () => restoreAll(target, sinceSent))
      const result = await task.track(batch.length, send(batch.map(({ key }) => key)), cover)
      const whole = { fromMs: (fromMs ??= result.fromMs), untilMs: result.untilMs }
      task.unchanged += result.unchanged
      task.advance(result.count, result.problems)
      if (task.done > 0) task.undo = () => restoreAll(target, async () => whole)
    }
  })
}

/** Restores what was deleted within the period. Without an end, it restores whatever is deleted now. A function makes it an undo. */
export function restoreAll(target: Target, period: Period | (() => Promise<Period>)): void {
  startTask('restore', async (task) => {
    // An undo that fails is offered again.
    if (typeof period === 'function') task.undo = () => restoreAll(target, period)
    const body = {
      selection: selectionOf(target),
      ...(typeof period === 'function' ? await period() : period),
    }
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
    task.undo = undefined
    offerToPublish(target.bucket, [...left.values()], left.size + unnamed)
  })
}

export function setAllAcls(target: Target, isPublic: boolean): void {
  startTask(isPublic ? 'publish' : 'withdraw', async (task) => {
    for await (const batch of batchesOf(target, task, batchBytesMax)) {
      const objects = batch.map(({ key }) => ({ key }))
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
      const fresh = batch.filter(({ key }) => !written.has(key))
      const newKeyOf = (key: string) => to + key.slice(from.length)
      const moves = fresh.map(({ key }) => ({ key, to: newKeyOf(key) }))
      const moved = await sendMoves(bucket, moves, task, () => {
        reversals.unshift(
          fresh.map(({ key, object }) => ({ key: newKeyOf(key), to: key, ifMovedEtag: object?.etag })),
        )
        task.undo = () => moveBack(bucket, reversals)
      })
      for (const { key } of moved) written.add(key)
      reversals.unshift([...moved])
      if (task.done > 0) task.undo = () => moveBack(bucket, reversals)
    }
  })
}

function moveBack(bucket: string, batches: readonly (readonly Move[])[]): void {
  startTask('move', async (task) => {
    task.total = batches.reduce((sum, { length }) => sum + length, 0)
    for (const [at, moves] of batches.entries()) {
      // An undo that fails is offered again.
      task.undo = () => moveBack(bucket, batches.slice(at))
      if (task.isCancelled) return
      await sendMoves(bucket, moves, task)
    }
    task.undo = undefined
  })
}

async function sendMoves(
  bucket: string,
  moves: readonly Move[],
  task: Task,
  onUncertain?: () => void,
): Promise<readonly Move[]> {
  const sent = { query: { bucket }, timeoutMs: longTimeoutMs }
  const { reversals, problems } = await task.track(
    moves.length,
    postJson<MovedBatch>('move', { moves }, sent),
    onUncertain,
  )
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

/** Counts the objects, and then yields them until the task is cancelled. */
async function* batchesOf(target: Target, task: Task, bytesMax: number): AsyncGenerator<Entry[]> {
  let total = 0
  for await (const _ of objectsOf(target, task)) total++
  task.total = total
  task.advance(0)
  let batch = [] as Entry[]
  let bytes = 0
  for await (const entry of objectsOf(target, task)) {
    bytes += entry.object?.sizeBytes ?? 0
    if (batch.push(entry) < batchObjectsMax && bytes < bytesMax) continue
    yield batch
    ;[batch, bytes] = [[], 0]
  }
  if (batch.length > 0 && !task.isCancelled) yield batch
}

async function* objectsOf({ bucket, entries, except = [] }: Target, task: Task): AsyncGenerator<Entry> {
  const isExcepted = ({ key }: Entry) =>
    except.some((each) => (each.object ? key === each.key : key.startsWith(each.key)))
  for (const entry of entries) {
    let token: string | undefined
    do {
      const page = entry.object
        ? { entries: [entry] }
        : await listPage(bucket, entry.key, token, { isDeep: true })
      for (const object of page.entries) {
        if (task.isCancelled) return
        if (!isExcepted(object)) yield object
      }
      token = 'next' in page ? page.next : undefined
    } while (token !== undefined)
  }
}
