// `npm run simulate`. README.md describes it.
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { loadSimulation } from './load-simulation.js'
import { mutantOf } from './mutants.js'
import { describeFailure, search, shrink } from './search.js'

const usage = `Usage: npm run simulate -- [options]

Plays the consistency protocol under faults, on a virtual clock. Exits with 1 if a seed fails.

  --seed N        The seed, or the first seed of a search. Default: a random one
  --faults 3,7    Play only these faults of the seed, and do not shrink a failure. "none" plays no fault
  --trace         Print the whole trace of the seed
  --seeds N       Search: play up to N consecutive seeds
  --minutes N     Search: play consecutive seeds for N minutes of CPU time
  --mutant TITLE  Play with a known bug of mutants.ts`

const text = { type: 'string' } as const
const flag = { type: 'boolean' } as const

function parseOptions() {
  const options = {
    seed: text,
    faults: text,
    trace: flag,
    seeds: text,
    minutes: text,
    mutant: text,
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
  return {
    ...values,
    seed: numberOf('seed', values.seed) ?? randomInt(1, 10 ** 9 / 2),
    faults:
      values.faults === 'none'
        ? []
        : values.faults?.split(',').map((each) => numberOf('faults', each) as number),
    mutant: values.mutant === undefined ? undefined : mutantOf(values.mutant),
    limits: isSearch ? { seeds: seeds ?? Infinity, minutes: minutes ?? Infinity } : undefined,
  }
}

function cpuMinutes(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 60e6
}

async function main({
  seed: firstSeed,
  faults,
  trace,
  mutant,
  limits,
}: ReturnType<typeof parseOptions>): Promise<number> {
  const play = await loadSimulation(mutant)
  let seed = firstSeed
  if (limits !== undefined) {
    console.log(`Searching from seed ${seed}`)
    const result = await search(play, seed, (played) => {
      if (played > 0 && played % 500 === 0) console.log(`${played} seeds have passed`)
      return played === 0 || (played < limits.seeds && cpuMinutes() < limits.minutes)
    })
    console.log(
      `Played ${result.seeds} seeds with ${result.faults} faults and ${result.operations} operations in ` +
        `${cpuMinutes().toFixed(1)} CPU minutes: ${Math.round((60 * result.faults) / cpuMinutes())} faults in a CPU hour`,
    )
    if (result.failedSeed === undefined) return 0
    seed = result.failedSeed
  }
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
  if (hasFailed) {
    const shrunk = faults === undefined ? await shrink(play, seed, outcome) : outcome
    const numbers = shrunk.faults.map(({ number }) => number).join() || 'none'
    const withMutant = mutant === undefined ? '' : ` --mutant '${mutant.title}'`
    console.log(describeFailure(shrunk))
    console.log(`To repeat it: npm run simulate -- --seed ${seed} --faults ${numbers}${withMutant} --trace`)
  }
  console.log(outcome.traceHash)
  return hasFailed ? 1 : 0
}

let options: ReturnType<typeof parseOptions> | undefined
try {
  options = parseOptions()
} catch (error) {
  console.error(`${(error as Error).message}\n\n${usage}`)
  process.exitCode = 2
}
if (options?.help === true) console.log(usage)
else if (options !== undefined) process.exitCode = await main(options)
