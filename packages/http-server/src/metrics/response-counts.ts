/** Counts the responses since the start by method and status, for a metric. */
export class ResponseCounts {
  readonly #counts = new Map<string, Map<number, number>>()

  add(method: string, status: number, count = 1): void {
    const ofMethod = this.#counts.get(method)
    if (ofMethod === undefined) this.#counts.set(method, new Map([[status, count]]))
    else ofMethod.set(status, (ofMethod.get(status) ?? 0) + count)
  }

  addAll(counts: ReturnType<ResponseCounts['take']>): void {
    for (const { method, status, count } of counts) this.add(method, status, count)
  }

  /** Returns the counts, and begins again at zero. */
  take(): { method: string; status: number; count: number }[] {
    const taken = [...this]
    this.#counts.clear()
    return taken
  }

  *[Symbol.iterator](): Generator<{ method: string; status: number; count: number }> {
    for (const [method, counts] of this.#counts) {
      for (const [status, count] of counts) yield { method, status, count }
    }
  }
}
