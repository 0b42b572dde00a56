import { type Finding, showName } from '@backpack/command-line'
import { describeOrigin } from '@backpack/coordinator/core'
import { shellWord } from '@backpack/system'
import type { ClusterStatus } from '../status/collect-status.js'

export function examineOrigins({ origins = [] }: ClusterStatus): Finding[] {
  return origins.map((report) => {
    const says = describeOrigin(report)
      .map((line) => showName(line.trim()))
      .join('. ')
    const remedy =
      report.isCopied && report.leftBehind.length === 0
        ? `Finish the move, so that tombstones can be dropped again: backpack bucket origin ${shellWord(report.bucket)} --off`
        : `Keep the origin: some photos ${report.isUnknown ? 'may be' : 'are'} only there, and no backup of this server has them`
    return { check: 'origin', state: 'warn', says, remedy }
  })
}
