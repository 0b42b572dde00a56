// `npm run simulate`. README.md describes it.
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { renewKeptSeeds } from './kept-seeds.js'
import { loadSimulation, type PlaySeed } from './load-simulation.js'
import { mutantOf } from './mutants.js'
import { timelineNames } from './play/timelines.js'
import { describeFailure, isUndecided, seedsFrom, shrink } from './search.js'

const usage = `Usage: npm run simulate -- [options]

Plays the consistency protocol under faults, on a virtual clock. Exits with 1 if a seed fails.

  --seed N         The seed, or the first seed of a search. Default: a random one
  --faults 3,7     Play only these faults of the seed, and do not shrink a failure. "all" and "none" work too
  --trace          Print the whole trace of the seed
  --seeds N        Search: play N consecutive seeds
  --minutes N      Search: play consecutive seeds for N minutes of CPU time
  --failures N     End the search when N seeds have failed. Default: it goes on
  --timeline NAME  Search only the seeds with this timeline, or with "none"
  --mutant TITLE   Play with a known bug of mutants.ts
  --renew          Replace each seed in kept-seeds.json that no longer meets its mutant or its exception`

const text = { type: 'string' } as const
const flag = { type: 'boolean' } as const

function parseOptions() {
  const options = {
    seed: text,
    faults: text,
    trace: flag,
    seeds: text,
    minutes: text,
    failures: text,
    timeline: text,
    mutant: text,
    renew: flag,
    help: flag,
  }
  const { values } = parseArgs({ options })
  const numberOf = (name: string, given: string | undefined, pattern = /^[1-9]\d{0,8}$/) => {
    if (given !== undefined && !pattern.test(given))
      throw new Error(`--${name} takes positive numbers of up to nine digits, not "${given}"`)
    return given === undefined ? undefined : Number(given)
  }
  const [seeds, minutes] = [
    numberOf('seeds', values.seeds),
    numberOf('minutes', values.minutes, /^(?=.*[1-9])\d{1,9}(?:\.\d+)?$/),
  ]
  const isSearch = seeds !== undefined || minutes !== undefined
  if (isSearch && (values.faults !== undefined || values.trace === true))
    throw new Error('--faults and --trace are for one seed, not for a search')
  if (!isSearch && (values.failures !== undefined || values.timeline !== undefined))
    throw new Error('--failures and --timeline need --seeds or --minutes')
  if (values.timeline !== undefined && ![...timelineNames, 'none'].includes(values.timeline))
    throw new Error(`--timeline takes one of these: ${timelineNames.join(', ')}, none`)
  if (values.renew === true && Object.keys(values).length > 1)
    throw new Error('--renew takes no other option')
  const failures = numberOf('failures', values.failures) ?? Infinity
  return {
    ...values,
    isShrunk: values.faults === undefined,
    seed: numberOf('seed', values.seed) ?? randomInt(1, 10 ** 9 / 2),
    faults:
      values.faults === 'none'
        ? []
        : values.faults === 'all'
          ? undefined
          : values.faults?.split(',').map((each) => numberOf('faults', each) as number),
    mutant: values.mutant === undefined ? undefined : mutantOf(values.mutant),
    limits: isSearch ? { seeds: seeds ?? Infinity, minutes: minutes ?? Infinity, failures } : undefined,
  }
}

function cpuMinutes(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 60e6
}

type Options = ReturnType<typeof parseOptions>

async function search(
  play: PlaySeed,
  { seed: firstSeed, timeline }: Options,
  limits: NonNullable<Options['limits']>,
): Promise<number> {
  console.log(`Searching from seed ${firstSeed}`)
  const totals = { seeds: 0, faults: 0, operations: 0 }
  const [failed, undecided]: [number[], number[]] = [[], []]
  const excused = new Map<string, number[]>()
  for (const seed of seedsFrom(firstSeed, timeline)) {
    const outcome = await play(seed)
    totals.faults += outcome.faults.length
    totals.operations += outcome.operations
    for (const name of outcome.exceptions) excused.getOrInsert(name, []).push(seed)
    if (isUndecided(outcome)) undecided.push(seed)
    else if (outcome.problems.length > 0) {
      failed.push(seed)
      console.log(
        `Seed ${seed} has failed: ${outcome.problems[0]?.split('\n')[0]} (${outcome.site.split(',')[0]})`,
      )
    }
    if (++totals.seeds % 500 === 0) console.log(`${totals.seeds} seeds so far, up to ${seed}`)
    if (totals.seeds >= limits.seeds || cpuMinutes() >= limits.minutes || failed.length >= limits.failures)
      break
  }
  console.log(
    `Played ${totals.seeds} seeds with ${totals.faults} faults and ${totals.operations} operations in ${cpuMinutes().toFixed(1)} CPU minutes`,
  )
  for (const [name, seeds] of excused)
    console.log(`${seeds.length} needed the exception "${name}", first seed ${seeds[0]}`)
  if (undecided.length > 0) console.log(`${undecided.length} have no verdict: ${undecided.join(', ')}`)
  console.log(failed.length === 0 ? 'None has failed' : `${failed.length} have failed: ${failed.join(', ')}`)
  return failed.length === 0 ? 0 : 1
}

async function main(options: Options): Promise<number> {
  const { seed, faults, isShrunk, trace, mutant, limits, renew } = options
  if (renew === true) return (await renewKeptSeeds()) ? 0 : 1
  const play = await loadSimulation(mutant)
  if (limits !== undefined) return search(play, options, limits)
  const outcome = await play(seed, faults)
  const unknown = faults?.find((number) => !outcome.faults.some((fault) => fault.number === number))
  if (unknown !== undefined) {
    console.error(`Seed ${seed} has no fault ${unknown}`)
    return 2
  }
  if (trace === true) console.log(outcome.trace.join('\n'))
  const hasFailed = outcome.problems.length > 0
  const counts = `${outcome.faults.length} faults and ${outcome.operations} operations`
  console.log(`Seed ${seed} has ${hasFailed ? 'failed' : 'passed'}, with ${counts}`)
  for (const name of outcome.exceptions) console.log(`It needs the exception "${name}"`)
  if (hasFailed) {
    const shrunk = isShrunk ? await shrink(play, seed, outcome) : outcome
    const numbers = shrunk.faults.map(({ number }) => number).join() || 'none'
    const withMutant = mutant === undefined ? '' : ` --mutant '${mutant.title}'`
    console.log(describeFailure(shrunk))
    console.log(`To repeat it: npm run simulate -- --seed ${seed} --faults ${numbers}${withMutant} --trace`)
  }
  console.log(outcome.traceHash)
  return hasFailed ? 1 : 0
}

let options: Options | undefined
try {
  options = parseOptions()
} catch (error) {
  console.error(`${(error as Error).message}\n\n${usage}`)
  process.exitCode = 2
}
if (options?.help === true) console.log(usage)
else if (options !== undefined) process.exitCode = await main(options)
