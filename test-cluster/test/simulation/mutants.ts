// The known bugs that the simulation is tried on: fixes of the protocol in reverse, and the mutants of the other suites.
import { mutants as ofPackages } from '../../../packages/replicator/test/faults/mutants.js'
import type { Mutant } from '../../src/helpers/mutants.js'
import { mutants as ofHistories } from '../consistency/mutants.js'

type SimulatedMutant = Omit<Mutant, 'suite'>

const consistency = 'coordinator/src/core/consistency'
const fenceGuard = 'store/src/engine/blob/fence-guard.ts'

const revertedFixes: readonly SimulatedMutant[] = [
  {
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
  {
    title: 'overlooks a conditional write whose intent another one has removed',
    edits: [
      { file: `${consistency}/unconditional-write.ts`, text: ' || isConditional(expected)', replacement: '' },
    ],
  },
  {
    title: 'overlooks a conditional write that has reached every node',
    edits: [
      {
        file: `${consistency}/unconditional-write.ts`,
        text: 'await this.#requireNoRival(sent)',
        replacement: ';',
      },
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
  {
    title: 'counts a sibling that was not read as a holder while a third copy is down',
    edits: [
      {
        file: `${consistency}/find-name.ts`,
        text: 'results.size < own.length ?',
        replacement: 'results.size === 1 && own.length === shard.nodes.length ?',
      },
    ],
  },
  {
    title: 'reveals a version that a conditional write has overtaken',
    edits: [
      {
        file: `${consistency}/reveal-version.ts`,
        text: 'present > version && isConditional(present)',
        replacement: 'false',
      },
    ],
  },
  {
    title: 'reveals a version from a node that has become current since it responded',
    edits: [
      {
        file: `${consistency}/reveal-version.ts`,
        text: 'statesIn(currentCopies.record) !== statesIn(before)',
        replacement: 'false',
      },
    ],
  },
  {
    title: 'sends a conditional write to another shard while the first is unreachable',
    edits: [
      {
        file: `${consistency}/conditional-write.ts`,
        text: 'isLive(newest) && newest.shard.id === shardId',
        replacement: 'true',
      },
    ],
  },
  {
    title: 'removes its own write for a failed one in another shard',
    edits: [
      {
        file: 'coordinator/src/core/bucket/objects/remove-replaced.ts',
        text: 'if (isBeaten) await requireEstablished(scope, name, newest)',
        replacement: '',
      },
    ],
  },
  {
    title: 'reveals a version at once before the first comparison',
    edits: [
      {
        file: `${consistency}/find-name.ts`,
        text: 'if (shard.nodes.length === 1) return undefined',
        replacement: 'if (context.currentCopies.of(shard) === undefined) return undefined',
      },
    ],
  },
  {
    title: 'makes a node current without the names that were replaced during its repair',
    edits: [
      { file: 'replicator/src/copies/copy-keeper.ts', text: 'return names ?? []', replacement: 'return []' },
    ],
  },
  {
    title: 'stores a late write although its name was fenced',
    edits: [{ file: fenceGuard, text: 'this.#names.hasSince(name, sinceMs)', replacement: 'false' }],
  },
  {
    title: 'fences a name without regard to a write that waits for the disk',
    edits: [{ file: fenceGuard, text: 'return !this.#isLocked(name)', replacement: 'return true' }],
  },
  {
    title: 'leaves a node current that has missed the fence of a name',
    edits: [
      {
        file: `${consistency}/other-shards.ts`,
        text: 'await currentCopies.recordHolders(shard, fenced)',
        replacement: ';',
      },
    ],
  },
  {
    title: 'ignores a node that has missed the fence of a name before the first comparison',
    edits: [
      {
        file: `${consistency}/other-shards.ts`,
        text: 'undefined) holders.push(shard)',
        replacement: 'undefined);',
      },
    ],
  },
]

const withoutIntents: SimulatedMutant = {
  title: 'ignores the intents of conditional writes',
  edits: [
    {
      file: `${consistency}/intent-reader.ts`,
      text: '(await tree.children(folder)) ?? []',
      replacement: '[]',
    },
  ],
}

export const mutants: readonly SimulatedMutant[] = [
  ...revertedFixes,
  withoutIntents,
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
