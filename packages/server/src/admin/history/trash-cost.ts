// Adds up what the stores would do to free the space of a trash, and describes it. Pure.
import type { Shard } from '@backpack/cluster-model'
import type { NodeTrash } from '@backpack/coordinator/core'
import { recommendedGarbagePercent } from '@backpack/protocol'
import { countOf, describeAge, formatBytes } from '@backpack/system'

/** A threshold is recommended if it avoids this fraction of the rewriting, and this many bytes. */
const saving = { ratioMin: 0.5, bytesMin: 100 * 1024 * 1024 }

export interface TrashCost {
  readonly minGarbage: number
  readonly freedBytes: number
  readonly skippedBytes: number
  readonly volumes: number
  readonly rewrittenBytes: number
  /** The stores work at the same time, so this is the time of the slowest. */
  readonly durationMsMin: number
  /** A backup copies one store of each shard. */
  readonly backupBytes: number
}

export interface TrashCosts {
  readonly plan: TrashCost
  /** Null unless the recommended threshold saves much. */
  readonly recommendedPlan: TrashCost | null
}

/** A node without a plan adds no cost. */
export function sumTrashCosts(
  nodes: readonly NodeTrash[],
  shards: readonly Pick<Shard, 'nodes'>[],
  minGarbage: number,
): TrashCosts {
  const costOf = (which: keyof TrashCosts) => {
    const plans = nodes.flatMap((each) => each[which] ?? [])
    const rewritten = new Map(nodes.map((each) => [each.node, each[which]?.rewrittenBytes]))
    const skippedBytes = sum(plans.map((each) => each.skippedBytes))
    return {
      freedBytes: sum(nodes.map((each) => each.trashBytes)) - skippedBytes,
      skippedBytes,
      volumes: sum(plans.map((each) => each.volumes)),
      rewrittenBytes: sum(plans.map((each) => each.rewrittenBytes)),
      durationMsMin: Math.max(0, ...plans.map((each) => each.durationMsMin)),
      backupBytes: sum(
        shards.map((shard) => Math.max(0, ...shard.nodes.map(({ id }) => rewritten.get(id) ?? 0))),
      ),
    }
  }
  const plan = { minGarbage, ...costOf('plan') }
  const other = { minGarbage: recommendedGarbagePercent, ...costOf('recommendedPlan') }
  const savedBytes = plan.rewrittenBytes - other.rewrittenBytes
  const savesMuch = savedBytes >= Math.max(saving.bytesMin, saving.ratioMin * plan.rewrittenBytes)
  return { plan, recommendedPlan: savesMuch ? other : null }
}

export function describeTrashCosts({ plan, recommendedPlan: other }: TrashCosts): string[] {
  if (plan.rewrittenBytes === 0) return ['It would rewrite nothing.']
  const duration = describeAge(Math.max(1_000, plan.durationMsMin))
  const lines = [
    `It would rewrite ${formatBytes(plan.rewrittenBytes)} in ${countOf(plan.volumes, 'volume')}. That takes at least ${duration}, and much longer on busy disks.`,
    `The next backup would copy ${formatBytes(plan.backupBytes)} again, and need that much more space.`,
  ]
  if (other !== null)
    lines.push(
      `Recommended: add --min-garbage ${other.minGarbage}, which would rewrite ${formatBytes(other.rewrittenBytes)} and free ${formatBytes(other.freedBytes)}.`,
    )
  return lines
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0)
}
