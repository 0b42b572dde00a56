// Measures whether cold reads hold up hot ones. 80 % of the requests are for blobs in memory, 20 % for blobs on disk. The latency
// of the hot ones is compared with that of an all-hot load. The rate is fixed and far below what the store can do.
import { blobName } from '../blobs.mjs'
import { storeDirectory } from '../data-sets.mjs'
import { readOverHttp } from '../load/fill.mjs'
import { busyNote, calmP99Ms, paceNote, percentiles, runPacedLoad } from '../load/paced-load.mjs'
import { interleave, medianOf } from '../measure/interleave.mjs'
import { holdInMemory, volumesOf } from '../measure/lock-pages.mjs'
import { dropCaches } from '../measure/memory.mjs'
import { compare } from '../report/row.mjs'
import { startBackpack } from '../servers/backpack.mjs'
import { range, repeat, required } from '../../lists.mjs'

const coldEvery = 5
/** The first blobs are hot. Those right behind are not used, because the fill was not quite in order. */
const hotShare = 0.2
const coldFromShare = 0.25
/** A blob with its header, its name and some room. */
const needleBytes = 20_600

/** @type {import('../../types.js').Measure} */
export async function measureMixed(context, scope) {
  const data = await storeDirectory(context)
  const hotCount = Math.floor(context.blobs * hotShare)
  const dropped = dropCaches([data])
  const files = volumesOf(data).slice(0, 1)
  const held = await holdInMemory(scope, { work: context.work, files, bytesEach: hotCount * needleBytes })
  const { port } = await scope.use(startBackpack({ data }))
  // The first pass marks the blobs as read. The second one reads them from memory.
  await repeat(2, () => readOverHttp(port, range(hotCount)))
  const nextCold = shuffledFrom(Math.floor(context.blobs * coldFromShare), context.blobs)
  const measure = async (/** @type {boolean} */ withCold) => {
    /** @type {[number[], number[]]} */
    const [hot, cold] = [[], []]
    await runPacedLoad(port, context.seconds, (sequence) =>
      withCold && sequence % coldEvery === 0
        ? { name: blobName(nextCold()), latenciesMs: cold }
        : { name: blobName(Math.floor(Math.random() * hotCount)), latenciesMs: hot },
    )
    return { ...percentiles(hot), coldP99Ms: percentiles(cold).p99Ms }
  }
  await measure(false)
  const runs = await interleave({ ours: true, theirs: false }, context, measure)
  const goal = medianOf(runs.theirs, 'p99Ms') <= calmP99Ms ? { most: 2 } : undefined
  const notes = [
    `${paceNote}; ${dropped}; hot pages ${held}`,
    `p99 of the cold ones ${medianOf(runs.ours, 'coldP99Ms').toFixed(2)} ms`,
    ...(goal === undefined ? [busyNote] : []),
  ]
  const line = { key: 'mixed', unit: 'ms', work: 'p99 of the hot ones, 20 % cold beside' }
  return [
    compare({ ...line, field: 'p99Ms', goal }, runs, 'all hot', notes),
    compare({ ...line, work: 'p50 of the same', field: 'p50Ms' }, runs, 'all hot'),
  ]
}

/** Returns each number once, in random order. Throws when all are used up. @param {number} first @param {number} end */
function shuffledFrom(first, end) {
  const numbers = Uint32Array.from({ length: end - first }, (_, index) => first + index)
  let left = numbers.length
  return () => {
    if (left === 0)
      throw new Error('no cold blobs are left: give more --blobs, or fewer --runs and --seconds')
    const at = Math.floor(Math.random() * left--)
    const number = required(numbers[at])
    numbers[at] = required(numbers[left])
    return number
  }
}
