// Repeats all work in rounds, and takes a census of every process after each. A leak is a count that grows in every round, whereas pools,
// caches and work in flight level off. So a busy machine causes further rounds, but no failure.
import { sleep } from '@backpack/system'
import { until } from '@backpack/test-cluster/until'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { findOperations } from '../growth/operations.js'
import { administration, requests, requestsWithoutReplica, type Work } from './requests.js'
import { isOtherBuild, type Setup, Site } from './site.js'

const roundsMax = 10
/** Later rounds begin with a rest, so that what expires after some seconds levels off on a fast machine too. */
const rest = { fromRound: 5, ms: 12_000 }
/** The growth for each repetition from which a count is suspect. */
const growthMin = { count: 0.7, bytes: 2_000 }
/** V8 keeps collecting feedback about the code. */
const warmUpBytes = 1_500_000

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
  'job worker-crashes': (setup) => setup.hasWorkers,
  'job workers': (setup) => setup.hasWorkers,
  'job saved-configuration': (setup) => setup.cluster,
  'job model-copy': (setup) => !setup.cluster,
  'job successor-check': (setup) => !setup.cluster,
}

/** Returns the growth in each round of every count that leaks. */
export async function findLeaks(setup: Setup, repetitions: number): Promise<Record<string, number[]>> {
  const site = await Site.start(setup)
  const rounds = new Rounds(site, { ...requests, ...(setup.isAdministered && administration) })
  await rounds.play(Math.ceil(repetitions / 5))
  let before = await censusOf(site)
  let suspects: Map<string, number[]> | undefined
  for (let round = 1; round <= roundsMax && suspects?.size !== 0; round++) {
    if (round >= rest.fromRound) await sleep(rest.ms)
    await rounds.play(repetitions)
    const after = await censusOf(site)
    suspects ??= new Map([...after.keys()].map((name) => [name, []]))
    for (const [name, growths] of suspects) {
      const growth = (after.get(name) ?? 0) - (before.get(name) ?? 0)
      const limit = name.includes(': bytes: ')
        ? warmUpBytes + growthMin.bytes * repetitions
        : growthMin.count * repetitions
      // A day keeps the figures of removed buckets, up to bucketsMax in day-figures.ts.
      const isExpected = setup.isAdministered === true && name.includes('{requests,clientErrors,')
      if (growth >= limit && !isExpected) growths.push(growth)
      else suspects.delete(name)
    }
    if (round > 1)
      console.log(
        `Round ${round} of ${repetitions} repetitions; still growing:`,
        Object.fromEntries(suspects),
      )
    before = after
  }
  if (!isOtherBuild) {
    const used = new Set([...site.routesUsed, ...rounds.jobsRun])
    expect
      .soft(
        operationsOf(setup).filter((name) => !used.has(name)),
        'what the test does not repeat',
      )
      .toEqual([])
  }
  return Object.fromEntries(suspects ?? [])
}

class Rounds {
  readonly jobsRun = new Set<string>()
  readonly #site: Site
  readonly #kinds: Record<string, Work>
  #lastId = 0

  constructor(site: Site, kinds: Record<string, Work>) {
    this.#site = site
    this.#kinds = kinds
  }

  async play(repetitions: number): Promise<void> {
    const site = this.#site
    const jobs = () => this.#runJobs()
    if (site.proxy !== undefined) {
      site.proxy.cut({ refuse: true })
      await this.#repeat({ requestsWithoutReplica, jobs }, repetitions)
      site.proxy.accept()
      // This gives compaction its work.
      await this.#repeat({ emptyTrash: () => site.server.run('trash', 'empty', 'photos', '--yes') }, 1)
    }
    const backup = async () => expect([...(await site.order(/^server/, 'backup')).values()]).toEqual([true])
    await this.#repeat({ ...this.#kinds, jobs, ...(!isOtherBuild && { backup }) }, repetitions)
    await until(() => site.peers.awaitedEvents.size === 0, 'all events are delivered', 300_000)
  }

  /** Work that fails is tried again, because the server may still be recovering from the outage or the census. */
  async #repeat(kinds: Record<string, Work>, repetitions: number): Promise<void> {
    for (const [name, work] of Object.entries(kinds)) {
      for (let done = 0; done < repetitions; done++)
        await until(() => work(this.#site, ++this.#lastId).then(() => true), `${name} succeeds`)
    }
  }

  async #runJobs(): Promise<void> {
    for (const names of (await this.#site.order<string[]>(/^(?:server|worker|replica) /, 'jobs')).values())
      for (const name of names) this.jobsRun.add(`job ${name}`)
  }
}

async function censusOf(site: Site): Promise<Map<string, number>> {
  const byProcess = await site.order<[string, number][]>(/./, 'census')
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
    .concat(source.match(/(?<=')[A-Z]+ \w+(?=': \[)/g)!)
    .filter((name) => setup.isAdministered === true || name.startsWith('job '))
}
