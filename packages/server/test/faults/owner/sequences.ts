// Generates the steps of an owner's years from a seed, and shrinks a sequence that fails. Every step can follow every other.
import { SeededRandom } from '@backpack/test-cluster/seeded-random'
import { type DoubleFault, drawDoubleFault, serverAccidents } from './double-faults.js'
import { type OutageName, outages } from './outages.js'

/** What happens on every day. Each sequence has uploads, and some of the others. */
const routines = ['put', 'delete', 'backup', 'compact'] as const

/** Each sequence takes its events from a few of these groups, because a fault needs the same few events in several orders. */
const groups = [
  ['unmount', 'unmount', 'replace', 'serverReplace', 'move'],
  ['unmount', 'unmount', 'takeover'],
  ['lose', 'replace'],
  ['clock', 'clock', 'emptyTrash'],
  ['clock', 'wait', 'listTrash', 'status', 'forget'],
  ['snapshot', 'snapshot', 'mount', 'replace'],
  ['rot', 'kill', 'stop', 'move', 'erased', 'importFiles'],
  ['grow', 'addDisk', 'removeDisk', 'replace'],
  ['restore', 'takeover', 'oldServer'],
  ['rewind', 'rewindFromBackup', 'retention', 'wait', 'importFiles', 'exportFiles'],
] as const

/** Every eleventh sequence also has these, so they meet each group in turn. */
const moves = ['origin', 'origin'] as const

/** Every thirteenth sequence begins with this, and may have it again. */
const targets = ['notify'] as const

/** The sequences with a target for events end with these, and so does every seventh. */
const drills = ['backup', 'drill'] as const

/** Sequences in which photos rot also have these. */
const decisions = ['rot', 'giveUpLost', 'giveUpLost'] as const

/** Every third sequence without an origin has these among its steps, in this order. */
const erasures = ['putInFolder', 'putInFolder', 'backup', 'erase', 'putInFolder', 'backup', 'erase'] as const

/** To save time, the seeds of continuous integration have no decisions, erasures or double fault. The fixed sequences below have some. */
const shortSeedMax = 13

export type StepName = (
  | typeof decisions
  | typeof drills
  | typeof erasures
  | typeof routines
  | typeof moves
  | typeof targets
  | (typeof groups)[number]
)[number]

/** After these steps, a healthy server is still healthy. */
export const harmlessSteps: ReadonlySet<StepName> = new Set([
  ...routines,
  ...drills,
  ...erasures,
  ...(['stop', 'mount', 'status', 'forget', 'listTrash', 'emptyTrash', 'retention', 'erased'] as const),
  ...([
    'importFiles',
    'exportFiles',
    'rewind',
    'rewindFromBackup',
    'origin',
    'grow',
    'addDisk',
    'removeDisk',
    'replace',
  ] as const),
])

/** These need a server that has had no accident yet. */
const firstOutages: ReadonlySet<OutageName> = new Set([
  'erasureFails',
  'dataDirectoryHangs',
  'targetHangs',
  'crashLoop',
])

export interface Step {
  readonly name: StepName
  /** Picks among the keys, disks or values that exist when the step runs. */
  readonly choice: number
}

export interface Sequence {
  readonly copies: number
  readonly shards: number
  readonly steps: readonly Step[]
  readonly outage?: { readonly name: OutageName; readonly afterSteps: number }
  /** It follows the recovery from the steps. */
  readonly doubleFault?: DoubleFault | undefined
  readonly hasHeartbeat: boolean
}

export function generate(seed: number): Sequence {
  const random = new SeededRandom(Math.imul(seed, 0x9e3779b1))
  const events: StepName[] = [...groups[seed % groups.length]!]
  if (seed % 11 === 0) events.push(...moves)
  const first = seed % 13 === 0 ? targets : []
  events.push(...first)
  while (random.chance(0.35)) events.push(...random.pick(groups))
  if (seed > shortSeedMax && events.includes('rot')) events.push(...decisions)
  const daily = routines.filter((name) => name === 'put' || random.chance(0.6))
  const days = Array.from({ length: random.between(5, 9) }, () => [
    ...daily.filter(() => random.chance(0.55)),
    random.pick(events),
  ])
  const steps = [...first, ...days.flat(), ...daily].map((name) => ({ name, choice: random.between(0, 719) }))
  // An accident is of interest if it leaves something: another copy, or at least another shard.
  const copies = events.includes('unmount') || random.chance(events.includes('lose') ? 0.2 : 0.5) ? 2 : 1
  const needsShard = copies === 1 && events.includes('lose')
  const shards = needsShard || random.chance(0.25) ? 2 : 1
  if (seed % 13 === 0 || seed % 7 === 0)
    steps.push(...drills.map((name) => ({ name, choice: random.between(0, 719) })))
  // The outages meet each group in turn. Most come first, because the alarm of an earlier accident would hide a missing one.
  const names = Object.keys(outages) as OutageName[]
  const name = names[(seed + 12 * Math.floor(seed / groups.length)) % names.length]!
  const afterSteps = firstOutages.has(name) || random.chance(0.6) ? 0 : random.between(1, steps.length - 1)
  const hasHeartbeat = random.chance(0.5)
  const accident = serverAccidents[seed % serverAccidents.length]!
  const doubleFault = seed > shortSeedMax ? drawDoubleFault(random, accident) : undefined
  if (seed > shortSeedMax && seed % 3 === 0 && seed % 11 !== 0) {
    const places = erasures.map(() => random.between(first.length, steps.length - 1)).sort((a, b) => a - b)
    for (const [at, step] of erasures.entries())
      steps.splice(places[at]! + at, 0, { name: step, choice: random.between(0, 719) })
  }
  return { copies, shards, steps, outage: { name, afterSteps }, doubleFault, hasHeartbeat }
}

/** Few seeds have these steps in this order. The object `a` is older than the move, and hides a file of the origin. */
export const lossDuringMove: Sequence = {
  copies: 1,
  shards: 2,
  steps: [
    { name: 'wait', choice: 0 },
    { name: 'origin', choice: 1 },
    { name: 'backup', choice: 0 },
    { name: 'lose', choice: 0 },
  ],
  hasHeartbeat: false,
}

/** Only the first disk has the last uploads. The owner tries to replace it while both disks are unmounted. */
export const swapOfCurrentDisk: Sequence = {
  copies: 2,
  shards: 1,
  steps: [
    { name: 'unmount', choice: 1 },
    { name: 'put', choice: 2 },
    { name: 'serverReplace', choice: 0 },
  ],
  outage: { name: 'crashLoop', afterSteps: 0 },
  doubleFault: { accident: 'truncated', othersLeave: 'before', areOthersLost: false, hasBackup: false },
  hasHeartbeat: false,
}

/** The second disk is newer than a deletion, so only the first disk has the photo in its trash. */
export const swapOfOldestDisk: Sequence = {
  copies: 2,
  shards: 1,
  steps: [
    { name: 'delete', choice: 0 },
    // Disks that were created within one second count as equally old.
    { name: 'wait', choice: 0 },
    { name: 'replace', choice: 5 },
    { name: 'serverReplace', choice: 1 },
  ],
  outage: { name: 'targetHangs', afterSteps: 0 },
  doubleFault: { accident: 'exchanged', othersLeave: 'before', areOthersLost: false, hasBackup: true },
  hasHeartbeat: false,
}

/** The volumes have both emptied and retained versions when they are compacted and backed up. */
export const emptyingWithThreshold: Sequence = {
  copies: 2,
  shards: 1,
  steps: [
    { name: 'put', choice: 0 },
    { name: 'emptyTrash', choice: 2 },
    { name: 'delete', choice: 0 },
    { name: 'backup', choice: 0 },
    { name: 'compact', choice: 0 },
    { name: 'restore', choice: 0 },
  ],
  outage: { name: 'dataDirectoryHangs', afterSteps: 0 },
  hasHeartbeat: false,
}

/** A snapshot from the time of a kill returns, and later a snapshot from a clean stop. No sibling can show either. */
export const rollbackOfOnlyDisk: Sequence = {
  copies: 1,
  shards: 1,
  steps: [
    { name: 'kill', choice: 0 },
    { name: 'snapshot', choice: 0 },
    { name: 'snapshot', choice: 0 },
  ],
  doubleFault: { accident: 'rolledBack', othersLeave: 'never', areOthersLost: false, hasBackup: false },
  hasHeartbeat: false,
}

/** A folder is erased while a disk is absent. The server is then lost, and its backup has a generation with the folder. */
export const erasureWithAbsentDisk: Sequence = {
  copies: 2,
  shards: 2,
  steps: [
    { name: 'putInFolder', choice: 0 },
    { name: 'putInFolder', choice: 2 },
    { name: 'backup', choice: 0 },
    { name: 'unmount', choice: 1 },
    { name: 'erase', choice: 0 },
    { name: 'mount', choice: 0 },
    { name: 'rewind', choice: 0 },
    { name: 'kill', choice: 0 },
    { name: 'compact', choice: 0 },
    { name: 'rewindFromBackup', choice: 0 },
    { name: 'backup', choice: 0 },
    { name: 'restore', choice: 0 },
    { name: 'rewind', choice: 1 },
  ],
  hasHeartbeat: false,
}

/** Removes steps for as long as the sequence still fails, and time remains. */
export async function shrink(
  sequence: Sequence,
  fails: (candidate: Sequence) => Promise<boolean>,
  withinMs: number,
): Promise<void> {
  const deadlineMs = performance.now() + withinMs
  let { steps } = sequence
  for (let size = steps.length >> 1; size > 0; size >>= 1) {
    for (let end = steps.length; end > 0 && performance.now() < deadlineMs; end -= size) {
      const fewer = [...steps.slice(0, Math.max(0, end - size)), ...steps.slice(end)]
      if (await fails({ ...sequence, steps: fewer })) steps = fewer
    }
  }
}
