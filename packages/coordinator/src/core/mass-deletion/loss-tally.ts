// Works out from the history of a bucket whether a rewind would bring back a large part of it, and to which time. Pure.
import type { MassDeletion } from '@backpack/cluster-model'
import { trashOf } from '../history/trash/list-trash.js'
import type { ObjectHistory, ObjectVersion } from '../history/versions/history.js'

/** By default, a loss counts if it is more than `ratio` of at least `objects` objects, within `windowMs`. */
export const massDeletionRule = { ratio: 0.2, objects: 500, windowMs: 86_400_000 } as const
/** A sample can judge a bucket if the allowed loss has so many of its names. */
export const resolvingNames = massDeletionRule.ratio * massDeletionRule.objects

export interface LossRule {
  /** Smaller buckets raise no alarm. */
  readonly objectsMin: number
  /** How many objects a bucket of this size may lose. */
  readonly allowedOf: (objects: number) => number
}

export function ruleOf(threshold: MassDeletion['threshold'] = { ratio: massDeletionRule.ratio }): LossRule {
  const objectsMin = massDeletionRule.objects
  return 'ratio' in threshold
    ? { objectsMin, allowedOf: (objects) => threshold.ratio * Math.max(objects, objectsMin) }
    : { objectsMin: Math.min(objectsMin, threshold.objects + 1), allowedOf: () => threshold.objects }
}

/** A count from a sample is taken to be too low by this many standard deviations, so that no mass deletion is missed. */
const deviations = 4

/** The bucket at one time. */
export interface Loss {
  readonly atMs: number
  readonly objects: number
  /** How many of the objects have another content now, or none, and can be restored. */
  readonly lost: number
}

export interface LossVerdict {
  /** The last moment before the mass deletion, if there was one. */
  readonly loss: Loss | undefined
  /** How many more objects can be lost without making one. */
  readonly headroom: number
  /** Like `headroom`, but only for a mass deletion that has begun within the period. */
  readonly pastHeadroom: number
  /** The most objects that the bucket had during the period. */
  readonly objectsMax: number
}

/** What has become of the origin's object, if the first write of a name has replaced one. 'kept': the name has that content now. */
export type Unfetched = 'lost' | 'kept' | undefined

/** How the counts of one second differ from those of the second before. */
interface Step {
  objects: number
  lost: number
  firstLossMs: number
}

/** Its memory depends on the length of the period, and not on the number of objects. */
export class LossTally {
  readonly #sinceMs: number
  readonly #nowMs: number
  readonly #rule: LossRule
  /** Each added object stands for this many. */
  readonly sample: number
  /** How many objects have changed in the period. */
  changed = 0
  /** By the second since 1970. */
  readonly #steps = new Map<number, Step>()
  #lostSinceStart = 0
  #changedSinceStart = 0

  constructor(
    {
      sinceMs,
      nowMs,
      rule = ruleOf(),
    }: { readonly sinceMs: number; readonly nowMs: number; readonly rule?: LossRule },
    sample = 1,
  ) {
    this.#rule = rule
    this.sample = sample
    this.#sinceMs = sinceMs
    this.#nowMs = nowMs
  }

  /** How many objects a rewind to the start of the period would bring back. */
  get lostSinceStart(): number {
    return this.#lostSinceStart * this.sample
  }

  /** How many objects existed at the start of the period, and have changed since. */
  get changedSinceStart(): number {
    return this.#changedSinceStart * this.sample
  }

  /** The highest number for which one of these counts may stand. */
  atMost(count: number): number {
    return count + deviations * Math.sqrt((count + this.sample) * (this.sample - 1))
  }

  /** `moved` is a version that the bucket has under another name. */
  add(object: ObjectHistory, unfetched?: Unfetched, moved?: ObjectVersion): void {
    const { versions, earlier } = object
    this.changed += this.sample
    if (earlier?.isDeletion === false) this.#changedSinceStart++
    const restorable = new Set(trashOf(object, this.#nowMs).map(({ version }) => version))
    // If the object has returned to an earlier content, what it had in between is no loss.
    const returnedTo =
      unfetched === 'kept'
        ? versions.length
        : versions.findLastIndex((version) => hasSameContent(version, versions[0]))
    let nextSecond = secondOf(this.#sinceMs)
    if (unfetched !== undefined) {
      this.#changedSinceStart++
      if (unfetched === 'lost') this.#lostSinceStart++
      this.#change(nextSecond, 1, unfetched === 'lost')
      nextSecond = this.#end((versions.at(-1) ?? versions[0]).writtenAtMs, unfetched === 'lost')
    }
    for (const [at, version] of [...versions.entries()].reverse()) {
      if (version.isDeletion) continue
      const replacedAtMs = versions[at - 1]?.writtenAtMs
      const hasMoved = moved !== undefined && hasSameContent(version, moved)
      const isLost = at > returnedTo && !hasMoved && restorable.has(version.version)
      if (isLost && version.version === earlier?.version) this.#lostSinceStart++
      // An object counts once in each second, with the version that it had first.
      const from = Math.max(nextSecond, secondOf(version.writtenAtMs))
      if (replacedAtMs !== undefined && secondOf(replacedAtMs) < from) continue
      this.#change(from, 1, isLost)
      if (replacedAtMs !== undefined) nextSecond = this.#end(replacedAtMs, isLost)
    }
  }

  /** `unchanged` counts the objects without a history in the period. */
  judge(unchanged: number): LossVerdict {
    const { objectsMin, allowedOf } = this.#rule
    const states = this.#states(unchanged)
    let headroom = allowedOf(states.at(-1)?.objects ?? unchanged)
    let pastHeadroom = unchanged < objectsMin ? Number.POSITIVE_INFINITY : allowedOf(unchanged)
    let objectsMax = unchanged
    const candidates: Loss[] = []
    for (const state of states) {
      const left = allowedOf(state.objects) - this.atMost(state.lost)
      objectsMax = Math.max(objectsMax, state.objects)
      headroom = Math.min(headroom, left)
      if (state.objects < objectsMin) continue
      // The sample has few names from a time when the bucket was small. A loss of that time counts only if it is certain.
      const isResolved = this.sample === 1 || allowedOf(state.objects) >= resolvingNames * this.sample
      const error = this.atMost(state.lost) - state.lost
      if (isResolved) pastHeadroom = Math.min(pastHeadroom, left)
      if (left + (isResolved ? 0 : 2 * error) < 0 && Number.isFinite(state.atMs)) candidates.push(state)
    }
    return { loss: this.#bestOf(candidates), headroom: Math.max(0, headroom), pastHeadroom, objectsMax }
  }

  /** Takes a loss that a sample has shown, if this tally has all changes shortly before it. Returns when the loss has really begun. */
  startOf({ atMs, objects }: Loss): number {
    const states = this.#states(0).filter((state) => Number.isFinite(state.atMs))
    const earlier = states.filter((state) => state.atMs < atMs)
    // A store may have reported later losses too.
    const lost = states[earlier.length]?.lost ?? 0
    return this.#bestOf([{ atMs, lost }, ...earlier].map((each) => ({ ...each, objects })))?.atMs ?? atMs
  }

  /** The bucket in each second with a change, before the first loss of that second. Without a loss, `atMs` is Infinity. */
  #states(unchanged: number): Loss[] {
    let objects = unchanged
    let lost = 0
    return [...this.#steps]
      .sort(([one], [other]) => one - other)
      .map(([, step]) => {
        objects += step.objects
        lost += step.lost
        return { atMs: Math.max(this.#sinceMs, step.firstLossMs - 1), objects, lost }
      })
  }

  #bestOf(candidates: Loss[]): Loss | undefined {
    const scoreOf = ({ atMs, objects, lost }: Loss) =>
      lost - ordinaryLossesPerMs(this.#rule, objects) * (this.#nowMs - atMs)
    return candidates.sort((one, other) => scoreOf(other) - scoreOf(one))[0]
  }

  /** Returns the first second in which the replaced version no longer counts. */
  #end(replacedAtMs: number, isLost: boolean): number {
    const second = secondOf(replacedAtMs)
    this.#change(second + 1, -1, isLost)
    const step = this.#stepOf(second)
    if (isLost) step.firstLossMs = Math.min(step.firstLossMs, replacedAtMs)
    return second + 1
  }

  #change(second: number, by: number, isLost: boolean): void {
    const step = this.#stepOf(second)
    step.objects += by * this.sample
    if (isLost) step.lost += by * this.sample
  }

  #stepOf(second: number): Step {
    const step = this.#steps.get(second) ?? { objects: 0, lost: 0, firstLossMs: Number.POSITIVE_INFINITY }
    this.#steps.set(second, step)
    return step
  }
}

/**
 * A rewind to an earlier time always brings back more, but also undoes the ordinary deletions of the day. So the time goes back only as
 * far as objects were lost faster than this, which is half the rate that raises the alarm.
 */
export function ordinaryLossesPerMs({ allowedOf }: LossRule, objects: number): number {
  return allowedOf(objects) / 2 / massDeletionRule.windowMs
}

function secondOf(timeMs: number): number {
  return Math.floor(timeMs / 1_000)
}

function hasSameContent({ photo }: ObjectVersion, { photo: other }: ObjectVersion): boolean {
  return photo !== undefined && photo.checksum === other?.checksum && photo.sizeBytes === other?.sizeBytes
}
