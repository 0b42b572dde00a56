// Raises an alarm for any job and any kind of request that keeps failing, unless a specific alarm explains the failure. A failure that
// the table below does not know is never explained, so a new job needs no entry. Pure.
import { nameOfStore } from '@backpack/cluster-model'
import { formatCount, type ReportedJob } from '@backpack/system'
import { skewedCode } from '../request-outcomes.js'
import { type AlarmCode, raise, type RaisedAlarm } from './alarm.js'
import type { ClusterFacts, FailureFacts } from './cluster-facts.js'

interface Explanation {
  readonly alarms: readonly AlarmCode[]
  /** The codes of the errors that these alarms explain, and the names of jobs whose errors they all explain. */
  readonly failures: readonly string[]
}

const storeErrors = [
  'NODE_AWAY',
  'NODES_AWAY',
  'NODE_REFUSED',
  'NO_NODE_TOOK_IT',
  'NOTHING_FITS',
  'COPIES_MISSING',
  'DEADLINE_EXCEEDED',
]

const explanations: readonly Explanation[] = [
  {
    alarms: [
      'SHARD_AWAY',
      'NODE_DOWN',
      'NODE_NOT_READY',
      'NODE_MISPLACED',
      'DISK_SLOW',
      'COPY_OUTDATED',
      'BUCKET_UNREADABLE',
      'BUCKET_UNLISTABLE',
    ],
    failures: [...storeErrors, 'KEY_MAP_AWAY', 'model-copy'],
  },
  {
    alarms: ['PHOTOS_DAMAGED', 'PARTS_MISSING'],
    failures: ['COPY_DAMAGED', 'BLOB_DAMAGED', 'NODE_REFUSED', 'NODES_AWAY'],
  },
  {
    alarms: ['DISK_FULL', 'DISK_NEARLY_FULL', 'NO_WRITABLE_SHARD'],
    failures: [
      'OUT_OF_SPACE',
      'NO_WRITABLE_SHARD',
      'NOTHING_FITS',
      'DISK_FULL',
      'ENOSPC',
      'EDQUOT',
      'ballast',
      'model-copy',
    ],
  },
  { alarms: ['ZOOKEEPER_AWAY'], failures: ['TREE_AWAY', 'TREE_REFUSED', 'TREE_DAMAGED', 'MODEL_OUTDATED'] },
  { alarms: ['MODEL_PROBLEM'], failures: ['MODEL_INVALID', 'MODEL_MISSING'] },
  { alarms: ['QUEUE_AWAY', 'QUEUE_SERVER_AWAY', 'EVENTS_DELAYED'], failures: ['QUEUE_AWAY'] },
  { alarms: ['CLOCK_DIFFERS', 'TIME_IN_FUTURE'], failures: [skewedCode, 'clock-check'] },
  { alarms: ['ORIGIN_FAILING'], failures: ['ORIGIN_AWAY', 'origins'] },
  { alarms: ['ERASURE_LATE'], failures: ['erasure', 'part-erasure'] },
  { alarms: ['BACKUP_FAILING'], failures: ['backup'] },
  { alarms: ['OPEN_FILES_LOW'], failures: ['OPEN_FILES_LOW'] },
  { alarms: ['MEMORY_LOW'], failures: ['MEMORY_LOW'] },
]

type Subject = Pick<RaisedAlarm, 'machine' | 'node'> & { readonly nowMs: number }

/** `specific` are all other alarms. */
export function alarmsOfFailures(facts: ClusterFacts, specific: readonly RaisedAlarm[]): RaisedAlarm[] {
  const { failures, machine, model, atMs } = facts
  if (failures === undefined) return []
  const isExplained = (failure: string | undefined, failedAgoMs: number) =>
    explanations
      .flatMap((each) => (each.failures.includes(failure ?? '') ? each.alarms : []))
      .some((code) => specific.some((alarm) => alarm.code === code) || wasRaised(failures, code, failedAgoMs))

  const ofJobs = (jobs: readonly ReportedJob[], { nowMs, ...about }: Subject) =>
    jobs.flatMap(({ name, failingForMs = -1, lastError }) => {
      if (failingForMs < failures.afterMs || lastError === undefined) return []
      const { code, message } = lastError
      // The job for the second target of backups is `backup-2`.
      const causes = [code, name.replace(/-\d+$/, '')]
      const hangs = code === 'NO_RESPONSE'
      if (!hangs && causes.some((cause) => isExplained(cause, nowMs - lastError.atMs))) return []
      const where = about.node === undefined ? '' : ` on ${nameOfStore(model, 'store', about.node)}`
      if (hangs || code === 'NO_PROGRESS')
        return raise(
          'JOB_FAILING',
          `The job ${name} makes no progress${where}${hangs ? `: ${message}` : ''}`,
          {
            ...about,
            job: name,
            isStalled: true,
          },
        )
      const how = code === undefined ? '' : ` with ${code}`
      return raise('JOB_FAILING', `The job ${name} keeps failing${where}${how}: ${message}`, {
        ...about,
        job: name,
      })
    })
  const ofOwnJobs = ofJobs(failures.jobs, { machine, nowMs: atMs })
  const isSpoolReported = ofOwnJobs.some(({ job }) => job === 'spool-check')
  const clauses = failures.requests
    .filter(
      ({ code, failedAgoMs }) =>
        !isExplained(code, failedAgoMs) && !(code === 'SPOOL_FAILED' && isSpoolReported),
    )
    .map(
      ({ kind, failed, succeeded, code }) =>
        `${formatCount(failed)} of ${formatCount(failed + succeeded)} ${kind} have failed, the last with ${code}`,
    )
  return [
    ...(clauses.length === 0 ? [] : [raise('REQUESTS_FAILING', clauses.join('. '), { machine })]),
    ...ofOwnJobs,
    ...failures.replicators.flatMap(({ host, jobs }) => ofJobs(jobs, { machine: host, nowMs: atMs })),
    ...[...model.servers.keys()].flatMap((node) => {
      const { isUp, figures } = facts.node(node)
      return isUp ? ofJobs(figures?.failingJobs ?? [], { node, nowMs: figures?.clockMs ?? atMs }) : []
    }),
  ]
}

/**
 * An alarm that has ended still explains the failures of its time. For example, the owner frees a full disk, and nobody has tried an
 * upload since.
 */
function wasRaised({ raisedAgoMs, afterMs }: FailureFacts, code: AlarmCode, failedAgoMs: number): boolean {
  return (raisedAgoMs.get(code) ?? Number.POSITIVE_INFINITY) < Math.max(0, failedAgoMs) + afterMs / 2
}
