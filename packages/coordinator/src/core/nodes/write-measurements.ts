// Measures how long uploads to each node take. A node that becomes slow is avoided after one or two uploads. A node without
// uploads is forgotten within a minute, so that it is tried again.
import type { WriteMeasurement } from './measurements.js'

/** Smaller uploads count as this many bytes, because their cost is the request and the sync, not the bytes. */
export const countedBytesMin = 16 * 1024
/** A failed upload counts as one of `countedBytesMin` bytes that took this long. */
const failureMs = 500
/** The longest time that counts for `countedBytesMin` bytes. With this limit, any measurement fades after some half-lives. */
const worstMs = 1_000
/** The weight of the newest upload in the average, and in the slower average that it is compared with. */
const newestWeight = 0.5
const newestSlowWeight = 0.1
/** A measurement counts in full for this long, and half as much after each further half-life. */
const heldMs = 12_000
const halfLifeMs = 4_000
const usualEveryMs = 250

interface Level {
  fastUsPerByte: number
  slowUsPerByte: number
  atMs: number
  failures: number
}

const usPerByteMax = (worstMs * 1_000) / countedBytesMin

/** All times are in ms, by the same monotonic clock. */
export class WriteMeasurements {
  readonly #levels = new Map<string, Level>()
  #usualUsPerByte = 0
  #usualAtMs = Number.NEGATIVE_INFINITY

  noteStored(
    nodeId: string,
    { sizeBytes, tookMs, nowMs }: { sizeBytes: number; tookMs: number; nowMs: number },
  ): void {
    this.#note(nodeId, (tookMs * 1_000) / Math.max(sizeBytes, countedBytesMin), nowMs)
  }

  /** The node did not take an upload that it should have taken. */
  noteFailed(nodeId: string, nowMs: number): void {
    this.#note(nodeId, (failureMs * 1_000) / countedBytesMin, nowMs).failures++
  }

  /** Undefined if nothing was uploaded to the node. */
  of(nodeId: string, nowMs: number): WriteMeasurement | undefined {
    const level = this.#levels.get(nodeId)
    return level && { usPerByte: painOf(level), confidence: confidenceOf(level, nowMs) }
  }

  /** How many uploads to the node have failed since the start. */
  failuresOf(nodeId: string): number {
    return this.#levels.get(nodeId)?.failures ?? 0
  }

  /** The lower quartile of recent measurements. If at least a quarter of the nodes are healthy, it shows their speed. */
  usualUsPerByte(nowMs: number): number {
    if (nowMs - this.#usualAtMs < usualEveryMs) return this.#usualUsPerByte
    this.#usualAtMs = nowMs
    const recent = [...this.#levels.values()].filter((level) => nowMs - level.atMs <= heldMs)
    const sorted = recent.map(painOf).sort((one, other) => one - other)
    // Without recent measurements the last value stays. It is the same for all nodes, so its size does not matter.
    this.#usualUsPerByte = sorted[Math.floor((sorted.length - 1) / 4)] ?? this.#usualUsPerByte
    return this.#usualUsPerByte
  }

  /** Forgets nodes that are no longer in the model. */
  keep(nodeIds: { has(id: string): boolean }): void {
    for (const id of this.#levels.keys()) if (!nodeIds.has(id)) this.#levels.delete(id)
  }

  #note(nodeId: string, measuredUsPerByte: number, nowMs: number): Level {
    const usPerByte = Math.min(measuredUsPerByte, usPerByteMax)
    const before = this.#levels.get(nodeId)
    const start = before ?? { failures: 0, fastUsPerByte: usPerByte, slowUsPerByte: usPerByte, atMs: nowMs }
    const confidence = before === undefined ? 1 : confidenceOf(before, nowMs)
    const usual = this.#usualUsPerByte
    const faded = (value: number) => usual + (value - usual) * confidence
    const level: Level = {
      fastUsPerByte: mix(faded(start.fastUsPerByte), usPerByte, newestWeight),
      slowUsPerByte: mix(faded(start.slowUsPerByte), usPerByte, newestSlowWeight),
      atMs: nowMs,
      failures: start.failures,
    }
    this.#levels.set(nodeId, level)
    return level
  }
}

/** The average plus its recent rise, so that a disk that becomes slower is avoided before it is slow. */
function painOf({ fastUsPerByte, slowUsPerByte }: Level): number {
  return Math.min(usPerByteMax, fastUsPerByte + Math.max(0, fastUsPerByte - slowUsPerByte))
}

function confidenceOf({ atMs }: Level, nowMs: number): number {
  return 2 ** (-Math.max(0, nowMs - atMs - heldMs) / halfLifeMs)
}

function mix(before: number, newest: number, weight: number): number {
  return before + (newest - before) * weight
}
