import {
  formatTable,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  showName,
} from '@backpack/command-line'
import { countOf, formatBytes, formatCount, formatTime } from '@backpack/system'
import * as z from 'zod'
import type { LastCompaction } from '../../maintenance/compact/last-compaction.js'
import type { DamagedBlobs } from '../../maintenance/scrub/damage-report.js'
import type { VolumeStats } from '../../stats.js'
import { openReadOnly } from '../open-store.js'

const schema = z.object({ directory: pathArgument, json: z.boolean() })

export async function runVolumes(given: unknown): Promise<number | void> {
  const { directory, json } = parseArguments(schema, given)
  await using store = await openReadOnly(directory, { quiet: json })
  const { volumes, usedBytes, lastCompaction, damagedBlobs } = await store.stats({ measured: true })
  if (json) {
    printJson(volumes)
    return
  }
  const rows = volumes.map(describeRow)
  const headings = [
    '>volume',
    '>size',
    '>index',
    'state',
    '>damaged regions',
    '>damaged',
    '>live',
    '>garbage',
    '>tombstones',
    '>format',
  ]
  for (const line of formatTable(headings, rows)) printLine(line)
  printLine(`${countOf(volumes.length, 'volume')}, ${formatBytes(usedBytes)} with their index logs`)
  if (damagedBlobs.count > 0) printLine(describeDamage(damagedBlobs))
  if (lastCompaction !== undefined) printLine(describeCompaction(lastCompaction))
}

function describeDamage({ count, names }: DamagedBlobs): string {
  const more = count > names.length ? ' and others' : ''
  return `${countOf(count, 'blob')} known to be damaged: ${names.map(showName).join(', ')}${more}`
}

function describeCompaction({
  endedAtMs,
  movedBytes,
  regainedBytes,
  removedVolumes,
}: LastCompaction): string {
  const removed = countOf(removedVolumes, 'volume')
  const bytes = `${formatBytes(regainedBytes)} reclaimed, ${formatBytes(movedBytes)} moved`
  return `Last compaction ${formatTime(endedAtMs)}: ${removed} removed, ${bytes}`
}

function describeRow(volume: VolumeStats): string[] {
  const { id, format, sizeBytes, indexBytes, sealed, writable, damagedRegions, damagedBytes, ...use } = volume
  return [
    String(id),
    formatBytes(sizeBytes),
    formatBytes(indexBytes),
    sealed ? 'sealed after a failure' : writable ? 'writable' : format === 1 ? 'read-only' : 'full',
    String(damagedRegions),
    formatBytes(damagedBytes),
    formatBytes(use.liveBytes ?? 0),
    formatBytes(use.garbageBytes ?? 0),
    formatCount(use.tombstones ?? 0),
    String(format),
  ]
}
