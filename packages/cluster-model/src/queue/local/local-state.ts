// The state of a local queue in memory: tasks, parked tasks, and nodes that need a repair. Every persistent change is a record in
// the log. Applying a record is idempotent. So a copy of the state may overlap with the records after it.
import { isTask, type TaskCodec } from '../task-codec.js'
import { LocalTasks } from './local-tasks.js'
import type { Addressed } from '../replication-queue.js'
import type { LogRecord } from './task-log-format.js'

export interface LocalParked<Item> {
  readonly number: number
  readonly id: string
  readonly task: Item
  readonly reason: string
  readonly parkedAtMs: number
}

export class LocalState<Item extends Addressed> {
  readonly codec: TaskCodec<Item>
  readonly tasks = new LocalTasks<Item>()
  /** By id, in the order in which they were parked. */
  readonly parked = new Map<string, LocalParked<Item>>()
  /** The nodes that need a repair, and since when. Tasks for them are not stored. */
  readonly needsRepair = new Map<string, number>()
  /** The nodes whose repair has begun, and since when they needed it. */
  readonly repairing = new Map<string, number>()
  readonly #parkedNumbers = new Map<number, LocalParked<Item>>()
  #lastNumber = 0

  constructor(codec: TaskCodec<Item>) {
    this.codec = codec
  }

  /** About how many records it takes to rebuild this state. */
  get size(): number {
    return this.tasks.size + 2 * this.parked.size + this.needsRepair.size + this.repairing.size
  }

  nextNumber(): number {
    return ++this.#lastNumber
  }

  /** The record that a node needs a repair. Tasks for it are no longer stored. */
  needRepair(to: string, nowMs: number): LogRecord {
    return this.#repairOf(to, { needsRepairMs: Math.min(this.needsRepair.get(to) ?? nowMs, nowMs) })
  }

  /** The record that the repair of a node begins. Tasks for it are stored again. */
  beginRepair(to: string): LogRecord {
    const times = [this.repairing.get(to), this.needsRepair.get(to)].filter((time) => time !== undefined)
    return this.#repairOf(to, { needsRepairMs: 0, repairingMs: times.length === 0 ? 0 : Math.min(...times) })
  }

  /** The record that the repair of a node has ended. The node may need another one by then. */
  endRepair(to: string): LogRecord {
    return this.#repairOf(to, { repairingMs: 0 })
  }

  apply(record: LogRecord): void {
    switch (record[0]) {
      case 'add':
        return this.#add(record[1], record[2], record[3])
      case 'done':
        this.tasks.remove(record[1])
        return
      case 'failed':
        return this.tasks.fail(record[1], record[2])
      case 'parked':
        return this.#park(record[1], record[2], record[3])
      case 'retried':
        return this.#retry(record[1], record[2])
      case 'repair':
        setTime(this.needsRepair, record[1], record[2])
        setTime(this.repairing, record[1], record[3])
    }
  }

  /** The state at the moment when the first record is read. Other records may be applied during the reading. */
  *records(): Generator<LogRecord> {
    // Copies both lists, because a task may move from one to the other during the reading.
    const parked = [...this.parked.values()]
    const tasks = [...this.tasks.all()]
    for (const to of new Set([...this.needsRepair.keys(), ...this.repairing.keys()]))
      yield this.#repairOf(to, {})
    for (const { number, id, reason, parkedAtMs } of parked) {
      yield ['add', number, parkedAtMs, id]
      yield ['parked', number, parkedAtMs, reason]
    }
    for (const { number, id, queuedAtMs, attempts } of tasks) {
      yield ['add', number, queuedAtMs, id]
      if (attempts > 0) yield ['failed', number, attempts]
    }
  }

  #add(number: number, queuedAtMs: number, id: string): void {
    this.#lastNumber = Math.max(this.#lastNumber, number)
    const task = this.codec.decode(id)
    if (this.tasks.has(number) || this.#parkedNumbers.has(number) || !isTask(task)) return
    this.#forgetOlder(id)
    this.tasks.add({ number, id, task, queuedAtMs, attempts: 0 })
  }

  /**
   * Records that overlap with a copy may add a task under an old number that was closed since. The current entry can be removed:
   * its own record follows.
   */
  #forgetOlder(id: string): void {
    const older = this.tasks.find(id)
    if (older !== undefined) this.tasks.remove(older.number)
    const parked = this.parked.get(id)
    if (parked === undefined) return
    this.parked.delete(id)
    this.#parkedNumbers.delete(parked.number)
  }

  #park(number: number, parkedAtMs: number, reason: string): void {
    const found = this.tasks.remove(number)
    if (found === undefined) return
    const parked = { number, id: found.id, task: found.task, reason, parkedAtMs }
    this.parked.set(found.id, parked)
    this.#parkedNumbers.set(number, parked)
  }

  #retry(number: number, queuedAtMs: number): void {
    const found = this.#parkedNumbers.get(number)
    if (found === undefined) return
    this.#parkedNumbers.delete(number)
    this.parked.delete(found.id)
    this.tasks.add({ number, id: found.id, task: found.task, queuedAtMs, attempts: 0 })
  }

  #repairOf(to: string, change: { needsRepairMs?: number; repairingMs?: number }): LogRecord {
    const { needsRepairMs = this.needsRepair.get(to), repairingMs = this.repairing.get(to) } = change
    return ['repair', to, needsRepairMs ?? 0, repairingMs ?? 0]
  }
}

function setTime(times: Map<string, number>, to: string, sinceMs: number): void {
  if (sinceMs === 0) times.delete(to)
  else times.set(to, sinceMs)
}
