// The tasks of a local queue, in memory. Each target has ready tasks, in the order of their arrival, and waiting tasks. Those
// wait for their backoff or for the end of a lease.
import type { Addressed, QueueFigures } from '../replication-queue.js'

export interface LocalTask<Item> extends Waiting {
  /** A number is never used again. */
  readonly number: number
  readonly id: string
  readonly task: Item
  readonly queuedAtMs: number
  attempts: number
}

interface Target<Item> {
  readonly ready: Set<LocalTask<Item>>
  readonly waiting: DueHeap<LocalTask<Item>>
  /** The waiting tasks that somebody has claimed. */
  readonly leased: Set<LocalTask<Item>>
  /** How many of its tasks have each path. */
  readonly paths: Map<string | undefined, number>
  pausedUntilMs: number
}

export interface TakeOptions {
  readonly limit: number
  readonly leaseMs: number
  readonly exceptTo: readonly string[]
  readonly nowMs: number
  readonly random: () => number
}

export interface Waiting {
  dueMs: number
  /** The position in the heap, or -1 outside a heap. Only the heap changes it. */
  heapAt: number
}

export class LocalTasks<Item extends Addressed> {
  readonly #targets = new Map<string, Target<Item>>()
  /** By number, the oldest first. */
  readonly #byNumber = new Map<number, LocalTask<Item>>()
  readonly #byId = new Map<string, LocalTask<Item>>()

  get size(): number {
    return this.#byNumber.size
  }

  all(): Iterable<LocalTask<Item>> {
    return this.#byNumber.values()
  }

  has(number: number): boolean {
    return this.#byNumber.has(number)
  }

  find(id: string): LocalTask<Item> | undefined {
    return this.#byId.get(id)
  }

  countFor(to: string): number {
    const target = this.#targets.get(to)
    return target === undefined ? 0 : target.ready.size + target.waiting.size
  }

  hasPath(to: string, path: string): boolean {
    return this.#targets.get(to)?.paths.has(path) === true
  }

  /** The new task is ready at once. */
  add(fields: Pick<LocalTask<Item>, 'number' | 'id' | 'task' | 'queuedAtMs' | 'attempts'>): void {
    const added: LocalTask<Item> = { ...fields, dueMs: 0, heapAt: -1 }
    this.#byNumber.set(added.number, added)
    this.#byId.set(added.id, added)
    this.#targetOf(added.task.to).ready.add(added)
    this.#countPath(added.task, 1)
  }

  /** Returns the removed task. */
  remove(number: number): LocalTask<Item> | undefined {
    const removed = this.#byNumber.get(number)
    if (removed === undefined) return undefined
    this.#byNumber.delete(number)
    this.#byId.delete(removed.id)
    this.#takeOut(removed)
    this.#countPath(removed.task, -1)
    return removed
  }

  fail(number: number, attempts: number): void {
    const failed = this.#byNumber.get(number)
    if (failed !== undefined) failed.attempts = attempts
  }

  /** The task waits until `dueMs`. Its lease ends. */
  delay(delayed: LocalTask<Item>, dueMs: number): void {
    const target = this.#takeOut(delayed)
    delayed.dueMs = dueMs
    target.waiting.add(delayed)
  }

  renew(leased: LocalTask<Item>, untilMs: number): void {
    const { task } = leased
    if (!this.#targetOf(task.to).leased.has(leased) || leased.dueMs >= untilMs) return
    this.delay(leased, untilMs)
    this.#targetOf(task.to).leased.add(leased)
  }

  unpause(to: string): void {
    this.#targetOf(to).pausedUntilMs = 0
  }

  /** Until `untilMs` no task of the target is taken. The leases of its tasks end. */
  pause(to: string, untilMs: number): void {
    const target = this.#targetOf(to)
    target.pausedUntilMs = untilMs
    for (const leased of [...target.leased]) this.delay(leased, untilMs)
  }

  /**
   * Takes ready tasks with a lease. First each target contributes its share, in random order. Then targets that have more fill the
   * rest.
   */
  take({ limit, leaseMs, exceptTo, nowMs, random }: TakeOptions): LocalTask<Item>[] {
    // A target that was removed gets no further task.
    for (const [to, { pausedUntilMs }] of this.#targets)
      if (pausedUntilMs <= nowMs && this.countFor(to) === 0) this.#targets.delete(to)
    const open = [...this.#targets]
      .filter(([to, { pausedUntilMs }]) => pausedUntilMs <= nowMs && !exceptTo.includes(to))
      .map(([, target]) => target)
      .filter((target) => {
        wake(target, nowMs)
        return target.ready.size > 0
      })
    shuffle(open, random)
    const taken: LocalTask<Item>[] = []
    for (const share of [Math.ceil(limit / Math.max(1, open.length)), limit]) {
      for (const target of open) this.#takeFrom(target, Math.min(share, limit - taken.length), taken)
    }
    for (const each of taken) {
      each.dueMs = nowMs + leaseMs
      const target = this.#targetOf(each.task.to)
      target.waiting.add(each)
      target.leased.add(each)
    }
    return taken
  }

  counts(
    nowMs: number,
  ): Pick<QueueFigures, 'due' | 'delayed' | 'leased' | 'total' | 'oldestAgeMs' | 'byTarget'> {
    let due = 0
    let leased = 0
    const byTarget: Record<string, number> = {}
    for (const [to, target] of this.#targets) {
      wake(target, nowMs)
      const count = target.ready.size + target.waiting.size
      if (count > 0) byTarget[to] = count
      if (target.pausedUntilMs <= nowMs) due += target.ready.size
      leased += target.leased.size
    }
    const total = this.size
    const [oldest] = this.#byNumber.values()
    const oldestAgeMs = oldest === undefined ? 0 : Math.max(0, nowMs - oldest.queuedAtMs)
    return { due, delayed: total - due - leased, leased, total, oldestAgeMs, byTarget }
  }

  #takeFrom({ ready }: Target<Item>, count: number, taken: LocalTask<Item>[]): void {
    let left = count
    for (const each of ready) {
      if (left-- <= 0) return
      ready.delete(each)
      taken.push(each)
    }
  }

  #countPath({ to, path }: Item, change: 1 | -1): void {
    const { paths } = this.#targetOf(to)
    const count = (paths.get(path) ?? 0) + change
    if (count === 0) paths.delete(path)
    else paths.set(path, count)
  }

  #takeOut(task: LocalTask<Item>): Target<Item> {
    const target = this.#targetOf(task.task.to)
    target.ready.delete(task)
    target.leased.delete(task)
    target.waiting.remove(task)
    return target
  }

  #targetOf(to: string): Target<Item> {
    const known = this.#targets.get(to)
    if (known !== undefined) return known
    const target: Target<Item> = {
      ready: new Set(),
      waiting: new DueHeap(),
      leased: new Set(),
      paths: new Map(),
      pausedUntilMs: 0,
    }
    this.#targets.set(to, target)
    return target
  }
}

/** Makes the tasks ready that have waited long enough. */
function wake<Item>(target: Target<Item>, nowMs: number): void {
  while (true) {
    const { first } = target.waiting
    if (first === undefined || first.dueMs > nowMs) return
    target.waiting.remove(first)
    target.leased.delete(first)
    target.ready.add(first)
  }
}

function shuffle<T>(items: T[], random: () => number): void {
  for (let at = items.length - 1; at > 0; at--) {
    const other = Math.floor(random() * (at + 1))
    ;[items[at], items[other]] = [items[other] as T, items[at] as T]
  }
}

/** A binary heap of items that wait for a time. Each item knows its position, so that it can be removed from the middle. */
export class DueHeap<Item extends Waiting> {
  readonly #items: Item[] = []

  get size(): number {
    return this.#items.length
  }

  /** The item that is due first. */
  get first(): Item | undefined {
    return this.#items[0]
  }

  add(item: Item): void {
    this.#items.push(item)
    this.#siftUp(item, this.#items.length - 1)
  }

  remove(item: Item): void {
    const at = item.heapAt
    if (at === -1) return
    item.heapAt = -1
    const last = this.#items.pop() as Item
    if (last === item) return
    this.#siftUp(last, at)
    this.#siftDown(last, last.heapAt)
  }

  #siftUp(item: Item, from: number): void {
    let at = from
    while (at > 0) {
      const above = (at - 1) >> 1
      const parent = this.#items[above] as Item
      if (parent.dueMs <= item.dueMs) break
      this.#put(parent, at)
      at = above
    }
    this.#put(item, at)
  }

  #siftDown(item: Item, from: number): void {
    let at = from
    while (true) {
      const left = this.#items[2 * at + 1]
      const right = this.#items[2 * at + 2]
      const sooner = right !== undefined && left !== undefined && right.dueMs < left.dueMs ? right : left
      if (sooner === undefined || sooner.dueMs >= item.dueMs) break
      const below = sooner.heapAt
      this.#put(sooner, at)
      at = below
    }
    this.#put(item, at)
  }

  #put(item: Item, at: number): void {
    this.#items[at] = item
    item.heapAt = at
  }
}
