// Runs simulated processes in one thread, on a virtual clock. An event belongs to one process, and so do all promise callbacks that
// follow from it: Node runs those before the next immediate, and each immediate runs one event.
import { setImmediate as realImmediate } from 'node:timers'
import { DueHeap } from '../../../../packages/cluster-model/src/queue/local/local-tasks.js'
import { SeededRandom } from '../../../src/helpers/seeded-random.js'

/** In the order in which Node runs the events that have piled up during a pause. */
const phases = ['timer', 'io', 'immediate'] as const
export type Phase = (typeof phases)[number]

export interface SimulatedEvent {
  readonly process: SimulatedProcess
  readonly phase: Phase
  work: (() => void) | undefined
  dueMs: number
  heapAt: number
}

/** Added for each earlier event, so that events with the same delay keep their order. */
const tieBreakMs = 1e-9
const eventsPerTurn = 200

/** The scheduler of the seed that is playing. */
export let scheduler: Scheduler

export class SimulatedProcess {
  readonly name: string
  readonly pid: number
  readonly startedAtMs = scheduler.nowMs
  /** Each process has its own, so that a change in one process shifts no draw of another. */
  readonly random: SeededRandom
  /** The instances of the modules that keep state. */
  readonly modules = new Map<unknown, unknown>()
  readonly onKill = new Set<() => void>()
  isAlive = true
  readonly held: SimulatedEvent[] = []
  pauses = 0

  constructor(name: string) {
    this.name = name
    this.pid = ++scheduler.processCount
    this.random = scheduler.randomFor(name)
  }

  /** Runs the work as an event of this process. */
  run(work: () => void, afterMs = 0): void {
    scheduler.add(this, 'io', afterMs, work)
  }

  kill(): void {
    this.isAlive = false
    for (const work of [...this.onKill]) work()
  }

  /** Returns the function that ends the pause. */
  pause(): () => void {
    this.pauses++
    return () => {
      if (--this.pauses > 0) return
      const held = this.held.splice(0)
      for (const phase of phases)
        for (const event of held) if (event.phase === phase) scheduler.queue(event, 0)
    }
  }
}

export class Scheduler {
  nowMs = 0
  processCount = 0
  current!: SimulatedProcess
  /** Plays the faults and the clients. Nothing pauses or kills it. */
  readonly outside: SimulatedProcess
  readonly trace: string[] = []
  /** What the processes have thrown without catching it. */
  readonly crashes: string[] = []
  readonly #seed: number
  readonly #events = new DueHeap<SimulatedEvent>()
  readonly #randomCounts = new Map<string, number>()
  #eventCount = 0

  constructor(seed: number) {
    scheduler = this
    this.#seed = seed
    this.outside = this.current = new SimulatedProcess('outside')
  }

  /** The generator depends only on the seed, the purpose, and how often that purpose was given before. */
  randomFor(purpose: string): SeededRandom {
    const count = (this.#randomCounts.get(purpose) ?? 0) + 1
    this.#randomCounts.set(purpose, count)
    let state = this.#seed
    for (const byte of Buffer.from(`${purpose} ${count}`))
      state = Math.floor(new SeededRandom(state ^ byte).next() * 2 ** 32)
    return new SeededRandom(state)
  }

  note(text: string): void {
    this.trace.push(`${this.nowMs.toFixed(2)} ${this.current.name}: ${text}`)
  }

  add(process: SimulatedProcess, phase: Phase, afterMs: number, work: () => void): SimulatedEvent {
    const event = { process, phase, work, dueMs: 0, heapAt: -1 }
    this.queue(event, afterMs)
    return event
  }

  queue(event: SimulatedEvent, afterMs: number): void {
    event.dueMs = this.nowMs + afterMs + ++this.#eventCount * tieBreakMs
    this.#events.add(event)
  }

  cancel(event: SimulatedEvent): void {
    event.work = undefined
    this.#events.remove(event)
  }

  /** Runs events until `main` has ended, which begins in the process `outside`. Returns false if it has not ended by `untilMs`. */
  async play(main: () => Promise<void>, untilMs: number): Promise<boolean> {
    let isOver = false
    const onCrash = (error: unknown) => this.#noteCrash(error)
    const step = () => isOver || this.#step()
    process.on('unhandledRejection', onCrash)
    this.outside.run(() => {
      void main()
        .catch(onCrash)
        .finally(() => (isOver = true))
    })
    while (!isOver && this.nowMs < untilMs) {
      for (let count = 0; count < eventsPerTurn; count++) realImmediate(step)
      await new Promise(realImmediate)
    }
    process.off('unhandledRejection', onCrash)
    return isOver
  }

  #step(): void {
    const event = this.#events.first
    if (event === undefined) throw new Error('The simulation waits, but no event is left')
    this.#events.remove(event)
    const { process: owner, work } = event
    if (work === undefined || !owner.isAlive) return
    if (owner.pauses > 0) return void owner.held.push(event)
    this.nowMs = event.dueMs
    this.current = owner
    try {
      work()
    } catch (error) {
      this.#noteCrash(error)
    }
  }

  #noteCrash(error: unknown): void {
    this.note(`crashes with ${String(error)}`)
    this.crashes.push(`${this.current.name} has crashed: ${(error as Error).stack ?? String(error)}`)
  }
}
