// SIGKILL leaves the page cache alone and so cannot show a missing sync: here a disk forgets what was not synced.
import { expect, test } from 'vitest'
import { faultCount } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { type PowerCuts, PowerCutRounds } from './power-cut-round.js'

skipDirectoryLocks()

/** Rounds are random, so some loops go on until one of them has had the wanted effect. */
const extraCutsMax = 300

/** All planned cuts may come before anything is acknowledged. */
function needsMore({ acknowledgements }: PowerCutRounds, cut: number, cuts: number): boolean {
  return cut <= cuts || (acknowledgements <= cuts && cut <= cuts + extraCutsMax)
}

function makeRounds(purpose: string, forgets: PowerCuts['forgets'] = 'none'): PowerCutRounds {
  return new PowerCutRounds({ base: temporaryDirectory(), random: printedRandom(purpose), forgets })
}

test('after a power cut at any moment every acknowledged put and delete survives, and nothing half-written', async () => {
  const cuts = faultCount('power cuts', { short: 5, full: 300 })
  const rounds = makeRounds('power cuts')
  for (let cut = 1; needsMore(rounds, cut, cuts); cut++)
    expect(await rounds.powerCut(), `power cut ${cut}`).toEqual([])
  console.log(`acknowledged before the cuts: ${rounds.acknowledgements}`)
  expect(rounds.acknowledgements).toBeGreaterThan(cuts)
})

test('what a killed process left unsynced is synced by recovery before it is served', async () => {
  const cuts = faultCount('kills followed by a power cut', { short: 5, full: 300 })
  const rounds = makeRounds('kills followed by a power cut')
  for (let cut = 1; needsMore(rounds, cut, cuts); cut++)
    expect(await rounds.killThenPowerCut(), `kill ${cut}`).toEqual([])
  expect(rounds.acknowledgements).toBeGreaterThan(cuts)
})

test.each([
  { forgets: 'files', seen: 'syncs of files are' },
  { forgets: 'folders', seen: 'syncs of folders are' },
  { forgets: 'recovery', seen: 'the sync of what recovery adopts is' },
] as const)('these rounds notice when $seen left out', async ({ forgets }) => {
  const rounds = makeRounds(`forgotten: ${forgets}`, forgets)
  let problems: string[] = []
  for (let cut = 0; cut < extraCutsMax && problems.length === 0; cut++) {
    problems = forgets === 'recovery' ? await rounds.killThenPowerCut() : await rounds.powerCut()
  }
  expect(problems).not.toEqual([])
})
