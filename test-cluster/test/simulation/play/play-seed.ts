// The entry of the bundle: plays one seed, and judges it.
import { hash } from 'node:crypto'
import { pollUntil, sleep } from '../../../../packages/system/src/index.js'
import { checkHistory } from '../../consistency/checker/check-history.js'
import { Network } from '../runtime/network.js'
import { Scheduler, scheduler } from '../runtime/scheduler.js'
import { findFalseRecords, findLags } from './check-copies.js'
import { type ExceptionName, exceptionNames, type SimulatedHistory, withExceptions } from './exceptions.js'
import { Faults } from './faults.js'
import { describeFault, type PlannedFault, planOf, playMs } from './plan.js'
import { Site } from './site.js'
import { Workload } from './workload.js'

export interface Outcome {
  /** The first line of each begins with its kind, followed by a colon. */
  readonly problems: readonly string[]
  /** The history is linearizable only because of each of these. */
  readonly exceptions: readonly ExceptionName[]
  readonly site: string
  /** Those that were played. */
  readonly faults: readonly { readonly number: number; readonly text: string }[]
  readonly operations: number
  readonly trace: readonly string[]
  readonly traceHash: string
}

const startMs = 2_000
/** Readers take a version for established after a minute. */
const agingMs = 70_000
/** After the last fault has ended: every coordinator serves every request, and later every copy is current. */
const boundsMs = { serving: 20_000, copies: 600_000 }
/** Longer than all of these together. Without it, a request of the last checks that never ends would keep the seed playing for ever. */
const seedMsMax = 800_000
/** A fault that ended longer ago does not explain why a node is recorded as outdated. */
const aftermathMs = 15_000

/** With `faultNumbers`, the other faults of the seed are left out. Only one seed may play at a time. */
export async function playSeed(seed: number, faultNumbers?: readonly number[]): Promise<Outcome> {
  const plan = planOf(seed)
  const planned = plan.faults.filter(({ number }) => faultNumbers?.includes(number) ?? true)
  const problems: string[] = []
  let exceptions: ExceptionName[] = []
  let operations = 0
  void [new Scheduler(seed), new Network()]
  const hasEnded = await scheduler.play(async () => {
    const site = await Site.start(plan)
    const [faults, workload] = [new Faults(site), new Workload(site)]
    await begin(site, workload)
    const untilMs = scheduler.nowMs + playMs
    for (const client of plan.clients) void workload.runClient(client, untilMs)
    await Promise.all([
      sleep(playMs),
      ...planned.map((fault) => faults.play(fault)),
      ...plan.requests.map((each) => workload.begin(each)),
    ])
    const history = {
      operations: workload.operations,
      replicas: site.replicas,
      faults: faults.recorded(),
      shards: plan.shards,
    }
    const stalls = await checkProgress(site, workload, history)
    const judge = (names: ExceptionName[]) => checkHistory(withExceptions(history, names))
    const violations = judge(exceptionNames)
    if (violations.length === 0 && judge([]).length > 0)
      exceptions = exceptionNames.filter(
        (name) => judge(exceptionNames.filter((each) => each !== name)).length > 0,
      )
    const wrong = [...workload.problems, ...violations]
    problems.push(
      ...wrong.map((text) => `Wrong result: ${text}`),
      ...findFalseRecords(history, site.currentPeriods).map((text) => `False record: ${text}`),
      ...findFalseOutages(site, faults).map((text) => `False outage: ${text}`),
      ...stalls.map((text) => `No progress: ${text}`),
    )
    operations = workload.operations.length
  }, seedMsMax)
  if (!hasEnded) problems.push(`No progress: The seed still waits for a request after ${seedMsMax} ms`)
  const { trace, crashes } = scheduler
  return {
    problems: [...crashes.slice(0, 1).map((text) => `Crash: ${text}`), ...problems],
    exceptions,
    site: `${plan.start} ${plan.setup} in ${plan.timeline === undefined ? 'no timeline' : `the timeline "${plan.timeline}"`}, with the shards ${JSON.stringify(plan.shards)} and the limits ${JSON.stringify(plan.limits)}`,
    faults: planned.map((fault) => ({ number: fault.number, text: describeFault(fault) })),
    operations,
    trace,
    traceHash: hash('sha256', trace.join('\n')),
  }
}

async function begin(site: Site, workload: Workload): Promise<void> {
  const { start } = site.plan
  await sleep(startMs)
  if (start === 'empty') return
  for (const key of workload.keys) await workload.send(1, 'put', key)
  await site.rest(agingMs, { isUpgrade: start === 'upgraded' })
  if (start === 'aged') await sleep(startMs)
}

/** Call it when the faults have ended. Its last reads also show whether a write was lost. */
async function checkProgress(site: Site, workload: Workload, history: SimulatedHistory): Promise<string[]> {
  const { shards, coordinators } = site.plan
  const keys = workload.readKeys
  const unread = workload.keys.slice(keys.length)
  const serves = async () => {
    if (workload.inFlight > 0) return false
    for (; unread.length > 0; unread.shift())
      if (!(await workload.send(1, 'head', unread[0] as string))) return false
    for (const at of coordinators.keys()) {
      for (const key of keys) if (!(await workload.send(at + 1, 'get', key))) return false
      for (const request of ['list', 'put', 'conditional put', 'delete'] as const)
        if (!(await workload.send(at + 1, request, 'probe'))) return false
    }
    return true
  }
  if (!(await pollUntil(serves, { everyMs: 500, withinMs: boundsMs.serving })))
    return [`The site does not serve within ${boundsMs.serving} ms after the last fault`]
  const lags = () => {
    const outdated = shards.flat().filter((node) => site.copies.stores[node]?.state !== 'current')
    return outdated.length > 0 ? [`Store ${outdated.join(' and ')} is not current`] : findLags(history)
  }
  await pollUntil(() => lags().length === 0, { everyMs: 500, withinMs: boundsMs.copies })
  return lags().map((lag) => `${lag} ${boundsMs.copies} ms after the last fault`)
}

/** A coordinator must not take its own pause for the silence of a node. See "Pauses of a coordinator" in docs/design/protocol.md. */
function findFalseOutages({ outdated }: Site, { played }: Faults): string[] {
  return outdated.flatMap(({ node, by, atMs }) => {
    // One change covers all silent stores of a machine. A coordinator that stops in the middle of a write leaves a store without it.
    const mayCause = ({ kind, targets, others }: PlannedFault) =>
      [...targets, ...others].some((name) => name.startsWith('store') && name.at(-1) === node.at(-1)) ||
      targets.some(
        (name) => name.startsWith('coordinator') && (kind === 'kill' || (kind === 'pause' && name !== by)),
      )
    const isExplained = played.some(
      ({ planned, startMs: fromMs, endMs }) =>
        fromMs <= atMs && endMs > atMs - aftermathMs && mayCause(planned),
    )
    return isExplained
      ? []
      : `${by} has recorded the healthy store ${node} as outdated at ${atMs.toFixed(1)} ms`
  })
}
