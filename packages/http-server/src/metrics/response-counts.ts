/** Counts the responses since the start by method and status, for a metric. */
export class ResponseCounts {
  readonly #counts = new Map<string, Map<number, number>>()

  add(method: string, status: number): void {
    const ofMethod = this.#counts.get(method)
    if (ofMethod === undefined) this.#counts.set(method, new Map([[status, 1]]))
    else ofMethod.set(status, (ofMethod.get(status) ?? 0) + 1)
  }

  *[Symbol.iterator](): Generator<{ method: string; status: number; count: number }> {
    for (const [method, counts] of this.#counts) {
      for (const [status, count] of counts) yield { method, status, count }
    }
  }
}
