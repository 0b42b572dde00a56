// Repeats all work in rounds, and takes a census of every process after each. A leak is a count that grows in every round, whereas pools,
// caches and work in flight level off. So a busy machine causes further rounds, but no failure.
import { sleep } from '@backpack/system'
import { until } from '@backpack/test-cluster/until'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { findOperations } from '../growth/operations.js'
import type { Work } from './requests.js'
import { daemons, type Setup, Site } from './site.js'

/** Kinds of work that are repeated equally often, and judged together. */
export interface Stage {
  readonly kinds: Record<string, Work>
  /** Of each kind, in the first round. Further rounds only confirm a suspicion, and are shorter. */
  readonly repetitions: number
  /** How many repetitions run concurrently. Default: 1. */
  readonly clients?: number
  /** Prepares a round, plays it, and cleans up. */
  readonly around?: (site: Site, play: () => Promise<void>) => Promise<void>
  /** A count that only this stage makes grow, up to a bound. */
  readonly bounded?: RegExp
}

const roundsMax = 10
/** Later rounds begin with a rest, so that what expires after some seconds levels off on a fast machine too. */
const rest = { fromRound: 5, ms: 12_000 }

/** Counts that grow for longer than the test runs, each with its bound. */
const bounded: readonly RegExp[] = [
  // The key map allocates its fixed number of segments on demand. The bytes of buffers are still compared.
  /\{words,slots,used\}|objects: (?:Uint32Array|ArrayBuffer)$/,
  // Node keeps an empty list until the cancelled timer would have fired.
  /TimersList/,
  // datesMax in response-head.ts.
  /Map of number => ".* GMT"/,
  // recentPlacesMax in hot-reader.ts, and needlesMax in deletion-times.ts.
  /(?:Set of|Map of number =>) number #/,
  // pendingBytesMax in variant-volume.ts. Each record has a buffer.
  /\{bytes,endBytes\}|objects: Buffer$/,
  // linesRememberedMax in serve-with-workers.ts.
  /\{worker,atMs\}/,
  // followedMax in upload-search.ts.
  /Map of "[0-9a-f]{32}" => number #/,
  // deletesMax in recent-deletes.ts.
  /\{name,atMs\}/,
  // The last 128 errors of the gateway.
  /\{Tsec,Tnsec,Time\}/,
  // The samples for the rates of the last minutes.
  /\{atMs,uploads,uploadedBytes\}/,
  // Node keeps the timings of 250 calls of fetch().
  /PerformanceResourceTiming|\{startTime,redirectStartTime|\{domainLookupStartTime/,
]

/** Every other job must exist in every setup. */
const optionalJobs: Record<string, (setup: Setup) => unknown> = {
  'job certificate-check': (setup) => setup.hasWorkers,
  'job crash-check': (setup) => setup.hasWorkers,
  // It runs once, after the name index of an old store was rebuilt.
  'job name-attributes': () => false,
  // Only separate daemons have it.
  'job zookeeper-access': () => false,
  'job worker-crashes': (setup) => setup.hasWorkers,
  'job workers': (setup) => setup.hasWorkers,
  'job saved-configuration': (setup) => setup.cluster,
  'job model-copy': (setup) => !setup.cluster,
  'job successor-check': (setup) => !setup.cluster,
}

/** Returns the growth in each round of every count that leaks. */
export async function findLeaks(setup: Setup, stages: readonly Stage[]): Promise<Record<string, number[]>> {
  const site = await Site.start(setup)
  const leaks: Record<string, number[]> = {}
  for (const stage of stages) if (stage.around === undefined) await play(site, stage, 1)
  let before = await censusOf(site, setup)
  for (const stage of stages) {
    const title = Object.keys(stage.kinds).join(', ')
    let suspects: Map<string, number[]> | undefined
    for (let round = 1; round <= roundsMax && suspects?.size !== 0; round++) {
      if (round >= rest.fromRound) await sleep(rest.ms)
      const repetitions = Math.min(
        stage.repetitions,
        round === 1 ? Infinity : Math.max(10, stage.repetitions / 20),
      )
      await play(site, stage, repetitions)
      const after = await censusOf(site, setup)
      suspects ??= new Map([...after.keys()].map((name) => [name, []]))
      for (const [name, growths] of suspects) {
        const growth = (after.get(name) ?? 0) - (before.get(name) ?? 0)
        if (growth >= growthMinOf(name, repetitions) && stage.bounded?.test(name) !== true)
          growths.push(growth)
        else suspects.delete(name)
      }
      const growing = suspects.size > 30 ? `${suspects.size} counts` : Object.fromEntries(suspects)
      console.log(`${repetitions} times ${title}. Growing after round ${round}:`, growing)
      before = after
    }
    for (const [name, growths] of suspects ?? []) leaks[`${title}: ${name}`] = growths
  }
  console.log('Requests to peers:', site.peers.counts)
  const unused = operationsOf(setup).filter((name) => !site.operationsUsed.has(name))
  expect.soft(unused, 'what the test does not repeat').toEqual([])
  return leaks
}

/** The growth from which a count is suspect. Workers share the repetitions, and so do the four ways in which a peer responds. */
function growthMinOf(name: string, repetitions: number): number {
  if (!name.includes(': bytes: ')) return 3 + 0.2 * repetitions
  // In a short round, the feedback that V8 collects about the code outweighs the rest.
  return repetitions < 100 ? 1_500_000 : 4_000 * repetitions
}

/** Work that fails is tried again, because the server may still be recovering from an outage or a census. */
async function play(site: Site, { kinds, clients = 1, around }: Stage, repetitions: number): Promise<void> {
  const playAll = async () => {
    for (const [name, work] of Object.entries(kinds)) {
      let begun = 0
      const client = async () => {
        while (begun++ < repetitions)
          await until(() => work(site, ++site.lastId).then(() => true), `${name} succeeds`)
      }
      await Promise.all(Array.from({ length: clients }, client))
    }
    await until(() => site.peers.awaitedEvents.size === 0, 'all events are delivered', 300_000)
  }
  await (around?.(site, playAll) ?? playAll())
}

async function censusOf(site: Site, setup: Setup): Promise<Map<string, number>> {
  // The processes for indexes and images are the same in every setup.
  const names = setup.isBusy === true ? /./ : daemons
  const byProcess = await site.order<[string, number][]>(names, 'census')
  return new Map(
    [...byProcess].flatMap(([processName, counts]) =>
      counts
        .filter(([name]) => !bounded.some((pattern) => pattern.test(name)))
        .map(([name, count]) => [`${processName}: ${name}`, count] as const),
    ),
  )
}

/** The jobs, the routes of the console and the subresources of S3, as found in the source. */
function operationsOf(setup: Setup): string[] {
  const source = readFileSync(
    join(import.meta.dirname, '../../../../coordinator/src/api/s3/routes.ts'),
    'utf8',
  )
  return findOperations()
    .filter(
      (name) => /^(?:job|console) /.test(name) && (!(name in optionalJobs) || optionalJobs[name]!(setup)),
    )
    .concat(source.match(/(?<=')[A-Z]+ \w+(?=': )/g)!)
    .filter((name) => setup.isAdministered === true || name.startsWith('job '))
}
