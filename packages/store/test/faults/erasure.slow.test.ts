// A store that fails or dies at any system call while it erases loses nothing and resurrects nothing, and erases the rest later.
// @module-tag redis
import { expect, test } from 'vitest'
import { faultCount, fullFaults } from '@backpack/test-cluster/fault-count'
import { printedRandom } from '@backpack/test-cluster/seeded-random'
import { temporaryDirectory } from '@backpack/test-cluster/temporary-directory'
import { patientRedis, startRedis } from '../helpers/redis-server.js'
import { skipDirectoryLocks } from '../helpers/skip-directory-locks.js'
import { ErasureRounds, faults } from './erasure-round.js'

skipDirectoryLocks()

test.each(['table', 'redis'])(
  'at any system call while a store erases, with the key map %s',
  async (kind) => {
    const random = printedRandom(`erasures with faults, ${kind}`)
    const redis = kind === 'redis' ? { port: (await startRedis()).port, ...patientRedis } : undefined
    const store = redis === undefined ? {} : { keyMap: { kind: 'redis' as const, redis } }
    const rounds = new ErasureRounds({ base: temporaryDirectory(), random, store })
    const calls = await rounds.fill()
    const count = faultCount(`system calls of ${calls} at which each fault comes`, {
      short: 1,
      full: calls,
    })
    for (const fault of faults) {
      for (let round = 1; round <= count; round++) {
        const atCall = fullFaults ? round : random.between(1, calls)
        expect(await rounds.run(fault, atCall), `${fault} at call ${atCall}`).toEqual([])
      }
    }
  },
)
