// Warns before a process runs out of open files or memory. See docs/reference/alerts.md#open-files-and-memory.
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8'
import { countDescriptors, descriptorLimit, descriptorsToWarnAt } from './descriptors.js'
import { formatBytes, formatCount } from './format.js'
import type { Jobs, PeriodicJob } from './periodic-job.js'
import { machineMemory, memoryGroups, type MemoryUse } from './usable-machine.js'

const everyMs = 10_000
/** The checks in a row after which a warning begins or ends. */
const checks = { begin: 3, end: 6 }
/** A warning lasts until the use is below this fraction of the use at which it began. */
const endRatio = 0.9
/** V8 spends most of its time collecting well before the heap is full. */
const warningRatios = { heap: 0.7, memory: 0.9 }
/** A slow count of the descriptors is repeated only after this many times its duration. */
const countRestFactor = 500

export interface Reading {
  /** The use, as a fraction of the use at which the warning begins. */
  readonly level: number
  readonly message: string
}

/** The jobs fail with the codes OPEN_FILES_LOW and MEMORY_LOW. Returns a function that closes them. */
export function watchLimits(jobs: Jobs, daemonName: string): () => Promise<void> {
  if (process.env['BACKPACK_LIMIT_WARNINGS'] === 'off') return () => Promise.resolve()
  const readOpenFiles = openFilesReader(daemonName)
  const [ofFiles, ofMemory] = [new LimitWarning(), new LimitWarning()]
  const files: PeriodicJob = jobs.start({
    name: 'open-files-check',
    failure: 'open files are running out',
    everyMs,
    run() {
      const message = ofFiles.next(readOpenFiles())
      if (message !== undefined) files.noteFailure({ code: 'OPEN_FILES_LOW' }, {}, message)
    },
  })
  const memory: PeriodicJob = jobs.start({
    name: 'memory-check',
    failure: 'memory is running out',
    everyMs,
    run() {
      const message = ofMemory.next(readMemory(daemonName))
      if (message !== undefined) memory.noteFailure({ code: 'MEMORY_LOW' }, {}, message)
    },
  })
  return async () => void (await Promise.all([files.close(), memory.close()]))
}

/** Turns readings into a warning that neither a short peak nor a short dip changes. */
export class LimitWarning {
  /** Set while the warning lasts. */
  #message: string | undefined
  #contraryChecks = 0

  /** Returns the message of the warning, if there is one. */
  next({ level, message }: Reading): string | undefined {
    const isOn = this.#message !== undefined
    const isHigh = level >= (isOn ? endRatio : 1)
    if (isHigh === isOn || ++this.#contraryChecks >= (isOn ? checks.end : checks.begin)) {
      this.#contraryChecks = 0
      this.#message = isHigh ? message : undefined
    }
    return this.#message
  }
}

function openFilesReader(daemonName: string): () => Reading {
  let limit: number | undefined
  let open = 0
  let countAtMs = 0
  return () => {
    // Only on Linux is it cheap to read, and can be changed from outside.
    if (limit === undefined || process.platform === 'linux') limit = descriptorLimit()
    const startedAtMs = performance.now()
    if (startedAtMs >= countAtMs && Number.isFinite(limit)) {
      open = countDescriptors()
      // The process may have been paused meanwhile, so the rest is at most a millisecond for each descriptor.
      const pauseMs = Math.min(countRestFactor * (performance.now() - startedAtMs), open)
      countAtMs = Number.isFinite(open) ? startedAtMs + pauseMs : 0
    }
    if (limit === undefined || !Number.isFinite(open))
      return {
        level: Number.POSITIVE_INFINITY,
        message: `The limit on open files of ${daemonName} is reached`,
      }
    return {
      level: open / descriptorsToWarnAt(limit),
      message: `Open files are running out: ${daemonName} has ${formatCount(open)}, and its limit of ${formatCount(limit)} leaves little room for clients`,
    }
  }
}

/** The kind of memory that is closest to its warning. */
function readMemory(daemonName: string): Reading {
  const reading = (subject: string, ratio: number, use: MemoryUse): Reading => ({
    level: use.usedBytes / (ratio * use.limitBytes),
    message: `The ${subject} of ${daemonName} uses ${formatBytes(use.usedBytes)} of its ${formatBytes(use.limitBytes)} of memory`,
  })
  const machine = machineMemory()
  return [
    reading('heap', warningRatios.heap, oldGeneration()),
    ...memoryGroups().map((group) => reading('container or unit', warningRatios.memory, group)),
    ...(machine === undefined ? [] : [reading('machine', warningRatios.memory, machine)]),
  ].reduce((highest, each) => (each.level > highest.level ? each : highest))
}

/**
 * The part of the heap that can run out. V8's limit also includes the young generation, which takes up to 192 MiB. That matters
 * only beside a small limit from the command line.
 */
export function oldGeneration(): MemoryUse {
  const options = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ')
  const mebibytes = Number([...options.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1])
  const spaces = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith('new_'))
  return {
    usedBytes: spaces.reduce((sum, space) => sum + space.space_used_size, 0),
    limitBytes: mebibytes > 0 ? mebibytes * 2 ** 20 : getHeapStatistics().heap_size_limit,
  }
}
