// The nightly backup of `backpack start --backup-to`. It runs `backpack backup` as a child process, so that hashing and encryption do not
// delay requests.
import {
  type BackupRecord,
  changeBackupRecords,
  type ClusterTree,
  isInFuture,
  readOwnBackupRecords,
  withBackupRecord,
} from '@backpack/cluster-model'
import { childDirectory, ElapsedTime, type Jobs, noteProgress, type PeriodicJob } from '@backpack/system'
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { constants, setPriority } from 'node:os'
import { exitCodeOfProblems } from './problems.js'
import { requestProbes } from './target-probes.js'

const minuteMs = 60_000
const hourMs = 60 * minuteMs
const retryMs = hourMs
/** Timers stop while a machine is suspended, and the clock may jump, so it is checked this often. */
const waitMsMax = minuteMs
/** A failing job looks this often whether a backup by hand has succeeded. */
const failingWaitMsMax = 5_000
const firstWaitMs = 2_000
const stopMsMax = 10_000
/** A killed process cannot exit while it waits for a disk. After this time, the server goes on without it. */
const exitMsMax = 1_000
/** A disk may have to spin up, and a share to reconnect. The alert must still go out within three minutes. */
const stalledMsMax = 90_000
const probesPerStall = 9
const outputLengthMax = 4_000

export interface BackupSchedule {
  /** The ID of the target. */
  readonly target: string
  /** Local time. */
  readonly at: { readonly hour: number; readonly minute: number }
  /** The program `backpack`, and its arguments. */
  readonly command: readonly [string, ...string[]]
}

interface ScheduleContext {
  readonly tree: ClusterTree
  readonly jobs: Jobs
  readonly onNote: ((line: string) => void) | undefined
}

/** Records which targets are scheduled. Each has a job of its own, so that a slow one delays no other. The caller closes the jobs. */
export async function scheduleBackups(
  schedules: readonly BackupSchedule[],
  context: ScheduleContext,
): Promise<PeriodicJob[]> {
  const targets = schedules.map(({ target }) => target)
  // A server must start on a full disk.
  await changeBackupRecords(context.tree, (records) => withSchedules(records, targets)).catch(() => undefined)
  return schedules.map((schedule, at) =>
    startJob(schedule, {
      ...context,
      name: at === 0 ? 'backup' : `backup-${at + 1}`,
      label: schedules.length > 1 ? `Backup to ${schedule.target}` : 'Backup',
    }),
  )
}

function startJob(
  schedule: BackupSchedule,
  { tree, jobs, onNote, name, label }: ScheduleContext & { readonly name: string; readonly label: string },
): PeriodicJob {
  const elapsed = new ElapsedTime()
  /** It is cleared only by a run, because a timer can fire a millisecond early. */
  let retryAtMs: number | undefined = elapsed.nowMs + firstWaitMs
  /** Counts even if the command could not record it. */
  let succeededAtMs = 0
  let startedAtMs = 0
  /** When the last run ended, if it failed. */
  let failedAtMs: number | undefined
  let record: BackupRecord | undefined
  const readRecord = async () => {
    // A member also backs up while ZooKeeper is unreachable.
    const records = await readOwnBackupRecords(tree).catch(() => (record ? [record] : []))
    record = records.find(({ target }) => target === schedule.target)
  }
  const isSuccessRecordedSince = (sinceMs: number) =>
    isSince(record?.succeededAtMs, sinceMs) && (record?.verificationFailedAtMs ?? 0) < startedAtMs
  const job: PeriodicJob = jobs.start({
    name,
    failure: `the scheduled backup to ${schedule.target} has failed, and the log has the cause`,
    hang: `the backup to ${schedule.target} hangs`,
    stalledMsMax,
    retriesSeldom: true,
    waitMs() {
      const leftMs =
        retryAtMs === undefined
          ? nightOf(Date.now(), schedule.at).untilMs - Date.now()
          : retryAtMs - elapsed.nowMs
      return Math.min(Math.max(leftMs, 1), failedAtMs === undefined ? waitMsMax : failingWaitMsMax)
    },
    async run(signal) {
      await readRecord()
      // A later backup by hand ends the failure. The failed run may have recorded its own state before it failed.
      if (failedAtMs !== undefined && isSuccessRecordedSince(failedAtMs)) {
        failedAtMs = undefined
        retryAtMs = undefined
        return undefined
      }
      if (retryAtMs !== undefined && elapsed.nowMs < retryAtMs) return 'skipped'
      retryAtMs = undefined
      const successes = [succeededAtMs, record?.succeededAtMs ?? 0]
      const { sinceMs } = nightOf(Date.now(), schedule.at)
      if (failedAtMs === undefined && successes.some((atMs) => isSince(atMs, sinceMs))) return 'skipped'
      startedAtMs = Date.now()
      retryAtMs = elapsed.nowMs + retryMs
      const flags = Math.max(...successes) > 0 ? ['--require-existing'] : []
      const probeEveryMs = job.stalledMsMax / probesPerStall
      const { code, output } = await runCommand([...schedule.command, ...flags], probeEveryMs, signal)
      for (const line of output.split('\n')) if (line !== '') onNote?.(`${label}: ${line}`)
      await readRecord()
      // Recorded problems, such as damage, have alarms of their own, and another run would only find them again.
      const hasFinished = code === 0 || (code === exitCodeOfProblems && isSuccessRecordedSince(startedAtMs))
      // What was uploaded during a run of several days is not in its state, so the next run is due at once.
      if (hasFinished) succeededAtMs = startedAtMs
      failedAtMs = hasFinished ? undefined : Date.now()
      retryAtMs = hasFinished ? undefined : elapsed.nowMs + retryMs
      if (!hasFinished) throw new Error(output.trim() || `backpack backup ended with ${code ?? 'a signal'}`)
      return undefined
    },
  })
  return job
}

/** A backup that is dated in the future was made with a wrong clock, and does not count. */
function isSince(atMs: number | undefined, sinceMs: number): boolean {
  return atMs !== undefined && atMs >= sinceMs && !isInFuture(atMs, Date.now())
}

/** The last scheduled time until now, and the next one. */
export function nightOf(
  nowMs: number,
  { hour, minute }: BackupSchedule['at'],
): { sinceMs: number; untilMs: number } {
  const now = new Date(nowMs)
  const onDay = (days: number) =>
    new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, hour, minute).getTime()
  const days = onDay(0) <= nowMs ? 0 : -1
  return { sinceMs: onDay(days), untilMs: onDay(days + 1) }
}

function withSchedules(records: readonly BackupRecord[], targets: readonly string[]): BackupRecord[] {
  let changed = records.map((record) =>
    targets.includes(record.target) ? record : { ...record, scheduledSinceMs: undefined },
  )
  for (const target of targets)
    if (changed.find((record) => record.target === target)?.scheduledSinceMs === undefined)
      changed = withBackupRecord(changed, { target, scheduledSinceMs: Date.now() })
  return changed
}

async function runCommand(
  [program, ...args]: BackupSchedule['command'],
  probeEveryMs: number,
  signal: AbortSignal,
): Promise<{ code: number | null; output: string }> {
  signal.throwIfAborted()
  const child = fork(program, args, {
    cwd: childDirectory(),
    execArgv: [],
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream
      ?.setEncoding('utf8')
      .on('data', (text: string) => (output = (output + text).slice(-outputLengthMax)))
  using _probes = requestProbes(child, probeEveryMs, () => noteProgress(signal))
  const abandoned = new AbortController()
  const abandon = () => {
    for (const stream of [child.stdout, child.stderr]) stream?.destroy()
    child.channel?.unref()
    child.unref()
    abandoned.abort()
  }
  const stop = () => {
    child.kill()
    setTimeout(() => child.kill('SIGKILL'), stopMsMax).unref()
    setTimeout(abandon, stopMsMax + exitMsMax).unref()
  }
  signal.addEventListener('abort', stop)
  try {
    if (child.pid !== undefined) lowerPriority(child.pid)
    const [code] = (await once(child, 'close', { signal: abandoned.signal })) as [number | null]
    signal.throwIfAborted()
    return { code, output }
  } finally {
    signal.removeEventListener('abort', stop)
  }
}

function lowerPriority(pid: number): void {
  try {
    setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL)
  } catch {
    // The server itself has a lower priority, or the process has ended.
  }
}
