// What a repair did, and whether the nodes are equal after it. Pure.

export interface RepairReport {
  readonly shard: string
  /** How many buckets there are on any node, and in how many of them the nodes differ. */
  readonly compared: number
  readonly differing: number
  /** How many blobs were copied, how many tombstones were written, and how many of both failed. */
  readonly copied: number
  readonly deleted: number
  readonly failed: number
  /**
   * How many of the copies were of photos that only outdated nodes had. They may have been deleted so long ago that no other node
   * remembers it.
   */
  readonly revived: number
  /** Nodes that were not compared completely, with the reason. */
  readonly unreachable: readonly { readonly nodeId: string; readonly reason: string }[]
  /** Whether every node was compared and every difference was handled. Some copies may still have failed. */
  readonly complete: boolean
}

/** Why the nodes may still lack deletions. Undefined if the comparison found them equal. */
export function differenceIn({
  unreachable: [firstUnreachable],
  complete,
  failed,
  differing,
}: RepairReport): string | undefined {
  if (firstUnreachable !== undefined)
    return `store ${firstUnreachable.nodeId} was not compared: ${firstUnreachable.reason}`
  if (!complete) return 'the comparison ended early'
  if (failed > 0) return `copies that failed: ${failed}`
  return differing > 0 ? 'the nodes still differ after a repair' : undefined
}

/** Whether every node was compared and nothing is missing any more. */
export function isWhole({ complete, failed }: RepairReport): boolean {
  return complete && failed === 0
}
