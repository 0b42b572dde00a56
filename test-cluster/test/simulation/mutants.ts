// The known bugs that the simulation is tried on: fixes of the protocol in reverse, and the mutants of the other suites.
import { mutants as ofPackages } from '../../../packages/replicator/test/faults/mutants.js'
import type { Mutant } from '../../src/helpers/mutants.js'
import { mutants as ofHistories } from '../consistency/mutants.js'

type SimulatedMutant = Omit<Mutant, 'suite'>

const consistency = 'coordinator/src/core/consistency'
const objects = 'coordinator/src/core/bucket/objects'

const revertedFixes: readonly SimulatedMutant[] = [
  {
    // e0faafa1
    title: 'rechecks nodes only before the first attempt',
    edits: [
      {
        file: `${consistency}/find-name.ts`,
        text: "if (purpose !== 'write') await context.rechecks.run(shards, name)",
        replacement: '',
      },
      {
        file: `${consistency}/find-name.ts`,
        text: 'let seen: string | undefined',
        replacement:
          "if (purpose !== 'write') await scope.context.rechecks.run(bucketOf(scope).shards, name); let seen",
      },
      {
        file: `${consistency}/node-rechecks.ts`,
        text: 'await Promise.all(waits)',
        replacement: 'return void (await Promise.all(waits))',
      },
      {
        file: `${objects}/node-pages.ts`,
        text: 'await scope.context.rechecks.run(bucketOf(scope).shards, query.prefix)',
        replacement: '',
      },
      {
        file: `${objects}/merge-pages.ts`,
        text: 'const startedAtMs = performance.now()',
        replacement:
          'await scope.context.rechecks.run(bucketOf(scope).shards, query.prefix); const startedAtMs = performance.now()',
      },
    ],
  },
  {
    // 0dd6a8f0
    title: 'lists without a disk that has just begun to hang',
    edits: [{ file: `${objects}/node-pages.ts`, text: 'errors.set(node.id, error)', replacement: '' }],
  },
  {
    // 15969b74
    title: 'takes a late refusal for silence',
    edits: [
      { file: `${consistency}/node-rechecks.ts`, text: ' || isConnectionRefused(failure)', replacement: '' },
    ],
  },
  {
    // c1fbbe46
    title: 'takes its own pause for the silence of a node',
    edits: [
      {
        file: 'coordinator/src/core/upload/write-replicas.ts',
        text: "import { ProgressDeadline } from '@backpack/system'",
        replacement:
          'function ProgressDeadline(ms, onOver) { const timer = setTimeout(onOver, ms); this.stop = () => clearTimeout(timer) }',
      },
      {
        file: 'coordinator/src/core/nodes/node-stats.ts',
        text: 'new ProgressDeadline(limits.statsAnswerMs)',
        replacement: '{ signal: AbortSignal.timeout(limits.statsAnswerMs), stop() {} }',
      },
      {
        file: `${consistency}/within-running-time.ts`,
        text: 'new ProgressDeadline(waitMs, () => resolve(undefined))',
        replacement: '{ stop: clearTimeout.bind(null, setTimeout(resolve, waitMs)) }',
      },
    ],
  },
]

const foundBySimulation: readonly SimulatedMutant[] = [
  {
    title: 'overlooks a conditional write whose intent another one has removed',
    edits: [
      { file: `${consistency}/unconditional-write.ts`, text: ' || isConditional(expected)', replacement: '' },
    ],
  },
  {
    title: 'lists a write before the leases have expired',
    edits: [
      {
        file: `${consistency}/reveal-version.ts`,
        text: 'await Promise.all(listed.map((node) => leases.untilEstablished(node)))',
        replacement: '',
      },
    ],
  },
]

export const mutants: readonly SimulatedMutant[] = [
  ...revertedFixes,
  ...foundBySimulation,
  ...ofHistories,
  ...ofPackages,
]

export function mutantOf(title: string): SimulatedMutant {
  const mutant = mutants.find((each) => each.title === title)
  if (mutant !== undefined) return mutant
  throw new Error(
    `There is no mutant "${title}". These exist:\n${mutants.map((each) => each.title).join('\n')}`,
  )
}

/**
 * By title: a seed of a search that has found the mutant. A change of the product's timing can make it miss, and a test then tries
 * subsets of its faults, and the next seeds. README.md says why the other mutants are missing.
 */
export const findingSeeds: Readonly<Record<string, number>> = {
  'rechecks nodes only before the first attempt': 334,
  'lists without a disk that has just begun to hang': 280,
  'takes a late refusal for silence': 4366,
  'takes its own pause for the silence of a node': 28,
  'overlooks a conditional write whose intent another one has removed': 1_000_260,
  'lists a write before the leases have expired': 10_100_084,
  'ignores the fences of writes': 197,
  'reads from one replica without checking its siblings': 5,
  'ignores a node whose disk is slow': 35,
  'acknowledges writes before the leases have expired': 9,
  'uses leases after they have expired': 5,
  'ignores the intents of conditional writes': 10,
  'trusts incomplete shards': 77,
}
