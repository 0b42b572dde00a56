// `npm run bench:scale`: fills one store with a hundred million tiny photos, and measures everything whose cost grows with their number.
import { mkdirSync, statfsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { SetupError } from '../../setup/setup-error.mjs'
import { rowOptions, runBench, wholeNumber } from '../run-bench.mjs'
import { readProcBytes } from '../store/measure/memory.mjs'
import { folderBytes, startNode } from './node.mjs'
import { photosMax, storedBytes } from './photos.mjs'
import { removeNameIndex, steps } from './steps.mjs'
/** @import { Line } from '../types.js' */

const usage = `npm run bench:scale -- [options]
  --photos N        how many photos the fill leaves in the store (100000000, which need about 40 GB of disk and 5 GB of memory)
  --data DIR        keep the store in this directory, so that steps can run one by one and an interrupted fill continues
  --only STEPS      some of ${Object.keys(steps).join(',')}
  --seconds N       the length of the step get (30)`

const footnote = `The photos have 4 bytes, names in a bucket in random order, and MD5 ETags. CPU is user and system time of the store and its
name index. Files are read from the page cache as far as it holds them. Automatic compaction and the scrub are off.`

/** Generous: for the name index on disk, and for the memory of one store. */
const bytesPerPhoto = { index: 120, memory: 20 }

await runBench({
  usage,
  footnote,
  flags: { photos: '100000000', data: undefined, only: Object.keys(steps).join(','), seconds: '30' },
  parse: (values) => ({
    ...rowOptions(values, steps),
    photos: wholeNumber(values, 'photos', 200_000, photosMax),
    seconds: wholeNumber(values, 'seconds', 1, 3_600),
    data: values['data'],
  }),
  programs: () => [],
  async measure({ only, photos, seconds, say, work, data: kept }) {
    const directory = resolve(kept ?? work)
    const data = join(directory, 'store')
    mkdirSync(directory, { recursive: true })
    requireRoom(directory, only, photos)
    if (only.includes('index')) removeNameIndex(data)
    /** @type {import('./node.mjs').Node | undefined} */
    let running
    const node = async () => (running ??= await startNode(data))
    const stop = async () => {
      await running?.stop()
      running = undefined
    }
    /** @type {Line[]} */
    const lines = []
    try {
      for (const [key, step] of Object.entries(steps)) {
        if (!only.some((wanted) => wanted === key)) continue
        say(`${key} …`)
        for (const line of await step({ data, photos, seconds, say, node, stop })) {
          say(`  ${line.work}: ${line.value.toFixed(2)} ${line.unit}; ${line.notes.join('; ')}`)
          lines.push(line)
        }
      }
    } finally {
      await stop()
    }
    return { lines }
  },
})

/** Throws unless the steps have photos to work on, and enough disk and memory. @param {string} directory @param {string[]} only @param {number} wanted */
function requireRoom(directory, only, wanted) {
  const photoBytes = storedBytes.needle + storedBytes.record
  const present = folderBytes(join(directory, 'store', 'volumes')) / photoBytes
  const photos = only.includes('fill') ? Math.max(present, wanted) : present
  if (photos < 1)
    throw new SetupError(`${directory} has no photos.`, 'Run the step fill first, with the same --data.')
  const { bavail, blocks, bsize } = statfsSync(directory)
  const indexBytes = photos * bytesPerPhoto.index - folderBytes(join(directory, 'store', 'names', 'level'))
  const diskBytes =
    (photos - present) * photoBytes +
    (only.includes('index') || only.includes('list') ? indexBytes : 0) +
    // The reserve of a store.
    (3500 * 2 ** 20 + 0.02 * blocks * bsize)
  const memoryBytes = (only.includes('compare') ? 2 : 1) * photos * bytesPerPhoto.memory + 2 ** 30
  const freeMemoryBytes = Math.min(
    readProcBytes('meminfo', 'MemAvailable'),
    process.constrainedMemory() || Number.POSITIVE_INFINITY,
  )
  /** @param {string} what @param {number} neededBytes @param {number} freeBytes */
  const require = (what, neededBytes, freeBytes) => {
    if (neededBytes <= freeBytes) return
    const [needed, free] = [neededBytes, freeBytes].map((bytes) => (bytes / 1e9).toFixed(1))
    throw new SetupError(
      `These steps need ${needed} GB of ${what}, and ${free} GB are free.`,
      'Free some, or lower --photos.',
    )
  }
  require(`disk in ${directory}`, diskBytes, bavail * bsize)
  require('memory', memoryBytes, freeMemoryBytes)
}
