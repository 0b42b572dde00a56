// Knows which writes of a node its sibling may lack, so that a node whose disk hangs need not be read for any other name.
//
// Equal sums show that only as long as the node misses no write. Soon every group has one that it has missed. But a node never loses a
// version while it runs, so what was equal once still helps:
//
//   10:00   A and B report the same sum for the group of x
//   10:01   the disk of B hangs. Further writes to the group reach only A, and the sums differ
//   12:00   B has reported no write of x since 10:00, so A has B's version of x or a later one
//
// See docs/design/protocol.md#one-read.
import { type LeaseGrant, leaseGroupCount } from '@backpack/protocol'

/** Beyond this, every name of the group counts as written. */
const namesPerGroupMax = 32

export interface ReportedSums {
  readonly id: string
  /** As of the node's last report. */
  readonly sums: Float64Array | undefined
}

/** By group: the checksums of the names that a node has written since its sum last equalled the sibling's. */
type Unmatched = (number[] | 'any' | undefined)[]

export class UnmatchedWrites {
  /** By the id of the node, and then by that of its sibling. */
  readonly #byNode = new Map<string, Map<string, Unmatched>>()

  /** Call it for every report of a node, in order. Its sums must include the report. */
  note(node: ReportedSums, { changed, groups }: LeaseGrant, siblings: readonly ReportedSums[]): void {
    // After a restart, the node may have lost anything, or gained it.
    if ((changed ?? groups) === undefined) this.#forget(node.id)
    const before = this.#byNode.get(node.id)
    // A former sibling would miss this report.
    const present = new Map<string, Unmatched>()
    this.#byNode.set(node.id, present)
    for (const sibling of siblings) {
      const known = before?.get(sibling.id)
      const own = known ?? unknown()
      present.set(sibling.id, own)
      for (const group of groups ?? []) own[group] = 'any'
      for (const checksum of changed ?? []) addName(own, checksum)
      const theirs = this.#byNode.get(sibling.id)?.get(node.id)
      const toCompare = known && changed ? changed.map((checksum) => checksum % leaseGroupCount) : own.keys()
      for (const group of toCompare) {
        if (node.sums === undefined || node.sums[group] !== sibling.sums?.[group]) continue
        own[group] = undefined
        if (theirs !== undefined) theirs[group] = undefined
      }
    }
  }

  /** Whether, by their last reports, the sibling has the node's version of the name or a later one. It takes the CRC-32 of the name. */
  isCovered(nodeId: string, siblingId: string, checksum: number): boolean {
    const unmatched = this.#byNode.get(nodeId)?.get(siblingId)
    if (unmatched === undefined) return false
    const names = unmatched[checksum % leaseGroupCount]
    return names !== 'any' && names?.includes(checksum) !== true
  }

  isAllCovered(nodeId: string, siblingId: string): boolean {
    return (
      this.#byNode
        .get(nodeId)
        ?.get(siblingId)
        ?.every((names) => names === undefined) === true
    )
  }

  #forget(nodeId: string): void {
    this.#byNode.delete(nodeId)
    for (const bySibling of this.#byNode.values()) if (bySibling.has(nodeId)) bySibling.set(nodeId, unknown())
  }
}

function unknown(): Unmatched {
  return Array.from({ length: leaseGroupCount }, () => 'any')
}

function addName(unmatched: Unmatched, checksum: number): void {
  const group = checksum % leaseGroupCount
  const names = unmatched[group] ?? []
  if (names === 'any' || names.includes(checksum)) return
  unmatched[group] = names.length < namesPerGroupMax ? [...names, checksum] : 'any'
}
