// What a repair did, and whether the nodes are equal after it: as a report for the log, and as a result for people and the tree.
// Pure.
import { type NamedStores, nameOfStore, type RepairResult } from '@backpack/cluster-model'
import type { KnownDamage, RepairProgress } from './progress.js'

export interface RepairReport {
  readonly shard: string
  /** How many groups were compared, and in how many of them the digests differ. Writes during the scans make them differ too. */
  readonly compared: number
  readonly differing: number
  /** How many needles a node still lacked when their names were compared again. */
  readonly lacking: number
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

export interface EndedRepair {
  readonly model: NamedStores
  readonly report: RepairReport
  readonly progress: RepairProgress
  readonly dryRun: boolean
  readonly onlyTo: string | undefined
  /** The damage when the comparison began, and when it had ended. */
  readonly damage: KnownDamage
  readonly damageLeft: KnownDamage
  /** By node id: the losses that it has listed after the copies. Undefined for a dry run. */
  readonly lossCounts?: ReadonlyMap<string, number> | undefined
  /** Nodes that were excluded, because they have the disk of another shard. */
  readonly misplaced: Iterable<string>
  /** The comparison with the other shards of its buckets. */
  readonly across: { readonly superseded: number; readonly problem: string | undefined }
}

/** Why the nodes may still lack deletions. Undefined if the comparison found them equal. */
export function differenceIn({
  unreachable: [firstUnreachable],
  complete,
  failed,
  lacking,
}: RepairReport): string | undefined {
  if (firstUnreachable !== undefined)
    return `store ${firstUnreachable.nodeId} was not compared: ${firstUnreachable.reason}`
  if (!complete) return 'the comparison ended early'
  if (failed > 0) return `copies that failed: ${failed}`
  return lacking > 0 ? 'the stores still differ after a repair' : undefined
}

/** Whether every node was compared and nothing is missing any more. */
export function isWhole({ complete, failed }: RepairReport): boolean {
  return complete && failed === 0
}

export function resultOf(ended: EndedRepair, by: RepairResult['by']): RepairResult {
  const { report, progress, dryRun, onlyTo, across } = ended
  const { copied, deleted, failed } = report
  const { nodes } = progress.figures()
  const losses = isWhole(report) ? describeLosses(ended, nodes) : []
  const problems = [...problemsOf(ended), ...losses]
  const isSame = !dryRun || Object.values(nodes).every((found) => sumOf(found) === 0)
  const nodesEqual = isSame && problems.length === 0
  const { superseded } = across
  if (across.problem !== undefined) problems.push(across.problem)
  const equal = nodesEqual && across.problem === undefined && !(dryRun && superseded > 0)
  return {
    by,
    startedAtMs: progress.startedAtMs,
    endedAtMs: Date.now(),
    equal,
    nodesEqual,
    copied,
    deleted,
    superseded,
    failed,
    nodes,
    problems,
    ...(losses.length > 0 && losses.length === problems.length && { hasOnlyLosses: true }),
    node: onlyTo,
  }
}

function problemsOf({ model, report, misplaced }: EndedRepair): string[] {
  const nameOf = (id: string) => nameOfStore(model, 'store', id)
  const problems = [...misplaced].map((id) => `${nameOf(id)} has the disk of another shard`)
  for (const { nodeId, reason } of report.unreachable)
    problems.push(`${nameOf(nodeId)} was not compared completely: ${reason}`)
  if (report.failed > 0) problems.push(`${report.failed} copies failed`)
  if (!report.complete && report.unreachable.length === 0) problems.push('the comparison ended early')
  return problems
}

function describeLosses(
  { model, dryRun, damage, damageLeft, lossCounts }: EndedRepair,
  nodes: RepairResult['nodes'],
): string[] {
  return Object.entries(nodes).flatMap(([id, { damaged }]) => {
    const unrepaired = (damage.get(id)?.count ?? 0) - damaged
    const left = lossCounts?.get(id) ?? damageLeft.get(id)?.count ?? unrepaired
    const lost = dryRun ? Math.min(unrepaired, left) : left
    const photos = lost === 1 ? '1 damaged photo' : `${lost} damaged photos`
    return lost > 0 ? `${nameOfStore(model, 'store', id)} has ${photos} that no other store can give` : []
  })
}

function sumOf({ missing, extra, different, damaged }: RepairResult['nodes'][string]): number {
  return missing + extra + different + damaged
}
