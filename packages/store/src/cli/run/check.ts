import {
  exitCodes,
  formatTable,
  parseArguments,
  pathArgument,
  printJson,
  printLine,
  Progress,
  showName,
} from '@backpack/command-line'
import { countOf, formatBytes, formatCount } from '@backpack/system'
import * as z from 'zod'
import { isLossMarker } from '../../engine/volume/loss-markers.js'
import { StoreError } from '../../errors.js'
import { checkDirectory } from '../../maintenance/check/check-directory.js'
import type { CheckReport, VolumeReport } from '../../maintenance/check/check-report.js'
import { checkParts, partsPrefix, type PartsReport } from '../check-parts.js'
import { openReadOnly } from '../open-store.js'

const schema = z.object({ directory: pathArgument, json: z.boolean(), quiet: z.boolean() })

/** `multipart` is missing if the store has no parts. */
type FullReport = CheckReport & { readonly multipart?: PartsReport }

export async function runCheck(given: unknown, signal: AbortSignal): Promise<number | void> {
  const { directory, json, quiet } = parseArguments(schema, given)
  let hasParts = false
  let hasMarkers = false
  const onName = (name: Buffer, kind: number) => {
    hasMarkers ||= isLossMarker({ kind })
    hasParts ||= name.toString('latin1', 0, partsPrefix.length) === partsPrefix
  }
  let report: FullReport = await checkWithProgress(directory, { signal, onName, enabled: !json && !quiet })
  if (hasMarkers) report = await withLosses(report)
  if (hasParts) report = await withParts(report, signal)
  if (json) printJson(report)
  else printReport(report)
  return report.clean ? exitCodes.done : exitCodes.failed
}

/** A loss marker is a valid needle. Only the key map shows whether something has replaced it. */
async function withLosses(report: CheckReport): Promise<CheckReport> {
  try {
    await using store = await openReadOnly(report.directory, { quiet: true })
    const { count, names } = (await store.stats()).damagedBlobs
    const problems = names.map((name) => `the newest version of ${JSON.stringify(name)} is lost`)
    if (count > names.length) problems.push(`${formatCount(count - names.length)} more blobs are lost`)
    return { ...report, problems: [...report.problems, ...problems], clean: report.clean && count === 0 }
  } catch (error) {
    if (report.clean || !(error instanceof StoreError)) throw error
    return report
  }
}

async function withParts(report: CheckReport, signal: AbortSignal): Promise<FullReport> {
  let multipart: PartsReport
  try {
    await using store = await openReadOnly(report.directory, { quiet: true })
    multipart = await checkParts(store, signal)
  } catch (error) {
    // The damage that was found may keep the store from opening.
    if (report.clean || !(error instanceof StoreError)) throw error
    return report
  }
  const { damaged, damagedNames } = multipart
  const problems = damagedNames.map((name) => `the multipart object ${JSON.stringify(name)} lacks parts`)
  if (damaged > problems.length)
    problems.push(`${formatCount(damaged - problems.length)} more objects lack parts`)
  return {
    ...report,
    multipart,
    problems: [...report.problems, ...problems],
    clean: report.clean && damaged === 0,
  }
}

async function checkWithProgress(
  directory: string,
  {
    signal,
    onName,
    enabled,
  }: { signal: AbortSignal; onName: (name: Buffer, kind: number) => void; enabled: boolean },
): Promise<CheckReport> {
  using progress = new Progress({ label: 'checking', unit: 'bytes', enabled })
  let shownBytes = 0
  return await checkDirectory(directory, {
    signal,
    onName,
    onProgress(doneBytes, totalBytes) {
      progress.setTotal(totalBytes)
      progress.advance(doneBytes - shownBytes)
      shownBytes = doneBytes
    },
  })
}

function printReport(report: FullReport): void {
  const { volumes, ownerPid, multipart } = report
  if (volumes.length > 0) {
    const headings = ['>volume', '>size', '>blobs', '>tombstones', '>data', 'state']
    for (const line of formatTable(headings, volumes.map(describeVolume))) printLine(line)
  }
  if (ownerPid !== undefined) printLine(`Process ${ownerPid} was writing to the directory meanwhile.`)
  for (const volume of volumes) for (const remark of remarksOf(volume)) printLine(remark)
  if (multipart !== undefined && multipart.unverified > 0) {
    const objects = countOf(multipart.unverified, 'multipart object')
    printLine(
      `${objects} may have parts in other shards: verify them with \`backpack bucket check\` or \`backpack-cluster bucket check\`.`,
    )
  }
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
