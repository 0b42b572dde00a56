// Bugs of a cluster that the suites of its packages must find.
import type { Mutant } from '@backpack/test-cluster/mutants'

export const mutants: readonly Mutant[] = [
  {
    title: 'leaves tombstones out of digests',
    suite: 'store/test/http/routes/digest-routes.slow',
    edits: [
      {
        file: 'store/src/replication/digest/store-digests.ts',
        text: 'if (deleted && versionMs < tombstonesFromMs) continue',
        replacement: 'if (deleted) continue',
      },
    ],
  },
  {
    title: 'takes every store for what it was',
    suite: 'replicator/test/epochs/changed-nodes.slow',
    edits: [
      {
        file: 'cluster-model/src/judge-epochs.ts',
        text: 'if (isUnverified) return unverifiedProblem',
        replacement: 'return undefined',
      },
    ],
  },
  {
    title: 'drops a task when its copy fails',
    suite: 'replicator/test/sources.slow',
    edits: [
      {
        file: 'replicator/src/work/settle-task.ts',
        text: 'return queue.fail(claim.id, claim.attempts)',
        replacement: 'return acknowledger.complete(claim.id)',
      },
    ],
  },
  {
    title: 'lets tombstones go although the nodes differ',
    suite: 'replicator/test/repair/repair-loop.slow',
    edits: [
      {
        file: 'replicator/src/repair/release-tombstones.ts',
        text: 'differenceIn(report) ??',
        replacement: '',
      },
    ],
  },
  {
    title: 'asks the next node after a 410',
    suite: 'coordinator/test/core/read/fail-over.slow',
    edits: [
      {
        file: 'store-client/src/forward/forward-read.ts',
        text: "if (status === 404) return { outcome: 'missing' }",
        replacement: "if (status === 404 || status === 410) return { outcome: 'missing' }",
      },
    ],
  },
]
