import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { requireFitting } from '../../src/helpers/mutants.js'
import { loadSimulation } from './load-simulation.js'
import { findingSeeds, mutantOf, mutants } from './mutants.js'
import { describeFailure } from './search.js'

/** These have failed once. Each has led to a fix, or to an exception in docs/design/consistency.md. */
const keptSeeds = [235, 1_000_260, 1_000_385, 2_000_264, 7_000_314, 10_000_237, 10_100_084, 30_050_192]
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

test.each([...Array.from({ length: 6 }, (_, at) => at + 1), ...keptSeeds])('seed %i passes', async (seed) => {
  const outcome = await play(seed)
  expect(outcome.problems, describeFailure(outcome)).toEqual([])
  expect(outcome.faults).not.toEqual([])
  expect(outcome.operations).toBeGreaterThan(50)
})

test('a delayed upload survives two conditional writes that have missed its node', async () => {
  // If a change of timing lets the mutant pass, choose other faults of this seed. About one subset in 50 finds it.
  const faults = [3, 6, 7, 8, 9, 10, 11, 15, 19, 21, 26, 29, 31, 32, 34, 36, 37, 39, 41, 43, 44, 47, 48]
  const mutated = await loadSimulation(
    mutantOf('overlooks a conditional write whose intent another one has removed'),
  )
  expect((await mutated(1_000_260, faults)).problems[0]).toContain('is not linearizable')
  expect((await play(1_000_260, faults)).problems).toEqual([])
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
  for (const mutant of [...mutants, ...Object.keys(findingSeeds).map(mutantOf)])
    expect(() => requireFitting(mutant)).not.toThrow()
})
