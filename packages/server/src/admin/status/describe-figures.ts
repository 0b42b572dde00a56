// The queue's figures in sentences.
import {
  type BackupRecord,
  isInFuture,
  type NamedStores,
  nameOfStore,
  nameOfTarget,
  type QueueFigures,
} from '@backpack/cluster-model'
import type { GenerationReport } from '@backpack/coordinator/core'
import { countOf, describeAge, describeWork, formatBytes, formatCount, formatTime } from '@backpack/system'

const minuteMs = 60_000

export function describeFigures(figures: QueueFigures, model: NamedStores): string[] {
  const { total, due, delayed, leased, parked, oldestAgeMs, needsRepair, servers, serversUp } = figures
  const refusing = serversUp - (figures.serversTaking ?? serversUp)
  const counts = Object.entries({ due, delayed, 'being done': leased })
    .map(([word, count]) => `${formatCount(count)} ${word}`)
    .join(', ')
  const lines = [total === 0 ? 'nothing waits' : `${countOf(total, 'task')} waiting: ${counts}`]
  if (total > 0) lines.push(`the oldest has waited ${describeAge(oldestAgeMs)}`)
  if (parked > 0) lines.push(`${countOf(parked, 'task')} PARKED: see queue parked`)
  if (serversUp < servers) lines.push(`only ${serversUp} of ${servers} servers of the queue UP`)
  if (refusing > 0)
    lines.push(`${refusing} of them accept NO NEW TASKS: full, unable to save, or a read-only replica`)
  for (const [id, sinceMs] of Object.entries(needsRepair)) {
    lines.push(`${nameOfStore(model, 'store', id)} NEEDS REPAIR since ${new Date(sinceMs).toISOString()}`)
  }
  return lines
}

function describeProgress(progress: NonNullable<BackupRecord['progress']>, nowMs: number): string {
  const { doneBytes, totalBytes, atMs, endsAtMs } = progress
  const done = `${formatBytes(doneBytes)} of ${formatBytes(totalBytes)}`
  // A run reports every minute.
  if (Math.abs(nowMs - atMs) > 5 * minuteMs) return `a run has STOPPED at ${done}`
  return `copying (${done}${endsAtMs === undefined ? '' : `, expected to end at ${formatTime(endsAtMs)}`})`
}

export function describeBackup(record: BackupRecord, atMs: number): string {
  const { succeededAtMs, verifiedAtMs, generations, scheduledSinceMs, vanishedObjects = 0 } = record
  const { verifying, progress, failedAtMs, verificationFailedAtMs, damage } = record
  const method = record.isSampled === true ? ' by checksums and a sample' : ''
  const ago = (timeMs: number) =>
    isInFuture(timeMs, atMs)
      ? `${describeAge(timeMs - atMs)} in the future`
      : `${describeAge(Math.max(0, atMs - timeMs))} ago`
  const facts = [
    succeededAtMs === undefined ? 'no successful run yet' : `last backup ${ago(succeededAtMs)}`,
    ...(record.isUncertain === true ? ['UNCERTAIN'] : []),
    ...(failedAtMs === undefined ? [] : [`a run FAILED ${ago(failedAtMs)}`]),
    ...(verificationFailedAtMs === undefined ? [] : [`a verification FAILED ${ago(verificationFailedAtMs)}`]),
    ...(damage === undefined ? [] : [countOf(damage.generationsAtMs.length, 'DAMAGED generation')]),
    ...(progress === undefined ? [] : [describeProgress(progress, atMs)]),
    ...(verifiedAtMs === undefined ? [] : [`verified ${ago(verifiedAtMs)}${method}`]),
    ...(verifying === undefined
      ? []
      : [`${Math.floor(100 * verifying.share)} % verified since ${ago(verifying.sinceMs)}`]),
    ...(generations === undefined ? [] : [countOf(generations, 'generation')]),
    ...(scheduledSinceMs === undefined ? [] : ['scheduled daily']),
    ...(vanishedObjects === 0 ? [] : [`the ONLY COPY of ${countOf(vanishedObjects, 'object')}`]),
  ]
  return `${nameOfTarget(record)}: ${facts.join(', ')}`
}

export function renderGeneration(generation: GenerationReport, nowMs: number): string[] {
  const { state, title, summary, reason, endedAtMs } = generation
  const progress = state === 'finished' ? title : describeWork(generation, nowMs)
  const end = endedAtMs === undefined ? '' : `, ended at ${formatTime(endedAtMs)}`
  return [progress + end, summary, ...(reason === undefined ? [] : [reason])]
}
