// The seeds that meet a known bug or a documented exception. A change of the product's timing can make a seed miss. Other seeds with the
// same timeline then meet the same thing, so each entry is only the start of a short search.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { loadSimulation } from './load-simulation.js'
import { mutantOf } from './mutants.js'
import { isUndecided, seedsFrom } from './search.js'

export interface KeptSeed {
  /** The title of a mutant, or the heading of an exception in docs/design/consistency.md. */
  readonly title: string
  /** A fix is a mutant that reverts the fix of a failed seed. */
  readonly kind: 'mutant' | 'fix' | 'exception'
  /** A name in timelines.ts, or "none". */
  readonly timeline: string
  readonly seed: number
}

const path = join(import.meta.dirname, 'kept-seeds.json')
const seedsMax = 40

export const keptSeeds = JSON.parse(readFileSync(path, 'utf8')) as readonly KeptSeed[]

/** The first seed from the kept one on that passes, but fails with the mutant or without the exception. */
export async function findSeed({
  title,
  kind,
  timeline,
  seed: firstSeed,
}: KeptSeed): Promise<number | undefined> {
  const intact = await loadSimulation()
  const mutated = kind === 'exception' ? undefined : await loadSimulation(mutantOf(title))
  for (const seed of seedsFrom(firstSeed, timeline).take(seedsMax)) {
    const failure = await mutated?.(seed)
    if (failure !== undefined && (failure.problems.length === 0 || isUndecided(failure))) continue
    const { problems, exceptions } = await intact(seed)
    if (problems.length === 0 && (failure !== undefined || exceptions.some((name) => name === title)))
      return seed
  }
  return undefined
}

/** Returns whether every entry has a seed. */
export async function renewKeptSeeds(): Promise<boolean> {
  const entries = [...keptSeeds]
  let isComplete = true
  for (const [at, entry] of entries.entries()) {
    const seed = await findSeed(entry)
    console.log(`${entry.title}: ${seed === undefined ? `none of ${seedsMax} seeds` : `seed ${seed}`}`)
    isComplete &&= seed !== undefined
    entries[at] = { ...entry, seed: seed ?? entry.seed }
    writeFileSync(path, `${JSON.stringify(entries, undefined, 2)}\n`)
  }
  return isComplete
}
