// One run on a new cluster or server: clients work while faults come and go, then it rests, and the history is checked.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { range } from '../../../src/cluster/cluster-layout.js'
import { pollUntil } from '../../../src/cluster/poll-until.js'
import { workspaceFolder } from '../../../src/cluster/workspace-programs.js'
import { SeededRandom } from '../../../src/helpers/seeded-random.js'
import { until } from '../../../src/helpers/until.js'
import { passed } from '../../helpers/at-once.js'
import { checkHistory } from '../checker/check-history.js'
import type { History } from '../checker/history.js'
import { Album } from './album.js'
import { coordinatorIds, FaultyCluster } from './faulty-cluster.js'
import { FaultyServer, type ServerFaultKind } from './faulty-server.js'
import { type FaultKind, faultWeights } from './fault-kinds.js'
import { Nemesis, type PlannedFault } from './nemesis.js'
import { keysOf, Workload } from './workload.js'
import type { VolumeWatch } from './volume-watch.js'

export interface RunOptions<Kind = FaultKind> {
  /** Decides the faults. Their timing, and so the requests, differ from run to run. */
  readonly seed: number
  readonly faults: readonly Kind[]
  /** A fault waits until clients have completed this many operations for each earlier one. */
  readonly operationsPerFault: number
  /** Has other builds of the daemons. */
  readonly workspace?: string | undefined
}

export interface RunReport {
  readonly violations: readonly string[]
  /** Operations with a definite result. */
  readonly completed: number
  /** Multipart objects that were unreadable at the end, because every disk with one of their parts was replaced. */
  readonly exemptObjects: number
  readonly history: History
  readonly outcomes: Readonly<Record<string, number>>
}

const clientCount = 8
const albumClientCount = 2
const clientTimeoutMs = 600
const overlappingMax = 4
const restingMs = 30_000

export function drawFaults(random: SeededRandom, count: number): FaultKind[] {
  return drawWeighted(faultWeights, random, count)
}

export function drawWeighted<Kind extends string>(
  kinds: Record<Kind, number>,
  random: SeededRandom,
  count: number,
): Kind[] {
  const weights = Object.entries(kinds) as [Kind, number][]
  const total = weights.reduce((sum, [, weight]) => sum + weight, 0)
  return range(count).flatMap(() => {
    let draw = random.next() * total
    return weights.find(([, weight]) => (draw -= weight) <= 0)?.[0] ?? []
  })
}

export async function runHistory(options: RunOptions): Promise<RunReport> {
  const { seed, faults, workspace } = options
  const bucketCount = Math.max(1, Math.ceil(faults.filter((kind) => kind === 'add a shard').length / 2))
  await using faulty = await FaultyCluster.start(bucketCount, workspace)
  const workload = new Workload(faulty, new SeededRandom(seed + 1))
  const nemesis = new Nemesis(faulty, workload, new SeededRandom(seed))
  return await runWith({ faulty, workload, nemesis }, options)
}

export async function runServerHistory(options: RunOptions<ServerFaultKind>): Promise<RunReport> {
  await using faulty = await FaultyServer.start(new SeededRandom(options.seed))
  const workload = new Workload(faulty, new SeededRandom(options.seed + 1))
  const album = new Album(workload, new SeededRandom(options.seed + 3))
  const pace = { timeoutMsMax: 16 * clientTimeoutMs, pauseMsMax: 1_000 }
  return await runWith({ faulty, workload, album, nemesis: faulty, ...pace }, options)
}

/** Outside the temporary directory of the tests, which is removed. JSON has null for an infinite `toMs`. */
export function saveReport(seed: number, report: Pick<RunReport, 'violations' | 'history'>): void {
  const folder = join(workspaceFolder(), '.cache/histories')
  const path = join(folder, `${seed}-${Date.now()}`)
  mkdirSync(folder, { recursive: true })
  writeFileSync(`${path}.txt`, report.violations.join('\n\n'))
  writeFileSync(`${path}.json`, JSON.stringify(report))
  console.log(`The history is in ${path}.json`)
}

interface Target<Kind> {
  readonly faulty: Pick<FaultyCluster, 'buckets' | 'volumes' | 'exited'>
  readonly workload: Workload
  readonly album?: Album
  readonly nemesis: Pick<Nemesis, 'bucket' | 'log'> & { plan(kind: Kind): PlannedFault }
  /** Clients wait up to this long after timeouts, so that the requests that they abandon do not pile up on a busy machine. */
  readonly timeoutMsMax?: number
  /** Clients rest for up to this long after a slow request. */
  readonly pauseMsMax?: number
}

async function runWith<Kind>(
  { faulty, workload, album, nemesis, pauseMsMax = 0, timeoutMsMax = clientTimeoutMs }: Target<Kind>,
  options: RunOptions<Kind>,
): Promise<RunReport> {
  const { seed } = options
  let isOver = false
  let exemptObjects = 0
  const clients = range(clientCount).map(async (number) => {
    const coordinator = 1 + (number % coordinatorIds.length)
    const load = album !== undefined && number <= albumClientCount ? album : workload
    for (let timeoutMs = clientTimeoutMs; !isOver;) {
      const startMs = performance.now()
      await load.step({ coordinator, bucket: nemesis.bucket, timeoutMs })
      const tookMs = performance.now() - startMs
      // The stores of a server share one process. If that is starved, workers that never rest keep it from catching up.
      if (pauseMsMax > 0) await passed(Math.min(pauseMsMax, 2 * tookMs))
      const factor = tookMs >= timeoutMs ? 2 : 0.9
      timeoutMs = Math.min(timeoutMsMax, Math.max(clientTimeoutMs, Math.round(factor * timeoutMs)))
    }
  })
  try {
    await injectFaults(nemesis, workload, options).finally(() => (isOver = true))
    await Promise.all(clients)
    for (const bucket of faulty.buckets) exemptObjects += await checkAtRest(workload, faulty.volumes, bucket)
    await album?.readAll({ coordinator: 1, bucket: nemesis.bucket, timeoutMs: restingMs })
  } finally {
    await workload.close()
  }
  const { operations, problems, completed, outcomes } = workload
  for (const name of faulty.exited()) problems.push(`${name} has exited`)
  const history = { operations, replicas: faulty.volumes.replicas, faults: nemesis.log }
  const violations = [...problems, ...checkHistory(history)].map((text) => `Run with seed ${seed}: ${text}`)
  return { violations, exemptObjects, completed, history, outcomes }
}

async function injectFaults<Kind>(
  nemesis: Target<Kind>['nemesis'],
  workload: Workload,
  { seed, faults, operationsPerFault }: RunOptions<Kind>,
): Promise<void> {
  const random = new SeededRandom(seed + 2)
  const active = new Map<Promise<unknown>, readonly string[]>()
  const failures: unknown[] = []
  // After a long burst, the clients owe the operations of many faults. The deadline is for those of one, and so detects a stall.
  async function untilCompleted(count: number): Promise<void> {
    while (workload.completed < count * operationsPerFault) {
      const goal = Math.min(count * operationsPerFault, workload.completed + operationsPerFault)
      await until(() => failures.length > 0 || workload.completed >= goal, 'clients complete operations')
      if (failures.length > 0) throw failures[0]
    }
  }
  for (const [at, kind] of faults.entries()) {
    const { claims, run } = nemesis.plan(kind)
    // Faults come in bursts: clients are slow during a fault, so waiting for them would keep faults apart.
    if (at === 0 || random.chance(0.35)) await untilCompleted(Math.max(1, at))
    else await passed(random.between(0, 200))
    const isClaimed = () => [...active.values()].flat().some((name) => claims.includes(name))
    while (active.size >= overlappingMax || isClaimed()) await Promise.race(active.keys())
    const running: Promise<unknown> = run().then(() => active.delete(running))
    // A fault that fails stays active, and is awaited later.
    running.catch((error: unknown) => failures.push(error))
    active.set(running, claims)
  }
  await Promise.all(active.keys())
  await untilCompleted(faults.length)
}

/**
 * Both coordinators must list what they return, and return whole objects. These reads are part of the history, too. Returns the
 * number of exempt objects.
 */
export async function checkAtRest(workload: Workload, volumes: VolumeWatch, bucket: string): Promise<number> {
  const lost = new Set<string>()
  let differences: string[] = []
  const agrees = async () => {
    differences = []
    for (const coordinator of coordinatorIds) {
      const client = { coordinator, bucket, timeoutMs: restingMs }
      const listed = await workload.list(client)
      const compare = async (key: string) => {
        const [inList, read] = [listed && (listed.get(key) ?? null), await workload.read(client, key)]
        if (read === undefined && volumes.hasLostPart(workload.sourceOf(inList ?? ''))) lost.add(key)
        else if (read === undefined || read !== inList)
          differences.push(`coordinator ${coordinator} lists ${key} as ${inList}, and GET returns ${read}`)
      }
      await Promise.all(keysOf(bucket).map(compare))
    }
    return differences.length === 0
  }
  await pollUntil(agrees, 'listings equal reads', restingMs).catch((error: unknown) => {
    if (differences.length === 0) throw error
    workload.problems.push(`At rest (null: no object, undefined: an error):\n${differences.join('\n')}`)
  })
  return lost.size
}
