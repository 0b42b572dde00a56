// Describes the result of a repair, for people and for the tree. Pure.
import type { RepairResult } from '@backpack/cluster-model'
import type { KnownDamage, RepairProgress } from './repair-progress.js'
import { isWhole, type RepairReport } from './repair-report.js'

export interface EndedRepair {
  readonly report: RepairReport
  readonly progress: RepairProgress
  readonly dryRun: boolean
  readonly onlyTo: string | undefined
  /** The damage when the comparison began, and when it had ended. */
  readonly damage: KnownDamage
  readonly damageLeft: KnownDamage
  /** Nodes that were excluded, because they have the disk of another shard. */
  readonly misplaced: Iterable<string>
}

export function resultOf(ended: EndedRepair, by: RepairResult['by']): RepairResult {
  const { report, progress, dryRun, onlyTo } = ended
  const { copied, deleted, failed } = report
  const { nodes } = progress.figures()
  const problems = problemsOf(ended, nodes)
  const isSame = !dryRun || Object.values(nodes).every((found) => sumOf(found) === 0)
  return {
    ...{ by, startedAtMs: progress.startedAtMs, endedAtMs: Date.now() },
    ...{ equal: isSame && problems.length === 0, copied, deleted, failed, nodes, problems, node: onlyTo },
  }
}

function problemsOf({ report, damage, damageLeft, misplaced }: EndedRepair, nodes: RepairResult['nodes']) {
  const problems = [...misplaced].map((id) => `server ${id} has the disk of another shard`)
  for (const { nodeId, reason } of report.unreachable)
    problems.push(`server ${nodeId} was not compared completely: ${reason}`)
  if (report.failed > 0) problems.push(`${report.failed} copies failed`)
  if (!report.complete && report.unreachable.length === 0) problems.push('the comparison ended early')
  if (!isWhole(report)) return problems
  for (const [id, { count }] of damage) {
    const unrepaired = count - (nodes[id]?.damaged ?? count)
    const lost = Math.min(unrepaired, damageLeft.get(id)?.count ?? unrepaired)
    const photos = lost === 1 ? '1 damaged photo' : `${lost} damaged photos`
    if (lost > 0) problems.push(`server ${id} has ${photos} that no other server can give`)
  }
  return problems
}

function sumOf({ missing, extra, different, damaged }: RepairResult['nodes'][string]): number {
  return missing + extra + different + damaged
}
