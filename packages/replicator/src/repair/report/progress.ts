// Counts what a repair finds at each node, and estimates how much is left.
import type { NodeDifferences, Task } from '@backpack/cluster-model'
import { nameOfPath } from '@backpack/protocol'
import { ProgressMeter } from '@backpack/system'
import type { Listing } from '../compare/compare-names.js'

export interface RepairCounts {
  readonly copied: number
  readonly deleted: number
  readonly failed: number
}

/** Damaged photos that a store knows of, by server. A store lists only some of them. */
export type KnownDamage = ReadonlyMap<string, { readonly count: number; readonly names: ReadonlySet<string> }>

export interface RepairFigures {
  readonly phase: 'comparing' | 'copying'
  readonly done: number
  readonly total: number
  readonly restMs: number | undefined
  readonly nodes: Record<string, NodeDifferences>
}

interface Slice {
  readonly names: number
}

type Kind = 'missing' | 'extra' | 'different' | 'damaged'

export class RepairProgress {
  readonly startedAtMs = Date.now()
  /** The counts of the running repair. */
  counts: RepairCounts = { copied: 0, deleted: 0, failed: 0 }
  readonly #damage: KnownDamage
  readonly #nodes = new Map<string, Record<Kind, number>>()
  #phase: RepairFigures['phase'] = 'comparing'
  /** How many names are expected to differ, and how many of them were listed. */
  #names = 0
  #namesListed = 0
  #found = 0
  readonly #meter = new ProgressMeter()

  constructor(nodeIds: Iterable<string>, damage: KnownDamage = new Map()) {
    this.#damage = damage
    for (const id of nodeIds) this.#nodes.set(id, { missing: 0, extra: 0, different: 0, damaged: 0 })
  }

  /** Call this when the digests were compared. */
  planned(slices: readonly Slice[]): void {
    for (const { names } of slices) this.#names += names
    if (slices.length === 0) return
    this.#phase = 'copying'
    this.#meter.note(this.#done(), this.#found)
  }

  /** Call this for each slice, before anything is copied. */
  listed({ names }: Slice, tasks: readonly Task[], listings: ReadonlyMap<string, Listing>): void {
    this.#namesListed += names
    this.#found += tasks.length
    for (const task of tasks) {
      const differences = this.#nodes.get(task.to)
      const kind = this.#kindOf(task, listings.get(task.to))
      if (differences !== undefined && kind !== undefined) differences[kind]++
    }
  }

  /** Call this when the copying has ended. The comparison with other shards follows, and must not look like a copy that stands still. */
  copied(): void {
    this.#meter.note(this.#done(), this.#done())
    this.#phase = 'comparing'
  }

  figures(): RepairFigures {
    const done = this.#done()
    const isPartly = this.#namesListed > 0 && this.#namesListed < this.#names
    const total = isPartly ? Math.round((this.#found * this.#names) / this.#namesListed) : this.#found
    if (this.#phase === 'copying') this.#meter.note(done, total)
    return {
      phase: this.#phase,
      done,
      total: Math.max(done, total),
      restMs: this.#meter.remainingMs,
      nodes: Object.fromEntries([...this.#nodes].map(([id, found]) => [id, this.#withDamage(id, found)])),
    }
  }

  #done(): number {
    const { copied, deleted, failed } = this.counts
    return copied + deleted + failed
  }

  /** Undefined if only a tombstone is missing: then the node has the right photos. */
  #kindOf({ op, path, to }: Task, listing: Listing | undefined): Kind | undefined {
    const name = nameOfPath(path) ?? path
    const present = listing?.get(name)
    if (present !== undefined && !present.tombstone) return op === 'delete' ? 'extra' : 'different'
    if (this.#damage.get(to)?.names.has(name) === true) return 'damaged'
    return op === 'delete' ? undefined : 'missing'
  }

  /** A damaged photo is not listed, so it looks like a missing one if the store did not name it. */
  #withDamage(id: string, found: Readonly<Record<Kind, number>>): NodeDifferences {
    const known = this.#damage.get(id)
    if (known === undefined || known.count <= known.names.size) return { ...found }
    const damaged = Math.min(known.count, found.missing + found.damaged)
    return { ...found, damaged, missing: found.missing + found.damaged - damaged }
  }
}
