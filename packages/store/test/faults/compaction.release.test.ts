// A compaction that fails or dies at any system call loses nothing and resurrects nothing, and the next one succeeds.
// @module-tag redis
import { expect, test } from 'vitest'
import { faultCount, fullFaults } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { patientRedis, startRedis } from '../helpers/redis-server.js'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { CompactionRounds, type Fault, faults } from './compaction-round.js'

skipDirectoryLocks()

/** A store waits for its disk most of the time. Stores with the same keys cannot share a Redis. */
const atOnce = { table: 4, redis: 1 }

interface Round {
  readonly fault: Fault
  readonly atCall: number
  readonly besideOthers: boolean
}

async function expectNoProblems(
  rounds: CompactionRounds,
  planned: readonly Round[],
  roundsAtOnce: number,
): Promise<void> {
  const left = [...planned]
  const goOn = async () => {
    for (let round = left.pop(); round !== undefined; round = left.pop()) {
      const { fault, atCall, besideOthers } = round
      const where = `${fault} at call ${atCall}${besideOthers ? ' beside others' : ''}`
      expect(await rounds.run(fault, atCall, { besideOthers }), where).toEqual([])
    }
  }
  await Promise.all(Array.from({ length: roundsAtOnce }, goOn))
}

/** This many calls, spread from the first to the last. A single one is in the middle. */
function spread(calls: number, count: number): number[] {
  if (count === 1) return [Math.ceil(calls / 2)]
  return Array.from({ length: count }, (_, at) => 1 + Math.round((at * (calls - 1)) / (count - 1)))
}

test.each([
  { kind: 'table', part: 1 },
  { kind: 'redis', part: 0.1 },
] as const)('at every system call of a compaction, with the key map $kind', async ({ kind, part }) => {
  const random = printedRandom(`compactions with faults, ${kind}`)
  const redis = kind === 'redis' ? { port: (await startRedis()).port, ...patientRedis } : undefined
  const store = redis === undefined ? {} : { keyMap: { kind: 'redis' as const, redis } }
  const rounds = new CompactionRounds({ base: temporaryDirectory(), random, store })
  const calls = await rounds.fill()
  for (const fault of faults) {
    const all = calls[fault]
    const count = faultCount(`${fault} at so many of ${all} system calls`, {
      short: 1,
      full: Math.ceil(all * part),
    })
    const alone = spread(all, count).map((atCall) => ({
      fault,
      atCall,
      besideOthers: false,
    }))
    const some = Array.from({ length: Math.ceil(count / 5) }, () => random.between(1, all))
    const beside = some.map((atCall) => ({ fault, atCall, besideOthers: true }))
    await expectNoProblems(rounds, [...alone, ...beside], atOnce[kind])
  }
  console.log(`compactions that failed: ${rounds.ends.failed}, that ended well: ${rounds.ends.done}`)
})

test('a power cut during a compaction loses nothing that was acknowledged', async () => {
  const random = printedRandom('power cuts during compactions')
  const rounds = new CompactionRounds({ base: temporaryDirectory(), random })
  const cuts = faultCount('power cuts during a compaction', { short: 1, full: 200 })
  while (rounds.ends.failed < cuts) {
    const calls = await rounds.fill()
    const some = Array.from({ length: fullFaults ? 40 : 2 }, () => random.between(1, calls['power cut']))
    await expectNoProblems(
      rounds,
      some.map((atCall) => ({ fault: 'power cut', atCall, besideOthers: true })),
      atOnce.table,
    )
  }
  const { ends, acknowledgements } = rounds
  console.log(`power cuts during a compaction: ${ends.failed}, acknowledged beside them: ${acknowledgements}`)
})
