import {
  countOf,
  exitCodes,
  formatBytes,
  formatCount,
  formatTable,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  Progress,
  showName,
} from '@backpack/command-line'
import * as z from 'zod'
import { checkDirectory } from '../../maintenance/check/check-directory.js'
import type { CheckReport, VolumeReport } from '../../maintenance/check/check-report.js'

const schema = z.object({ directory: pathArgument, json: z.boolean(), quiet: z.boolean() })

export async function runCheck(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { directory, json, quiet } = parseArguments(schema, given)
  const report = await checkWithProgress(directory, { signal, enabled: !json && !quiet })
  if (json) printJson(report)
  else printReport(report)
  return report.clean ? exitCodes.done : exitCodes.failed
}

async function checkWithProgress(
  directory: string,
  { signal, enabled }: { signal: AbortSignal; enabled: boolean },
): Promise<CheckReport> {
  using progress = new Progress({ label: 'checking', unit: 'bytes', enabled })
  let shownBytes = 0
  return await checkDirectory(directory, {
    signal,
    onProgress(doneBytes, totalBytes) {
      progress.setTotal(totalBytes)
      progress.advance(doneBytes - shownBytes)
      shownBytes = doneBytes
    },
  })
}

function printReport(report: CheckReport): void {
  const { volumes, ownerPid } = report
  if (volumes.length > 0) {
    const headings = ['>volume', '>size', '>blobs', '>tombstones', '>data', 'state']
    for (const line of formatTable(headings, volumes.map(describeVolume))) printLine(line)
  }
  if (ownerPid !== undefined) printLine(`Process ${ownerPid} was writing to the directory meanwhile.`)
  for (const volume of volumes) for (const remark of remarksOf(volume)) printLine(remark)
  const problems = [
    ...volumes.flatMap((volume) => volume.problems.map((text) => `volume ${volume.volumeId}: ${text}`)),
    ...report.problems,
  ]
  for (const problem of problems) printLine(showName(problem))
  const needles = volumes.reduce((sum, volume) => sum + volume.needles + volume.tombstones, 0)
  const checked = `${countOf(volumes.length, 'volume')}, ${countOf(needles, 'needle')} verified`
  printLine(`${checked}: ${problems.length === 0 ? 'no problems' : countOf(problems.length, 'problem')}.`)
}

function describeVolume(volume: VolumeReport): string[] {
  const { volumeId, sizeBytes, needles, tombstones, dataBytes, problems } = volume
  return [
    String(volumeId),
    formatBytes(sizeBytes),
    formatCount(needles),
    formatCount(tombstones),
    formatBytes(dataBytes),
    problems.length === 0 ? 'sound' : countOf(problems.length, 'problem'),
  ]
}

/** Returns facts that are worth knowing but are not problems. */
function remarksOf({ volumeId, newerNeedles, tornBytes, sealedAtBytes, index }: VolumeReport): string[] {
  const remarks: string[] = []
  if (newerNeedles > 0)
    remarks.push(
      `${countOf(newerNeedles, 'needle')} written by a newer version, which this version cannot serve`,
    )
  if (sealedAtBytes !== undefined)
    remarks.push(`sealed at byte ${sealedAtBytes} after a failed write or sync`)
  if (tornBytes > 0)
    remarks.push(`${tornBytes} bytes of an unfinished write at the end; the next start truncates them`)
  if (index.tornBytes > 0) remarks.push(`${index.tornBytes} unfinished bytes at the end of the index log`)
  if (index.unindexed > 0) remarks.push(`${countOf(index.unindexed, 'needle')} not yet in the index log`)
  return remarks.map((remark) => `volume ${volumeId}: ${remark}`)
}
