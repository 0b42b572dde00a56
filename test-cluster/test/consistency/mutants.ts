// Safeguards of buckets whose removal the history checker must detect.
import type { Mutant } from '../../src/helpers/mutants.js'
import type { FaultKind } from './harness/fault-kinds.js'
import type { RunOptions } from './harness/run-history.js'

export interface HistoryMutant extends Omit<Mutant, 'suite'>, Omit<RunOptions, 'seed' | 'workspace'> {
  /** The violation that it causes. */
  readonly symptom: RegExp
}

const repeated = (count: number, ...kinds: FaultKind[]) => Array.from({ length: count }, () => kinds).flat()

const staleRead = /is not linearizable at \S+ ms \((?:GET|HEAD|source of a copy): 200\)/

export const mutants: readonly HistoryMutant[] = [
  {
    title: 'ignores the fences of writes',
    // Locks still serialise conditional writes, so it takes a race with an unconditional one.
    faults: repeated(6, 'overtake a conditional write'),
    operationsPerFault: 50,
    symptom: /is not linearizable.*"is":[^,]+,"(?:writes|mayWrite)"/s,
    edits: [
      {
        file: 'store/src/engine/blob/put-rules.ts',
        text: 'checkFence?.(present?.rank.version)',
        replacement: '',
      },
    ],
  },
  {
    title: 'reads from one replica without checking its siblings',
    faults: repeated(4, 'overwrite under a lease', 'pause a machine', 'cut a link to a store'),
    operationsPerFault: 50,
    symptom: /is not linearizable at \S+ ms \((?:GET|source of a copy): 200\)/,
    edits: [
      {
        file: 'coordinator/src/core/consistency/read-checked.ts',
        text: '!coversSiblings || ',
        replacement: '',
      },
    ],
  },
  {
    title: 'ignores a node whose disk is slow',
    faults: repeated(3, 'hide a write on a slow disk'),
    operationsPerFault: 50,
    symptom: staleRead,
    edits: [
      {
        file: 'coordinator/src/core/consistency/name-query.ts',
        text: 'relation !== undefined && health.disks.isSlow(node)',
        replacement: 'health.disks.isSlow(node)',
      },
    ],
  },
  {
    title: 'acknowledges writes before the leases have expired',
    faults: repeated(4, 'overwrite under a lease'),
    operationsPerFault: 50,
    symptom: staleRead,
    edits: [
      {
        file: 'coordinator/src/core/consistency/read-leases.ts',
        text: 'expiryAt(node: ServerNode | undefined): Promise<void> {',
        replacement: 'expiryAt(node) { return Promise.resolve();',
      },
      // A longer term is safe by itself. The write and the next read must both fit into it, and on a busy machine 100 ms is too short.
      {
        file: 'protocol/src/names/store-routes.ts',
        text: 'readLeaseMs = 100',
        replacement: 'readLeaseMs = 500',
      },
    ],
  },
  {
    title: 'uses leases after they have expired',
    faults: repeated(4, 'overwrite under a lease'),
    operationsPerFault: 50,
    symptom: staleRead,
    edits: [
      {
        file: 'coordinator/src/core/consistency/read-leases.ts',
        text: ' || nowMs >= lease.untilMs',
        replacement: '',
      },
    ],
  },
  {
    title: 'records no missed write',
    faults: repeated(4, 'split the shards'),
    operationsPerFault: 50,
    symptom: /is not linearizable/,
    edits: [
      {
        file: 'coordinator/src/core/consistency/current-copies.ts',
        text: 'changes < 2 &&',
        replacement: 'false &&',
      },
    ],
  },
  {
    title: 'trusts incomplete shards',
    faults: ['add a shard', ...repeated(4, 'alternate between shards')],
    operationsPerFault: 50,
    symptom: staleRead,
    edits: [
      {
        file: 'coordinator/src/core/consistency/completeness.ts',
        text: 'if (unreachable.every((other) => other === shard)) return false',
        replacement: 'return false',
      },
    ],
  },
  {
    title: 'deletes parts whose object it does not find',
    faults: ['add a shard', 'restore an old configuration'],
    operationsPerFault: 50,
    symptom: /lists \S+ as "\S+", and GET returns undefined/,
    edits: [
      {
        file: 'coordinator/src/core/bucket/multipart/remove-parts.ts',
        text: "return verdict.kind === 'abandoned'",
        replacement: "return verdict.kind !== 'open'",
      },
    ],
  },
]
