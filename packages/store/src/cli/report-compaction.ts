// Reports what a compaction did: a line for each volume, and a summary.
import { countOf, formatBytes, printJson, printLine, printNote } from '@backpack/command-line'
import type { CompactedVolume } from '../maintenance/compact/compactor.js'
import { garbageOf } from '../maintenance/compact/plan-compaction.js'

export interface CompactionReport {
  readonly volumes: readonly CompactedVolume[]
  /** Includes what moved out of a volume that was not finished. */
  readonly movedBytes: number
  readonly sizesBytes: number | undefined
  readonly interrupted: boolean
}

export function reportCompaction(
  { volumes, movedBytes, sizesBytes, interrupted }: CompactionReport,
  {
    dryRun,
    minGarbage,
    json,
    url,
  }: { dryRun: boolean; minGarbage: number; json: boolean; url?: URL | undefined },
): void {
  const removed = volumes.filter(({ outcome }) => outcome === 'removed')
  const regainedBytes = sumOf(removed, garbageOf)
  if (json) {
    printJson({ volumes, regainedBytes, movedBytes, sizesBytes, interrupted })
    return
  }
  for (const volume of volumes) printLine(`volume ${volume.volumeId}: ${describe(volume)}`)
  if (interrupted) {
    printLine(`${formatBytes(regainedBytes)} came back, ${formatBytes(movedBytes)} moved.`)
    printNote('Interrupted. What has moved stays moved. Run the same command again to go on.')
  } else if (volumes.length === 0) {
    if (sizesBytes === undefined)
      printLine(`Nothing to do: no volume has ${minGarbage} % of deleted and overwritten blobs.`)
  } else if (dryRun) {
    printLine(`${formatBytes(sumOf(volumes, garbageOf))} would come back.`)
  } else {
    printLine(`${formatBytes(regainedBytes)} came back, ${formatBytes(movedBytes)} moved.`)
    if (url !== undefined && regainedBytes > 0) {
      printNote('The disk has them after the grace time of the store, usually a minute.')
    }
  }
  if (sizesBytes !== undefined)
    printLine(`${formatBytes(sizesBytes)} of kept sizes ${dryRun ? 'would come' : 'came'} back.`)
  if (volumes.some(({ outcome }) => outcome === 'damaged')) {
    printNote(
      '`backpack check` names what is damaged. Store it again or let a replica heal it, then compact again.',
    )
  } else if (volumes.some(({ damagedNeedles }) => damagedNeedles > 0)) {
    printNote('`backpack check` names what is damaged. Store it again or let a replica heal it.')
  }
}

function describe(volume: CompactedVolume): string {
  const { outcome, liveBytes, keptBytes, movedBytes, damagedNeedles, lackingBytes } = volume
  const garbage = formatBytes(garbageOf(volume))
  switch (outcome) {
    case 'removed': {
      const damage = damagedNeedles > 0 ? `, with ${countOf(damagedNeedles, 'damaged blob')}` : ''
      return `${garbage} came back, ${formatBytes(movedBytes)} moved${damage}`
    }
    case 'planned': {
      const lacking = lackingBytes > 0 ? `; the disk lacks ${formatBytes(lackingBytes)} of room for that` : ''
      return `${garbage} would come back, ${formatBytes(liveBytes + keptBytes)} would move${lacking}`
    }
    case 'damaged': {
      const what = damagedNeedles > 0 ? countOf(damagedNeedles, 'damaged blob') : 'damage'
      return `stays because of ${what}, ${formatBytes(movedBytes)} moved`
    }
    case 'no-room':
      return `stays, because the disk lacks ${formatBytes(lackingBytes)} of room to move ${formatBytes(liveBytes + keptBytes)}`
  }
}

function sumOf(volumes: readonly CompactedVolume[], bytesOf: (volume: CompactedVolume) => number): number {
  return volumes.reduce((sum, volume) => sum + bytesOf(volume), 0)
}
