// Compares rewinds to random times with a reference, while stores are compacted, killed and wiped, and rewinds are killed.
//
// A rewind may call an object unknown and leave it alone, but never give it a wrong state. So that "always unknown" cannot pass, the
// test also tracks since when the history must be complete.
import { faultCount, fullFaults } from '@backpack/test-cluster/fault-count'
import { printedRandom, type SeededRandom } from '@backpack/test-cluster/seeded-random'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { type ModelCluster, modelCluster, nodeIds, shards } from './rewind-model/model-cluster.js'
import { ReferenceBucket } from './rewind-model/reference-bucket.js'

const changesPerStep = 10

test('rewinds give every object its state at that time, or leave it alone as unknown', async () => {
  const random = printedRandom('rewinds')
  const certainty = new Certainty()
  const cluster = await modelCluster((id) => certainty.noteSuspect(id))
  const bucket = new ReferenceBucket(cluster.photos, random)
  const scenario = new Scenario({ cluster, bucket, certainty, random })
  const empty = await bucket.mark()
  await bucket.change(3 * changesPerStep)
  await bucket.rewind({ to: empty, prefix: 'a/', deleteNewer: true }, { isCertain: true })
  for (let rounds = faultCount('rounds of all faults', { short: 1, full: 40 }); rounds > 0; rounds--)
    await scenario.round()
  console.log(Object.fromEntries(bucket.counts))
  const cases = ['restored', 'reverted', 'newer', 'deleted', 'unknown', 'multipart', 'moved']
  if (fullFaults) cases.push('refused')
  expect([...bucket.counts.keys()]).toEqual(expect.arrayContaining(cases))
})

class Scenario {
  readonly #cluster: ModelCluster
  readonly #bucket: ReferenceBucket
  readonly #certainty: Certainty
  readonly #random: SeededRandom

  constructor(given: {
    cluster: ModelCluster
    bucket: ReferenceBucket
    certainty: Certainty
    random: SeededRandom
  }) {
    this.#cluster = given.cluster
    this.#bucket = given.bucket
    this.#certainty = given.certainty
    this.#random = given.random
  }

  /** Each fault once. Those that can cost history come last, so that the others are tested with all of it. */
  async round(): Promise<void> {
    const random = this.#random
    const shuffled = <Item>(items: Item[]) =>
      items
        .map((item) => ({ item, key: random.next() }))
        .sort((a, b) => a.key - b.key)
        .map(({ item }) => item)
    const refilled = random.pick(nodeIds)
    const faults = [
      ...shuffled([
        () => this.#compactAll(),
        () => this.#outage(random.pick(nodeIds)),
        () => this.#killCompaction(random.pick(nodeIds)),
        () => this.#killRewind(),
        () => this.#refill(refilled),
      ]),
      ...shuffled([() => this.#outage(siblingOf(refilled)), () => this.#refill(siblingOf(refilled))]),
      () => this.#dropTrash(random.pick(Object.values(shards))),
    ]
    for (const fault of faults) {
      const before = await this.#bucket.mark()
      await this.#cluster.writeOnlyTo(random.pick(Object.keys(shards)))
      await this.#bucket.change(changesPerStep)
      await this.#cluster.writeOnlyTo(undefined)
      await this.#bucket.change(changesPerStep)
      await fault()
      await this.#bucket.mark()
      await this.#bucket.change(changesPerStep / 2)
      for (const fromMs of [before.atMs, this.#certainty.sinceMs(), 0]) await this.#rewind(fromMs)
      const sinceMs = this.#certainty.sinceMs()
      for (let count = 0; count < 2 && sinceMs > 0; count++)
        await this.#bucket.rewind(this.#bucket.rewindBefore(sinceMs), { isCertain: false })
    }
  }

  async #rewind(fromMs: number, without?: string): Promise<void> {
    const rewind = this.#bucket.randomRewind(fromMs)
    await this.#bucket.rewind(rewind, { isCertain: this.#certainty.sinceMs(without) <= rewind.to.atMs })
  }

  async #settle(): Promise<void> {
    await this.#cluster.settle()
    this.#certainty.noteSettled()
  }

  /** The first compaction moves versions to the trash, and the second must leave them there. */
  async #compactAll(): Promise<void> {
    for (let pass = 0; pass < 2; pass++) {
      await Promise.all([
        ...nodeIds.map((id) => this.#cluster.compact(id)),
        this.#bucket.change(changesPerStep),
      ])
      for (let count = 0; count < 4; count++) await this.#rewind(this.#certainty.sinceMs())
    }
  }

  /** The store is killed among writes. It later receives only the newest version of what it has missed. */
  async #outage(id: string): Promise<void> {
    const store = this.#cluster.store(id)
    await Promise.all([
      delay(this.#random.between(0, 20)).then(() => store.kill()),
      this.#bucket.change(2 * changesPerStep),
    ])
    await this.#rewind(0, id)
    await store.restart()
    this.#certainty.noteAbsent(id)
    await this.#settle()
  }

  async #killCompaction(id: string): Promise<void> {
    const compacting = this.#cluster.compact(id, 100_000).catch(() => undefined)
    await delay(this.#random.between(0, 300))
    await this.#cluster.store(id).restart()
    await compacting
    // Parts are removed in the background, so the store may have missed that.
    this.#certainty.noteAbsent(id)
    await this.#settle()
    await this.#cluster.compact(id)
  }

  async #killRewind(): Promise<void> {
    const rewinder = this.#cluster.startRewinder()
    const rewind = { ...this.#bucket.randomRewind(this.#certainty.sinceMs()), prefix: undefined }
    await this.#bucket.change(2 * changesPerStep)
    rewinder.send({
      toMs: rewind.to.atMs,
      deleteNewer: rewind.deleteNewer,
      doneMax: this.#random.between(1, 4),
    })
    await rewinder.next('ended').catch(() => undefined)
    await rewinder.end()
    await this.#bucket.rewind(rewind, { isCertain: true, isRepeated: true })
    await this.#cluster.endHolds()
    await this.#cluster.repair()
  }

  async #refill(id: string): Promise<void> {
    await this.#cluster.wipe(id)
    this.#certainty.noteSuspect(id)
    await Promise.all([this.#cluster.settle(), this.#bucket.change(changesPerStep)])
    await this.#settle()
  }

  async #dropTrash(ids: readonly string[]): Promise<void> {
    for (const id of ids) {
      await this.#cluster.compactWithoutRetention(id)
      this.#certainty.noteSuspect(id)
      await this.#settle()
      await this.#rewind(0)
    }
  }
}

/** Since when the history must be complete, if the stores and replicators work as they should. */
class Certainty {
  /** `keptMs`: complete with its sibling. `missedMs`: when it last caught up. */
  readonly #nodes = new Map(nodeIds.map((id) => [id, { keptMs: 0, missedMs: 0 }]))
  readonly #suspect = new Set<string>()
  readonly #absent = new Set<string>()

  /** The node has lost its history. */
  noteSuspect(id: string): void {
    this.#suspect.add(id)
  }

  noteAbsent(id: string): void {
    this.#absent.add(id)
  }

  /** Call it when all nodes have caught up. */
  noteSettled(): void {
    const nowMs = Date.now()
    for (const id of this.#absent) {
      const [node, sibling] = [this.#node(id), this.#node(siblingOf(id))]
      // A store merges its gaps, so the sibling must reach back to the first.
      if (node.missedMs > 0) node.keptMs = Math.max(node.keptMs, sibling.keptMs)
      node.missedMs = nowMs
    }
    for (const id of this.#suspect) {
      const sibling = this.#node(siblingOf(id))
      sibling.keptMs = Math.max(sibling.keptMs, sibling.missedMs)
      this.#node(id).keptMs = nowMs
    }
    this.#absent.clear()
    this.#suspect.clear()
  }

  /** `without`: a node that is down. */
  sinceMs(without?: string): number {
    const ofNode = (id: string) => {
      const { keptMs, missedMs } = this.#node(id)
      if (id === without) return Number.POSITIVE_INFINITY
      return siblingOf(id) === without ? Math.max(keptMs, missedMs) : keptMs
    }
    return Math.max(...Object.values(shards).map((ids) => Math.min(...ids.map(ofNode))))
  }

  #node(id: string) {
    return this.#nodes.get(id) as { keptMs: number; missedMs: number }
  }
}

function siblingOf(id: string): string {
  return nodeIds.find((other) => other !== id && other[0] === id[0]) as string
}
