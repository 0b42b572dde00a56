// Vitest starts the largest files first. A small file that runs for long would start late, and leave a core idle at the end.
import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** The files that take the most wall time, according to the tables at the end of a run. */
const longFiles = [
  'tools/test/install/',
  '/faults/owner/',
  '/faults/origin/finish.',
  'test-cluster/test/upgrades/',
  '/faults/partitions.',
  '/faults/mutants-found.',
  '/consistency/mutants-found.',
  '/start/workers.',
  '/start/small-disk.',
  '/zookeeper-model.',
  '/start/kills.',
  '/disks/years.',
  '/console/large-folder.',
  '/faults/rewind-model.',
  '/operations/operations-cluster.',
]

export class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const stageOf = ({ project }: TestSpecification) => project.config.sequence.groupOrder
    const rankOf = ({ moduleId }: TestSpecification) =>
      longFiles.some((part) => moduleId.includes(part)) ? 0 : 1
    return (await super.sort(files)).sort(
      (one, other) => stageOf(one) - stageOf(other) || rankOf(one) - rankOf(other),
    )
  }
}
