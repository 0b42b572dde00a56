// Remembers the latest deletes that the name index has applied. An object that moves to another shard is deleted in its old one, so
// a coordinator that lists several shards needs to know whether that has happened meanwhile.
const deletesMax = 4_096
/** Only a listing that takes longer than this can depend on older deletes, and it then reads its pages twice. */
const searchedMs = 60_000

export class RecentDeletes {
  /** The oldest first. Times are on the clock of performance.now(). */
  readonly #deletes: { readonly name: string; readonly atMs: number }[] = []
  /** Any name may have been deleted until then. */
  #forgottenToMs = performance.now()

  /** Takes the bytes of the name as Latin-1, in which strings compare like keys. Call it before listings can see the delete. */
  note(name: string): void {
    if (this.#deletes.push({ name, atMs: performance.now() }) > deletesMax)
      this.#forgottenToMs = this.#deletes.splice(0, deletesMax / 2).at(-1)?.atMs as number
  }

  /** At most the time since the last delete in this range of names. `to` is excluded. */
  msSinceLast(range: { readonly from: string; readonly to: string | undefined }): number {
    const from = Buffer.from(range.from).toString('latin1')
    const to = range.to === undefined ? undefined : Buffer.from(range.to).toString('latin1')
    const nowMs = performance.now()
    const last = this.#deletes.findLast(
      ({ name, atMs }) => nowMs - atMs > searchedMs || (name >= from && (to === undefined || name < to)),
    )
    return nowMs - (last?.atMs ?? this.#forgottenToMs)
  }
}
