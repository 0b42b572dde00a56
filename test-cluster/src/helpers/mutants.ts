// Known bugs that test suites must find. Each is a few replacements in the source, made while it is loaded. So the source itself never
// changes.
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'

interface Edit {
  /** Below packages/, such as `store/src/store.ts`. */
  readonly file: string
  /** It must be there exactly once. */
  readonly text: string
  readonly replacement: string
}

export interface Mutant {
  readonly title: string
  readonly edits: readonly Edit[]
  /** The suite that finds it, without `.test.ts`, such as `store/test/faults/crash`. */
  readonly suite: string
  /** A pattern for the name of the test that must find it. Default: any test of the suite. */
  readonly test?: string
}

/** What happens at the same time also decides. So one run may miss what the next one finds. */
const seeds = [7, 100, 200, 300, 400]

const packages = join(import.meta.dirname, '../../../packages')
const vitest = join(dirname(createRequire(import.meta.url).resolve('vitest/package.json')), 'vitest.mjs')

/** For the configuration with which a suite meets the mutant that BACKPACK_MUTANT names. */
export function mutantPlugin(mutants: readonly Mutant[]) {
  const mutant = mutants.find(({ title }) => title === process.env['BACKPACK_MUTANT'])
  if (mutant !== undefined) requireFitting(mutant)
  return {
    name: 'mutant',
    enforce: 'pre' as const,
    transform: (source: string, path: string) =>
      mutant === undefined ? undefined : { code: mutate(mutant, path, source), map: null },
  }
}

/** Throws if the mutant does not fit the source any more. */
export function requireFitting(mutant: Omit<Mutant, 'suite'>): void {
  for (const { file } of mutant.edits) {
    const path = join(packages, file)
    mutate(mutant, path, readFileSync(path, 'utf8'))
  }
}

/** Returns the source with the bug, or what it was if the mutant leaves this file alone. */
export function mutate({ title, edits }: Omit<Mutant, 'suite'>, path: string, source: string): string {
  let mutated = source
  for (const { file, text, replacement } of edits) {
    if (path !== join(packages, file)) continue
    if (source.split(text).length !== 2)
      throw new Error(`The mutant "${title}" does not fit ${file} any more: it must have this once:\n${text}`)
    mutated = mutated.replace(text, () => replacement)
  }
  return mutated
}

/** Returns how the mutant's suite fails, or undefined if it passes with every seed. `config` is a vitest configuration with mutantPlugin(). */
export async function findMutant(mutant: Mutant, config: string): Promise<string | undefined> {
  let reason: string | undefined
  for (const seed of seeds) reason ??= await meet(mutant, config, seed)
  return reason
}

/** Returns why the short form of a suite fails, or undefined if it passes. */
function meet({ title, suite, test }: Mutant, config: string, seed: number): Promise<string | undefined> {
  const env = {
    ...process.env,
    BACKPACK_MUTANT: title,
    BACKPACK_TEST_SEED: String(seed),
    BACKPACK_FAULTS_FULL: '',
    NO_COLOR: '1',
  }
  const [packageName = '', ...rest] = suite.split('/')
  const cwd = join(packages, packageName)
  const args = [vitest, 'run', '--root', cwd, '--config', config, '--bail', '1', `${rest.join('/')}.test.ts`]
  if (test !== undefined) args.push('--testNamePattern', test)
  return new Promise((resolve, reject) => {
    execFile(process.execPath, args, { cwd, env }, (error, stdout, stderr) => {
      if (error === null) resolve(undefined)
      const reason = /^(?:Caused by: )?(\w*Error: (?!Property failed).*)$/m.exec(stdout + stderr)?.[1]
      // A test must have failed, and not the way to it.
      if (error !== null && (reason === undefined || !/^ +Tests +1 failed/m.test(stdout)))
        reject(new Error(`The suite did not run: ${stdout}${stderr}`))
      resolve(reason)
    })
  })
}
