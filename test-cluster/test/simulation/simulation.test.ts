import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { requireFitting } from '../../src/helpers/mutants.js'
import { findSeed, keptSeeds } from './kept-seeds.js'
import { loadSimulation } from './load-simulation.js'
import { mutantOf, mutants } from './mutants.js'
import { exceptionNames } from './play/exceptions.js'
import { describeFailure } from './search.js'

const play = await loadSimulation()

function simulate(...args: string[]): Promise<{ code: unknown; lines: string[]; stderr: string }> {
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      [join(import.meta.dirname, 'simulate.mjs'), ...args],
      (error, stdout, stderr) =>
        resolve({ code: error?.code ?? 0, lines: stdout.trim().split('\n'), stderr }),
    )
  })
}

test.each([1, 2, 3, 4, 5, 6])('seed %i passes', async (seed) => {
  const outcome = await play(seed)
  expect(outcome.problems, describeFailure(outcome)).toEqual([])
  expect(outcome.faults).not.toEqual([])
  expect(outcome.operations).toBeGreaterThan(20)
})

test.each(keptSeeds.filter(({ kind }) => kind !== 'mutant'))(
  'a seed passes only with the $kind: $title',
  async (kept) => {
    expect(await findSeed(kept)).toBeDefined()
  },
)

test('each exception has a seed that needs it', () => {
  const titles = keptSeeds.flatMap(({ kind, title }) => (kind === 'exception' ? title : []))
  expect(titles.toSorted()).toEqual(exceptionNames.toSorted())
})

test('a search goes on after a failure, and lists the failed seeds', async () => {
  const mutant = ['--mutant', 'ignores a node whose disk is slow', '--timeline', 'write on a hanging disk']
  const { code, lines } = await simulate('--seed', '1', '--seeds', '40', '--failures', '2', ...mutant)
  expect([code, lines.at(-1)]).toEqual([1, expect.stringMatching(/^2 have failed: \d+, \d+$/)])
})

test('a new process prints the same hash of the trace as one that has played other seeds', async () => {
  const { code, lines } = await simulate('--seed', '100')
  expect([code, lines.at(-1)]).toEqual([0, (await play(100)).traceHash])
})

test('a wrong option is refused', async () => {
  const { code, stderr } = await simulate('--seed', 'one')
  expect([code, stderr.split(' ')[0]]).toEqual([2, '--seed'])
})

test('every mutant fits the source', () => {
  for (const mutant of [
    ...mutants,
    ...keptSeeds.flatMap(({ kind, title }) => (kind === 'exception' ? [] : mutantOf(title))),
  ])
    expect(() => requireFitting(mutant)).not.toThrow()
})
