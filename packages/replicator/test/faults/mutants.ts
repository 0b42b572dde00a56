// Bugs outside a single store that the suites of the packages must find.
import type { Mutant } from '@backpack/test-cluster/mutants'

const ofReplication: readonly Mutant[] = [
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

const ofCurrentCopies: readonly Mutant[] = [
  {
    title: 'leaves a node with the version before a lost one',
    suite: 'replicator/test/repair/schedule/admin-requests.slow',
    test: 'a lost version is copied',
    edits: [
      { file: 'replicator/src/copy/spread-losses.ts', text: 'target !== source', replacement: 'false' },
    ],
  },
  {
    title: 'overlooks a lost version in a lookup',
    suite: 'coordinator/test/core/history/lost/resolve-lost.slow',
    test: 'a sibling has lost',
    edits: [
      { file: 'coordinator/src/core/consistency/find-name.ts', text: '.catch(foundIfLost)', replacement: '' },
    ],
  },
  {
    title: 'makes a node current without a comparison after its mark',
    suite: 'replicator/test/copy-keeper.slow',
    test: 'reaches only the source',
    edits: [
      {
        file: 'replicator/src/copies/copy-keeper.ts',
        text: 'if (!(await this.#compare(join, signal))) return false',
        replacement: '',
      },
    ],
  },
  {
    title: 'compares a node with a source that has become outdated',
    suite: 'replicator/test/copy-keeper.slow',
    test: 'makes the source outdated',
    edits: [
      {
        file: 'replicator/src/copies/join-copies.ts',
        text: 'record.reducedIn === planned.reducedIn',
        replacement: 'true',
      },
    ],
  },
  {
    title: 'takes a lease on the record without the majority',
    suite: 'coordinator/test/core/consistency/current-copies.slow',
    test: 'has lost its majority',
    edits: [
      {
        file: 'cluster-model/src/copies/copy-record.ts',
        text: 'await syncWithMajority(tree)',
        replacement: '',
      },
    ],
  },
  {
    title: 'acknowledges a write before the leases on the record end',
    suite: 'coordinator/test/core/consistency/current-copies.slow',
    test: 'a lease on the record',
    edits: [
      {
        file: 'coordinator/src/core/consistency/current-copies.ts',
        text: 'if (remainingMs > 0) await sleep(remainingMs)',
        replacement: '',
      },
    ],
  },
  {
    title: 'trusts a response from before its node became current',
    suite: 'coordinator/test/core/consistency/current-copies.slow',
    test: 'before it became current',
    edits: [
      {
        file: 'coordinator/src/core/consistency/current-copies.ts',
        text: ' && before.stores[id]?.revision === this.#record.stores[id]?.revision',
        replacement: '',
      },
    ],
  },
  {
    title: 'reveals a young version without asking the siblings',
    suite: 'coordinator/test/core/consistency/current-copies.slow',
    test: 'a read of one node',
    edits: [
      {
        file: 'coordinator/src/core/consistency/reveal-version.ts',
        text: 'return querySiblings(context, revealed)',
        replacement: 'return undefined',
      },
    ],
  },
  {
    title: 'leaves a node current that a listing has missed',
    suite: 'coordinator/test/core/consistency/current-copies.slow',
    test: 'a listing has revealed',
    edits: [
      {
        file: 'coordinator/src/core/consistency/reveal-version.ts',
        text: 'await record(context, shard, [...listed, ...absent.filter(hasAll)], before)',
        replacement: '',
      },
    ],
  },
  {
    title: 'takes a partial copy of a disk for complete',
    suite: 'server/test/disks/promote.slow',
    test: 'the last stop left',
    edits: [
      {
        file: 'server/src/disks/stop-records.ts',
        text: ' && stop.contents === lineage.openedContents',
        replacement: '',
      },
    ],
  },
  {
    title: 'trusts the record of a stop in a restored data directory',
    suite: 'server/test/disks/promote.slow',
    test: 'the last stop left',
    edits: [
      {
        file: 'server/src/disks/stop-records.ts',
        text: ' && stop.witness === (await readWitness(store))',
        replacement: '',
      },
    ],
  },
]

const ofBackups: readonly Mutant[] = [
  {
    title: 'backs up a reverted volume as if it had only grown',
    suite: 'server/test/backup/volumes/changed-segments',
    test: 'reverted in place',
    edits: [
      {
        file: 'server/src/backup/volumes/find-changed-segments.ts',
        text: 'new Set(segments.slice(-1))',
        replacement: 'new Set()',
      },
    ],
  },
  {
    title: 'keeps an erased photo in the backup if the erasure log is lost',
    suite: 'server/test/backup/volumes/changed-segments',
    test: 'if the log was removed',
    edits: [
      {
        file: 'server/src/backup/volumes/find-changed-segments.ts',
        text: 'erasures.since(compared.mark, id)',
        replacement: 'erasures.since(compared.mark, id) ?? []',
      },
    ],
  },
  {
    title: 'replaces an intact backup with a damaged or truncated volume',
    suite: 'server/test/backup/volumes/store-copier.slow',
    test: 'keeps its backup',
    edits: [
      {
        file: 'server/src/backup/volumes/copy-volume.ts',
        text: '(isWorse || (isTruncated && !isOldInSource))',
        replacement: 'false',
      },
    ],
  },
]

const ofMoves: readonly Mutant[] = [
  {
    title: 'fetches a deleted photo from the origin',
    suite: 'server/test/faults/origin/origin.slow',
    test: 'its own state wins',
    edits: [
      {
        file: 'coordinator/src/core/bucket/objects/delete-object.ts',
        text: 'origin !== undefined && newest === undefined',
        replacement: 'false',
      },
    ],
  },
  {
    title: 'checks a condition without the object in the origin',
    suite: 'server/test/faults/origin/origin.slow',
    test: 'its own state wins',
    edits: [
      {
        file: 'coordinator/src/core/bucket/origin/while-moving.ts',
        text: 'afterFetch(scope, name, write)',
        replacement: 'write()',
      },
    ],
  },
  {
    title: 'trusts a miss from before the origin was mounted',
    suite: 'transfer/test/origin/directory-origin.slow',
    test: 'mounted during the lookup',
    edits: [
      {
        file: 'transfer/src/origin/directory-origin.ts',
        text: 'const second = await lookUp()',
        replacement: 'const second = first',
      },
    ],
  },
]

export const mutants: readonly Mutant[] = [...ofReplication, ...ofCurrentCopies, ...ofBackups, ...ofMoves]
